package dev.ensembled.kubernetes.data;

import dev.ensembled.backup.CopyScript;
import dev.ensembled.backup.Snapshot;
import dev.ensembled.kubernetes.observe.PodPhase;
import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.desired.Manifests;
import dev.ensembled.reconciler.desired.ObjectNames;
import dev.ensembled.reconciler.desired.ServerConfig.Endpoint;
import dev.ensembled.reconciler.desired.StartPermitText;
import dev.ensembled.reconciler.desired.StatefulSetPods;
import dev.ensembled.reconciler.observed.Instance.StartPermit;
import dev.ensembled.reconciler.observed.Membership;
import dev.ensembled.reconciler.spec.model.ZooKeeperEnsemble;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The pods that copy or replace the data of an ensemble. They are made from the pod template of its servers, so that the image, the
 * credentials, the rights and the memory are those with which a server can read the data. Their names are not those of servers, so the
 * StatefulSet adopts none of them.
 *
 * @param owner the UID of the ensemble's resource
 */
record DataPods(Desired desired, ObjectNames names, StatefulSet set, String owner) {
    static final String SERVER = "zookeeper";
    /** The result of {@code copy.sh}, and beside it the snapshot. */
    static final String BACKUP = "/data/" + CopyScript.DIRECTORY + "/";

    static final String RESULT = BACKUP + CopyScript.RESULT;

    /** The label of a pod that reads the volumes of a member. */
    static final String READING = "ensembled.dev/reading";

    /** The directory below which such a pod mounts them, and the prefix of their names. */
    private static final String SOURCE = "/ensembled-source";

    private static final String SOURCE_VOLUME = "source-";

    /** The variable with the script that fills the volumes of a server. */
    private static final String FILL = "ENSEMBLED_FILL";

    /**
     * Takes the place of the UID in the start permits of these pods, which are written before there is one. A copy of such a pod does no
     * harm: one kind has no volume of a server, and the other does nothing by itself.
     */
    private static final String NO_SERVER = "data";

    private static final String NODE_DISK = "ephemeral-storage";
    private static final String LOOPBACK = "127.0.0.1";
    /** After which Kubernetes ends a pod that no daemon ends. */
    private static final Duration LONGEST = Duration.ofHours(6);

    static DataPods of(Desired desired, StatefulSet set, String owner) {
        return new DataPods(desired, ObjectNames.of(desired), set, owner);
    }

    /**
     * Returns the pod in which the data is copied. It is ready when the copy is complete. Its labels are selected by no object of the ensemble, and it
     * may share a node with a server.
     *
     * @param servers the pods of the ensemble. The backup is written by the image that they run: the template may have one to which no server was
     *     upgraded yet, or which does not work
     */
    Pod copying(Membership committed, List<Pod> servers) {
        Pod pod = pod(
                names.id().name() + "-backup-",
                "backup-" + (CopyScript.LEARNER - desired.firstId()),
                // The script asks the usual port. Only its own pod reaches it, so it is not closed where clients need
                // TLS.
                permit(StartPermit.JOIN, CopyScript.LEARNER, committed.withTlsOnly(Set.of())),
                DataPods::emptyDir,
                server -> copying(server, running(servers).orElse(server.getImage())));
        Set<String> labels = pod.getMetadata().getLabels().keySet();
        labels.removeAll(names.podSelector().keySet());
        labels.removeAll(names.labels("server").keySet());
        pod.getSpec().setTopologySpreadConstraints(List.of());
        Optional.ofNullable(pod.getSpec().getAffinity()).ifPresent(affinity -> affinity.setPodAntiAffinity(null));
        return pod;
    }

    /**
     * Returns the pod in which the data is copied from the volumes of a member, which it mounts read-only. It has the labels of a server, so that the
     * volumes of the others are not made on its node.
     */
    Pod reading(int member) {
        String server = names.pod(member);
        List<String> claims = set.getSpec().getVolumeClaimTemplates().stream()
                .map(claim -> claim.getMetadata().getName())
                .toList();
        Pod pod = pod(server + "-read-", server, "", DataPods::emptyDir, plain -> reading(plain, claims));
        pod.getMetadata().getLabels().put(READING, "true");
        claims.forEach(claim -> pod.getSpec().getVolumes().add(claimed(SOURCE_VOLUME + claim, claim + "-" + server)));
        return pod;
    }

    private static Container reading(Container server, List<String> claims) {
        List<VolumeMount> sources = server.getVolumeMounts().stream()
                .filter(mount -> claims.contains(mount.getName()))
                .map(mount -> new VolumeMountBuilder(mount)
                        .withName(SOURCE_VOLUME + mount.getName())
                        .withMountPath(SOURCE + mount.getMountPath())
                        .withReadOnly(true)
                        .build())
                .toList();
        boolean hasLog = sources.stream().anyMatch(mount -> mount.getMountPath().equals(SOURCE + "/datalog"));
        return new ContainerBuilder(copying(server, server.getImage()))
                .addAllToVolumeMounts(sources)
                .addToEnv(
                        new EnvVar("ENSEMBLED_SOURCE_DATA", SOURCE + "/data", null),
                        new EnvVar("ENSEMBLED_SOURCE_DATALOG", SOURCE + (hasLog ? "/datalog" : "/data"), null),
                        new EnvVar("ENSEMBLED_SOURCE_FORMER_DATALOG", SOURCE + "/ensembled-former-datalog", null),
                        new EnvVar("ENSEMBLED_SOURCE_OWNER", SOURCE + "/data/ensembled/ensemble", null),
                        new EnvVar("ENSEMBLED_ZOO_CFG", "/ensembled/zoo.cfg", null))
                .build();
    }

    private static Volume emptyDir(String name) {
        return new VolumeBuilder()
                .withName(name)
                .withNewEmptyDir()
                .endEmptyDir()
                .build();
    }

    private static Volume claimed(String name, String claim) {
        return new VolumeBuilder()
                .withName(name)
                .withNewPersistentVolumeClaim(claim, false)
                .build();
    }

    private static Optional<String> running(List<Pod> servers) {
        return servers.stream()
                .filter(PodPhase::isReady)
                .flatMap(pod -> pod.getSpec().getContainers().stream())
                .filter(container -> container.getName().equals(SERVER))
                .map(Container::getImage)
                .findFirst();
    }

    private static Container copying(Container server, String image) {
        List<String> command = new ArrayList<>(
                List.of("/bin/bash", "-c", literal(CopyScript.text() + "\nexec sleep infinity\n"), "copy.sh"));
        command.addAll(server.getCommand());
        command.addAll(List.of("--", "zkServer.sh", "start-foreground"));
        return new ContainerBuilder(server)
                .withImage(image)
                .withResources(withoutDiskLimit(server.getResources()))
                .withCommand(command)
                .withNewReadinessProbe()
                .withNewExec()
                .withCommand("/bin/bash", "-c", "[ -e " + RESULT + " ]")
                .endExec()
                .withPeriodSeconds(1)
                .endReadinessProbe()
                .build();
    }

    /**
     * The data of a server is on its claims, which do not count towards this limit; here it is on the disk of the node. The request stays,
     * since some platforms derive a limit from it, and a small one without it.
     */
    private static ResourceRequirements withoutDiskLimit(ResourceRequirements resources) {
        ResourceRequirements changed = new ResourceRequirementsBuilder(resources).build();
        // Kubernetes takes a limit as the request if there is none.
        Optional.ofNullable(changed.getLimits().remove(NODE_DISK))
                .ifPresent(limit -> changed.getRequests().putIfAbsent(NODE_DISK, limit));
        return changed;
    }

    /**
     * Returns the pod that has the volumes of a member. It has the labels of a server, so that the volumes are made where the servers can
     * be spread.
     */
    Pod filling(int member, Membership voters) {
        String pod = names.pod(member);
        return pod(
                pod + "-fill-",
                pod,
                permit(StartPermit.BOOTSTRAP, member, voters),
                claim -> claimed(claim, claim + "-" + pod),
                server -> new ContainerBuilder(server)
                        .withCommand("/bin/bash", "-c", "exec sleep infinity")
                        .addNewEnv()
                        .withName(FILL)
                        .withValue(literal(fillScript()))
                        .endEnv()
                        .build());
    }

    /** With the functions of the present {@code start.sh}; the servers may have an older one. */
    static String fillScript() {
        return CopyScript.text(Manifests.class, "start-disk.sh") + CopyScript.text(DataPods.class, "fill.sh");
    }

    /** Returns the command that fills the volumes in such a pod with what it reads. */
    static String[] fill(int member, long epoch, Snapshot snapshot) {
        return new String[] {
            "/bin/bash",
            "-c",
            "exec /bin/bash -c \"$" + FILL + "\" \"$@\"",
            "fill.sh",
            "fill.sh",
            Integer.toString(member),
            Long.toString(epoch),
            snapshot.zxid(),
            Long.toString(snapshot.bytes())
        };
    }

    /** Returns the claims of a member, as the controller of the StatefulSet creates them. */
    List<PersistentVolumeClaim> claims(int member) {
        return new StatefulSetPods(set).claims(names.pod(member));
    }

    private String permit(StartPermit how, int member, Membership membership) {
        return StartPermitText.text(how, NO_SERVER, member, membership, this::endpoint, Optional.empty());
    }

    /** The server that receives the data connects to the others, and is reached by its own pod only. */
    private Endpoint endpoint(int member) {
        Endpoint usual = names.endpoint(member);
        return member == CopyScript.LEARNER
                ? new Endpoint(LOOPBACK, usual.quorumPort(), usual.electionPort(), LOOPBACK, usual.clientPort())
                : usual;
    }

    /**
     * Without sidecars, which no data depends on; but with the init containers, which may prepare what a server needs.
     *
     * @param volume returns the volume that takes the place of a claim template
     */
    private Pod pod(
            String name,
            String hostname,
            String permit,
            Function<String, Volume> volume,
            Function<Container, Container> task) {
        var template = set.getSpec().getTemplate();
        Container server = template.getSpec().getContainers().stream()
                .filter(container -> container.getName().equals(SERVER))
                .findFirst()
                .orElseThrow();
        Container plain = new ContainerBuilder(server)
                .withPorts(List.of())
                .withStartupProbe(null)
                .withReadinessProbe(null)
                .withLivenessProbe(null)
                .withLifecycle(null)
                // The servers' policy would report the end of the log, with its stack traces, as the reason of a kill.
                .withTerminationMessagePolicy("File")
                .removeMatchingFromEnv(variable -> variable.getName().equals(StartPermitText.POD_UID))
                .addToEnv(new EnvVar(StartPermitText.POD_UID, NO_SERVER, null))
                .build();
        return new PodBuilder()
                .withMetadata(template.getMetadata())
                .editMetadata()
                .withNamespace(names.id().namespace())
                .withGenerateName(name)
                .withOwnerReferences(controller())
                .addToLabels(ObjectNames.DATA_LABEL, names.id().name())
                .addToAnnotations(StartPermitText.KEY, permit)
                .endMetadata()
                .withSpec(new PodSpecBuilder(template.getSpec())
                        .withContainers(task.apply(plain))
                        .withHostname(hostname)
                        .withRestartPolicy("Never")
                        .withActiveDeadlineSeconds(LONGEST.toSeconds())
                        .withTerminationGracePeriodSeconds(1L)
                        .addAllToVolumes(set.getSpec().getVolumeClaimTemplates().stream()
                                .map(claim -> volume.apply(claim.getMetadata().getName()))
                                .toList())
                        .build())
                .build();
    }

    /**
     * {@code kubectl drain} refuses a node with a pod that has no controller. The StatefulSet would disown these pods. Unlike the servers, they
     * need not survive the resource (docs/decisions/0003-no-owner-references.md).
     */
    private OwnerReference controller() {
        return new OwnerReferenceBuilder()
                .withApiVersion(HasMetadata.getApiVersion(ZooKeeperEnsemble.class))
                .withKind(HasMetadata.getKind(ZooKeeperEnsemble.class))
                .withName(names.id().name())
                .withUid(owner)
                .withController(true)
                .build();
    }

    /** Kubernetes replaces {@code $(NAME)} in commands and variables. */
    private static String literal(String script) {
        return script.replace("$", "$$");
    }
}
