package dev.ensembled.reconciler.spec.validation.pod;

import static java.util.Map.entry;

import java.util.List;
import java.util.Map;

/** The valid values of a pod's enum fields. The API server enforces them, but the Java model types them as strings. */
final class EnumValues {
    private static final String PROFILES = "Localhost RuntimeDefault Unconfined";
    private static final String POLICIES = "Honor Ignore";

    /** Keyed by class and field name. */
    private static final Map<String, String> VALUES = Map.ofEntries(
            entry("AppArmorProfile.type", PROFILES),
            entry("Container.imagePullPolicy", "Always IfNotPresent Never"),
            entry("Container.restartPolicy", "Always Never OnFailure"),
            entry("Container.terminationMessagePolicy", "FallbackToLogsOnError File"),
            entry("ContainerPort.protocol", "SCTP TCP UDP"),
            entry("ContainerResizePolicy.restartPolicy", "NotRequired RestartContainer"),
            entry("HTTPGetAction.scheme", "HTTP HTTPS"),
            entry("ImageVolumeSource.pullPolicy", "Always IfNotPresent Never"),
            entry("LabelSelectorRequirement.operator", "DoesNotExist Exists In NotIn"),
            entry("NodeSelectorRequirement.operator", "DoesNotExist Exists Gt In Lt NotIn"),
            entry("PersistentVolumeClaimSpec.volumeMode", "Block Filesystem"),
            entry("PodSecurityContext.fsGroupChangePolicy", "Always OnRootMismatch"),
            entry("PodSecurityContext.supplementalGroupsPolicy", "Merge Strict"),
            entry("PodSpec.preemptionPolicy", "Never PreemptLowerPriority"),
            entry("SeccompProfile.type", PROFILES),
            entry("SecurityContext.procMount", "Default Unmasked"),
            entry("Toleration.effect", "NoExecute NoSchedule PreferNoSchedule"),
            entry("Toleration.operator", "Equal Exists"),
            entry("TopologySpreadConstraint.nodeAffinityPolicy", POLICIES),
            entry("TopologySpreadConstraint.nodeTaintsPolicy", POLICIES),
            entry("TopologySpreadConstraint.whenUnsatisfiable", "DoNotSchedule ScheduleAnyway"),
            entry("VolumeMount.mountPropagation", "Bidirectional HostToContainer None"),
            entry("VolumeMount.recursiveReadOnly", "Disabled Enabled IfPossible"));

    private EnumValues() {}

    /** The valid values of a field; empty if the field is not an enum. */
    static List<String> of(Class<?> type, String field) {
        String values = VALUES.get(type.getSimpleName() + "." + field);
        return values == null ? List.of() : List.of(values.split(" ", -1));
    }
}
