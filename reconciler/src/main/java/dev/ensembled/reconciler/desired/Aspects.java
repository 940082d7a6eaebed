package dev.ensembled.reconciler.desired;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.TreeMap;

/**
 * The parts of a pod template that can cause a restart. Each part's digest is stored in an annotation of the template.
 * Comparing a pod's digests with those of the desired template shows why the pod must restart.
 */
public final class Aspects {
    private static final String PREFIX = "ensembled.dev/aspect-";

    private Aspects() {}

    /** Returns the aspects in the annotations of a pod or template, by name. */
    public static Map<String, String> of(Map<String, String> annotations) {
        Map<String, String> aspects = new TreeMap<>();
        if (annotations != null) {
            annotations.forEach((key, value) -> {
                if (key.startsWith(PREFIX)) {
                    aspects.put(key.substring(PREFIX.length()), value);
                }
            });
        }
        return aspects;
    }

    /** Adds an aspect to a pod template. */
    static void put(ObjectNode template, String aspect, String value) {
        template.withObject("/metadata/annotations").put(PREFIX + aspect, value);
    }

    /**
     * Returns the aspect annotations for a whole template. The aspect "template" covers everything that no other aspect
     * covers.
     *
     * @param template the pod template, without aspect annotations
     * @param configDigest the digest of the files that the template mounts
     * @param flags the JVM flags
     * @param credentials a fingerprint of the super user's credentials
     */
    static Map<String, String> annotations(JsonNode template, String configDigest, String flags, String credentials) {
        ObjectNode remainder = template.deepCopy();
        ObjectNode server = PodTemplate.server(remainder);
        Map<String, String> annotations = new TreeMap<>();
        annotations.put(PREFIX + "config", configDigest);
        annotations.put(PREFIX + "credentials", credentials);
        annotations.put(PREFIX + "image", CanonicalJson.digest(server.remove("image")));
        annotations.put(PREFIX + "jvm", Digest.of(flags));
        JsonNode resources = server.remove("resources");
        annotations.put(PREFIX + "resources", CanonicalJson.digest(resources == null ? Map.of() : resources));
        PodTemplate.findElement(server.path("env"), "name", PodTemplate.FLAGS).remove("value");
        PodTemplate.findElement(remainder.path("spec").path("volumes"), "name", PodVolumes.CONFIG)
                .remove("configMap");
        annotations.put(PREFIX + "template", CanonicalJson.digest(remainder));
        return annotations;
    }
}
