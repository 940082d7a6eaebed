package dev.ensembled.cli.adopt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.ensembled.cli.text.Documents;
import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.observed.Membership;
import dev.ensembled.reconciler.rollout.situation.Quorum;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import dev.ensembled.reconciler.spec.model.EnsembleSpec;
import dev.ensembled.reconciler.spec.model.ZooKeeperEnsemble;
import dev.ensembled.reconciler.spec.read.ParsedCommit;
import dev.ensembled.reconciler.spec.read.SourceFile;
import dev.ensembled.reconciler.spec.read.SpecReader;
import dev.ensembled.reconciler.spec.validation.Policy;
import dev.ensembled.reconciler.spec.validation.VersionRule;
import dev.ensembled.zookeeper.ServerDescription;
import java.util.List;

/**
 * The draft of a spec for adopting an existing ensemble. Pure.
 *
 * @param resource the resource, to be written to a file
 * @param notes the settings of the ensemble that the resource does not carry over; each names a field
 * @param obstacles why the ensemble cannot be adopted as it is; the resource is usable only if there are none
 */
public record AdoptionDraft(JsonNode resource, List<String> notes, List<String> obstacles) {
    private static final String NEWEST_OF_3_8 = "3.8.6";
    private static final String NEWEST_OF_3_9 = "3.9.5";

    public AdoptionDraft {
        notes = List.copyOf(notes);
        obstacles = List.copyOf(obstacles);
    }

    public static AdoptionDraft of(FoundEnsemble found) {
        Remarks remarks = new Remarks();
        ObjectNode resource = JsonNodeFactory.instance.objectNode();
        resource.put("apiVersion", ZooKeeperEnsemble.API_VERSION);
        resource.put("kind", "ZooKeeperEnsemble");
        resource.putObject("metadata").put("namespace", found.namespace()).put("name", found.name());
        resource.set("spec", spec(found, remarks));
        if (remarks.obstacles().isEmpty()) {
            validate(resource, remarks);
        }
        return new AdoptionDraft(resource, remarks.notes(), remarks.obstacles());
    }

    /** Validation errors are only notes, because the daemon's actual policy may allow more than the default. */
    private static void validate(JsonNode resource, Remarks remarks) {
        ParsedCommit parsed = new SpecReader("default", Policy.DEFAULT)
                .read(List.of(SourceFile.of("adopted.yaml", Documents.yaml(resource))));
        parsed.violations()
                .forEach(violation -> remarks.note(
                        "to be corrected before the push: " + violation.field() + ": " + violation.message()));
        parsed.ensembles().stream()
                .map(ensemble -> ensemble.resource().getSpec())
                .forEach(spec -> warnAboutInterruptions(spec, remarks));
    }

    private static void warnAboutInterruptions(EnsembleSpec spec, Remarks remarks) {
        Membership membership =
                Desired.of(new EnsembleId("default", "adopted"), spec, 0).membership();
        membership.voters().stream()
                .sorted()
                .filter(voter -> membership.voters().size() > 1
                        && !Quorum.of(membership)
                                .isFormedBy(membership.without(voter).voters()))
                .forEach(voter -> remarks.note("no quorum is possible without server " + voter
                        + ": the restart that adopts it interrupts the ensemble for some seconds, and waits for your approval."
                        + " After the adoption, change the groups and weights in spec.config, or spec.voters"));
    }

    private static ObjectNode spec(FoundEnsemble found, Remarks remarks) {
        ServerDescription server = found.server();
        DraftedMembers members = DraftedMembers.of(server, found.statefulSet(), remarks);
        DraftedLayout layout = new DraftedLayout(found, members.ports(), remarks);
        DraftedSettings settings = new DraftedSettings(server, remarks);
        ObjectNode jvm = settings.jvm();
        DraftedPods pods = new DraftedPods(found, jvm.path("heap").asText(), remarks);
        DraftedSecurity security = new DraftedSecurity(server, remarks);
        security.check();

        ObjectNode adopt = JsonNodeFactory.instance.objectNode();
        members.write(adopt);
        members.writeLayout(adopt);
        layout.writeObjects(adopt);
        layout.writeDirectories(server, adopt);

        ObjectNode spec = JsonNodeFactory.instance.objectNode();
        spec.put("version", version(server.version(), remarks));
        members.write(spec);
        ObjectNode config = settings.config();
        members.writeVotes(config);
        put(spec, "config", config);
        put(spec, "jvm", jvm);
        put(spec, "credentials", security.credentials(found.name()));
        put(spec, "storage", layout.storage(adopt));
        put(spec, "podTemplate", pods.template());
        put(spec, "allow", members.allow());
        spec.set("adopt", adopt);
        pods.noteOmissions();
        return spec;
    }

    /** Returns the version that the servers run if it is supported, or else the next supported version. */
    private static String version(String running, Remarks remarks) {
        if (VersionRule.isSupported(running)) {
            return running;
        }
        if (running.matches("3\\.[0-4]\\..*")) {
            remarks.obstacle("the servers run " + running + ", and ensembled adopts 3.5 and later: upgrade them first");
            return running;
        }
        String next = running.startsWith("3.9.") ? NEWEST_OF_3_9 : NEWEST_OF_3_8;
        remarks.note(
                "the servers run " + running + ", which ensembled does not support: the restart that adopts a server"
                        + " also upgrades it to " + next);
        return next;
    }

    private static void put(ObjectNode spec, String field, ObjectNode value) {
        if (!value.isEmpty()) {
            spec.set(field, value);
        }
    }
}
