package dev.ensembled.reconciler.desired;

import dev.ensembled.reconciler.desired.ServerConfig.Layout;
import dev.ensembled.reconciler.observed.Membership;
import dev.ensembled.reconciler.spec.model.AdoptSpec;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The files that an ensemble's servers get on Kubernetes, by name. They form one immutable ConfigMap that is named
 * after its digest, so a pod can never start with half of a new configuration.
 */
record ServerFiles(SortedMap<String, String> texts) {
    /** Starts a server that has certificates. */
    static final String START_TLS = "start-tls.sh";
    /**
     * The membership for the first start after an adoption, because the previous owner did not store one on the
     * volumes.
     */
    private static final String ADOPTED_MEMBERSHIP = "adopted-membership";

    private static final List<String> RESOURCES =
            List.of("start.sh", "start-disk.sh", "start-purge.sh", "start-server.sh", "ready.sh", "logback.xml");

    /** Manifests are rendered many times in each rollout. */
    private static final Map<String, String> SCRIPTS = new ConcurrentHashMap<>();

    static ServerFiles of(Desired desired, ServerTls tls, SaslUsers users) {
        ObjectNames names = ObjectNames.of(desired);
        ServerConfig config = ServerConfig.of(desired, layout(names, tls, users));
        SortedMap<String, String> texts = new TreeMap<>();
        texts.put("zoo.cfg", config.zooCfg());
        names.adopted().ifPresent(adopted -> texts.put(ADOPTED_MEMBERSHIP, membership(adopted, names)));
        for (String name : RESOURCES) {
            texts.put(name, SCRIPTS.computeIfAbsent(name, ServerFiles::resource));
        }
        if (tls.isUsed()) {
            texts.put(START_TLS, SCRIPTS.computeIfAbsent(START_TLS, ServerFiles::resource));
        }
        return new ServerFiles(texts);
    }

    /** The first dynamic membership of an adopted ensemble. Its version is 0, so any committed membership replaces it. */
    private static String membership(AdoptSpec adopted, ObjectNames names) {
        Membership members = Membership.ofFirst(adopted.firstId(), adopted.voters(), adopted.observers());
        List<String> lines = new ArrayList<>(MembershipText.lines(members, names::endpoint));
        if (adopted.votes() != null) {
            lines.addAll(adopted.votes());
        }
        return String.join("\n", lines) + "\n";
    }

    String digest() {
        return CanonicalJson.digest(texts);
    }

    /**
     * Servers listen on all interfaces, because after a restart their DNS name may still resolve to the previous pod's
     * address. They retry binding the election port indefinitely, because the name may not resolve yet.
     */
    private static Layout layout(ObjectNames names, ServerTls tls, SaslUsers users) {
        Map<String, String> settings = new HashMap<>(tls.settings(CertificateUse::directory));
        settings.putAll(users.settings());
        settings.put("dataDir", PodVolumes.DATA_DIRECTORY);
        settings.put("dataLogDir", PodVolumes.logDirectory(names));
        settings.put("quorumListenOnAllIPs", "true");
        settings.put("electionPortBindRetry", "0");
        return new Layout(settings, names::endpoint);
    }

    private static String resource(String name) {
        try (InputStream stream = ServerFiles.class.getResourceAsStream(name)) {
            if (stream == null) {
                throw new IllegalStateException("not on the class path: " + name);
            }
            return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
