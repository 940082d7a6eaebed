package dev.ensembled.reconciler.desired;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Security defaults for sidecars and init containers, where the user's pod template does not set them. The pod's
 * security context applies to these containers too, but the {@code restricted} Pod Security Standard requires these
 * fields on each container.
 */
final class SidecarDefaults {
    private SidecarDefaults() {}

    static void putInto(ObjectNode userTemplate, ObjectNames names) {
        for (JsonNode container : userTemplate.path("spec").path("initContainers")) {
            if (container.path("securityContext") instanceof ObjectNode context
                    && context.path("runAsUser").asText().equals("0")
                    && writesToAny(container, List.of(names.dataClaim(), names.logClaim()))) {
                allowChangeOfOwner(context);
            }
        }
        for (String list : List.of("containers", "initContainers")) {
            for (JsonNode container : userTemplate.path("spec").path(list)) {
                if (container instanceof ObjectNode object
                        && !PodTemplate.SERVER.equals(object.path("name").asText())) {
                    restrict(object.withObject("/securityContext"));
                }
            }
        }
    }

    private static boolean writesToAny(JsonNode container, List<String> volumes) {
        for (JsonNode mount : container.path("volumeMounts")) {
            if (volumes.contains(mount.path("name").asText())
                    && !mount.path("readOnly").asBoolean()) {
                return true;
            }
        }
        return false;
    }

    /**
     * The usual chown init container relies on defaults that the servers' pods do not have. CHOWN alone works only
     * once: after that, root cannot enter private directories such as lost+found.
     */
    private static void allowChangeOfOwner(ObjectNode context) {
        if (!context.has("runAsNonRoot")) {
            context.put("runAsNonRoot", false);
        }
        if (!context.path("capabilities").has("drop")) {
            Set<String> added = new TreeSet<>(Set.of("CHOWN", "DAC_OVERRIDE", "FOWNER"));
            context.path("capabilities").path("add").forEach(capability -> added.add(capability.asText()));
            added.forEach(context.withObject("/capabilities").putArray("add")::add);
        }
    }

    /**
     * Kubernetes rejects {@code allowPrivilegeEscalation: false} for a container that is privileged or has
     * CAP_SYS_ADMIN.
     */
    private static void restrict(ObjectNode context) {
        boolean privileged = context.path("privileged").asBoolean()
                || context.path("capabilities").path("add").toString().contains("SYS_ADMIN");
        if (!privileged && !context.has("allowPrivilegeEscalation")) {
            context.put("allowPrivilegeEscalation", false);
        }
        if (!privileged && !context.path("capabilities").has("drop")) {
            context.withObject("/capabilities").putArray("drop").add("ALL");
        }
    }
}
