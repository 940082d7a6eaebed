package dev.ensembled.reconciler.spec.validation;

import dev.ensembled.reconciler.spec.yaml.YamlNode.Mapping;

/** Backups have times at which they begin. */
public final class BackupRule implements SpecRule {
    @Override
    public void check(Mapping spec, Findings findings) {
        spec.mapping("backup").ifPresent(backup -> new ScheduleCheck("begins", findings).check(backup, "spec.backup."));
    }
}
