package dev.ensembled.reconciler.spec.model;

import dev.ensembled.reconciler.spec.model.EnsembleStatus.Condition;
import java.util.Arrays;
import java.util.List;

/**
 * What can put a running ensemble at risk before it fails. Each sign has a condition, which the status contains only while there is a
 * finding. Every output that reports findings iterates over this table, so a new sign appears in all of them.
 *
 * <p>Causes come before their effects: a slow disk also causes elections and a backlog.
 */
public enum VitalSign {
    CERTIFICATE("CertificateExpiring", "EnsembleCertificateExpires"),
    VOLUME("VolumeFilling", "EnsembleVolumeFills"),
    DISK("DiskSlow", "EnsembleDiskSlow"),
    HEAP("HeapFilling", "EnsembleHeapFills"),
    CONNECTIONS("ConnectionsRejected", "EnsembleRejectsConnections"),
    BACKLOG("RequestsBacklogged", "EnsembleRequestBacklog"),
    ELECTIONS("ElectionsRepeating", "EnsembleElectionsRepeat"),
    ZXID("ZxidNearRollover", "EnsembleZxidNearRollover");

    private final String condition;
    private final String alert;

    VitalSign(String condition, String alert) {
        this.condition = condition;
        this.alert = alert;
    }

    /** The type of the condition. */
    public String condition() {
        return condition;
    }

    /** The name of the Prometheus alert, and of its page in docs/runbooks. */
    public String alert() {
        return alert;
    }

    /** Returns the current findings, causes first. A message names the members, the measured value, the limit and a remedy. */
    public static List<Condition> findingsIn(EnsembleStatus status) {
        return Arrays.stream(values())
                .flatMap(sign -> status.condition(sign.condition).stream())
                .toList();
    }
}
