package dev.ensembled.reconciler.spec.validation;

import static java.util.Map.entry;

import dev.ensembled.reconciler.spec.yaml.YamlNode;
import dev.ensembled.reconciler.spec.yaml.YamlNode.Mapping;
import dev.ensembled.reconciler.spec.yaml.YamlNode.Sequence;
import java.util.Map;

/**
 * Warns about empty fields that would protect the ensemble or enable a feature if they had a value. The author probably
 * expects that effect: often the entries below the field are commented out.
 */
public final class EmptyFieldRule implements SpecRule {
    private static final String NO_TLS = "connections are not encrypted";
    private static final String NO_LOGIN = "clients cannot log in";
    private static final String ANY_TIME = "servers may be restarted at any time";

    /** Maps a spec path to the consequence of leaving that field empty. */
    private static final Map<String, String> EFFECTS = Map.ofEntries(
            entry("metrics", "{} turns metrics on"),
            entry("backup", "there are no backups. {} takes a daily backup"),
            entry("restore", "a new ensemble begins empty. {} begins with its latest backup"),
            entry("restore.backup", "the newest backup is taken. Write latest, or a time"),
            entry("restore.ensemble", "a backup of this ensemble is taken"),
            entry("restore.destination", "the backup is taken from the destination default"),
            entry("backup.cron", "a backup is made each day at 03:00"),
            entry("backup.timeZone", "the schedule is in UTC"),
            entry("backup.keep", "the default retention deletes old backups"),
            entry("backup.destination", "backups go to the destination default"),
            entry("networkPolicy", "there is no NetworkPolicy, and every client may connect. {} creates one"),
            entry("networkPolicy.clients", "every client may connect. List the allowed clients"),
            entry("networkPolicy.metrics", "every client may read the metrics. List the allowed clients"),
            entry("tls", NO_TLS),
            entry("tls.quorum", NO_TLS),
            entry("tls.client", "{} turns it on"),
            entry("tls.client.authentication", "clients need no certificate"),
            entry("tls.client.required", "clients may also connect without TLS"),
            entry("credentials", NO_LOGIN),
            entry("credentials.users", NO_LOGIN),
            entry("rollout", ANY_TIME),
            entry("rollout.windows", ANY_TIME),
            entry("rollout.paused", "the rollout is not paused"),
            entry("rollout.approval", "no restart waits for an approval"));

    @Override
    public void check(Mapping spec, Findings findings) {
        EFFECTS.forEach((path, effect) -> spec.find(path.split("\\.", -1))
                .filter(EmptyFieldRule::isEmpty)
                .ifPresent(emptyNode ->
                        findings.note(emptyNode.location(), "spec." + path, "has no value and no effect: " + effect)));
    }

    private static boolean isEmpty(YamlNode node) {
        return Scalars.isNull(node)
                || (node instanceof Sequence list && list.items().isEmpty());
    }
}
