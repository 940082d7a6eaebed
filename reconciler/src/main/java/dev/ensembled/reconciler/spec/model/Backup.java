package dev.ensembled.reconciler.spec.model;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Required;
import java.time.Instant;

/**
 * A backup from which a server has started, so that it can be restored.
 *
 * @param time when it began, in whole seconds, by which people name it: it has everything that was acknowledged before
 * @param zxid of the last transaction in it, in hexadecimal
 * @param seconds from its beginning until it was in its destination
 * @param version of ZooKeeper that wrote it
 * @param upgrade the version before whose upgrade it was made; null if it was made for another reason
 * @param rollback the time of the backup to which the ensemble was about to be rolled back; null if it was made for another reason
 * @param stop the generation of the spec that was about to stop the ensemble; null if it was made for another reason
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Backup(
        @JsonPropertyDescription("Time at which the backup began, by which it is named.") @Required String time,
        @JsonPropertyDescription("Id of the last transaction (zxid) in the backup, in hexadecimal.") String zxid,
        @JsonPropertyDescription("Number of znodes.") Long znodes,
        @JsonPropertyDescription("Size in the destination, in bytes.") Long bytes,
        @JsonPropertyDescription("Seconds that it took.") Long seconds,
        @JsonPropertyDescription("Version of ZooKeeper that wrote the backup.") String version,
        @JsonPropertyDescription("Version of ZooKeeper before whose upgrade the backup was made.") String upgrade,
        @JsonPropertyDescription("Time of the backup to which the ensemble was about to be rolled back.")
                String rollback,
        @JsonPropertyDescription("Generation of the spec that was about to stop the ensemble.") Long stop) {
    public Backup(
            String time,
            String zxid,
            Long znodes,
            Long bytes,
            Long seconds,
            String version,
            String upgrade,
            String rollback) {
        this(time, zxid, znodes, bytes, seconds, version, upgrade, rollback, null);
    }

    public Backup(String time, String zxid, Long znodes, Long bytes, Long seconds, String version, String upgrade) {
        this(time, zxid, znodes, bytes, seconds, version, upgrade, null);
    }

    public Instant instant() {
        return Instant.parse(time);
    }
}
