package dev.ensembled.telemetry.notification;

import dev.ensembled.reconciler.spec.model.EnsembleId;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/**
 * A notification about a change in an ensemble.
 *
 * @param id stays the same across retries, so that a receiver can detect duplicates
 * @param type the kind of change; docs/notifications.md lists the types
 * @param commit the commit of the spec; empty if the spec is not from a Git source
 * @param text a human-readable line
 * @param details machine-readable fields
 */
record Notification(
        UUID id,
        Instant time,
        Severity severity,
        String type,
        EnsembleId ensemble,
        Optional<String> commit,
        String text,
        Map<String, Object> details) {

    /** The fields of this notification, for the structured formats. */
    Map<String, Object> data() {
        Map<String, Object> data = new TreeMap<>(details);
        data.put("id", id.toString());
        data.put("time", time.toString());
        data.put("severity", severity.toString());
        data.put("type", type);
        data.put("namespace", ensemble.namespace());
        data.put("name", ensemble.name());
        commit.ifPresent(value -> data.put("commit", value));
        data.put("text", text);
        return data;
    }
}
