package dev.ensembled.cli;

import dev.ensembled.backup.SubtreeRequest;
import dev.ensembled.cli.target.DaemonApi;
import dev.ensembled.cli.target.DaemonOptions;
import dev.ensembled.cli.view.BackupTable;
import dev.ensembled.cli.view.SubtreeText;
import dev.ensembled.client.EnsembleResource;
import dev.ensembled.client.Ensembles;
import dev.ensembled.client.RolloutRequests;
import dev.ensembled.client.Summary;
import dev.ensembled.client.Summary.State;
import dev.ensembled.client.TargetException;
import dev.ensembled.reconciler.spec.model.Backup;
import dev.ensembled.reconciler.spec.model.BackupTime;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.Memory;
import dev.ensembled.reconciler.spec.model.Requests;
import dev.ensembled.reconciler.spec.model.SafeText;
import dev.ensembled.reconciler.spec.validation.Findings;
import dev.ensembled.zookeeper.SubtreePart;
import dev.ensembled.zookeeper.SubtreeReport;
import dev.ensembled.zookeeper.SubtreeReport.Finding;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.HexFormat;
import java.util.Optional;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Brings back the data of a backup: all of it for an ensemble that lost its own, or a part of it into a running one. */
@Command(
        name = "restore",
        header = "Bring back the data of a backup, or a part of it.",
        description = {
            "With --path, compares a znode and all below it with the backup, and changes nothing without --yes. Znodes that the"
                    + " backup does not have are never deleted.",
            "Without --path, an ensemble that has lost its data (gate data-lost) begins again with that of the backup; what was"
                    + " written after the backup began is lost.",
            "Sets the annotation ensembled.dev/restore; with --path, ensembled.dev/restore-path."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            " 0:the data is back; with --no-wait: it was requested; with --path: compared, or brought back",
            " 1:the ensemble has its data, there is no such backup, the restore did not finish, or znodes were refused",
            " 2:invalid arguments",
            " 3:a person must act before the restore goes on"
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  @|bold ensembled restore kafka -n streaming --backup latest --path /kafka/config|@",
            "  @|bold ensembled restore kafka --backup 2026-12-24T03:00:00Z --path /kafka/config --yes|@",
            "  @|bold ensembled restore kafka --backup latest|@     after a loss of data"
        })
public final class RestoreCommand extends NamedCommand {
    private static final int SECRET_BYTES = 16;
    private static final int NEEDS_A_PERSON = 3;

    @Option(
            names = "--backup",
            required = true,
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description =
                    "latest, or a time such as 2026-12-24T03:00:00Z, of which the newest backup until then is taken.")
    private String which;

    @ArgGroup(exclusive = false)
    private Part part;

    private static final class Part {
        @Option(
                names = "--path",
                required = true,
                paramLabel = "PATH",
                converter = PathConverter.class,
                description = "Znode to compare, with all below it, such as /kafka/config.")
        private String path;

        @Option(names = "--yes", description = "Create what is missing.")
        private boolean create;

        @Option(names = "--overwrite", description = "With --yes: also replace what differs.")
        private boolean overwrite;
    }

    static final class TimeConverter implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            try {
                return BackupTime.of(text);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(Findings.oneLine(e.getMessage()));
            }
        }
    }

    /** Slashes that are missing at the beginning, doubled or at the end change no meaning. An empty text is not the root. */
    static final class PathConverter implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            if (text.isBlank()) {
                throw new TypeConversionException("the path is empty, expected one such as /kafka/config");
            }
            String path = ("/" + text).replaceAll("/+", "/").replaceFirst("(?<=.)/$", "");
            new SubtreePart(path, false, false).refusal().ifPresent(refusal -> {
                throw new TypeConversionException(Findings.oneLine(refusal));
            });
            return path;
        }
    }

    @Mixin
    private DaemonOptions daemon;

    @Mixin
    private WaitOptions waiting;

    private long tenthsShown;

    @Override
    int run(Ensembles ensembles, EnsembleResource ensemble) {
        Backup backup = ensemble.backup(which);
        return part == null ? replaceLostData(ensembles, ensemble, backup) : restorePart(ensembles, ensemble, backup);
    }

    private int replaceLostData(Ensembles ensembles, EnsembleResource ensemble, Backup backup) {
        RolloutRequests requests = new RolloutRequests(ensembles, Clock.systemUTC());
        requests.requireLostData(ensemble);
        progress("backup: " + BackupTable.describe(backup));
        progress("What was written to " + ensemble.id() + " after " + SafeText.of(backup.time())
                + " is lost, and every client session expires.");
        progress(requests.restore(ensemble, backup));
        return waiting.requestOnly
                ? 0
                : settled(ensembles, ensembles.get(ensemble.id().name()));
    }

    private int settled(Ensembles ensembles, EnsembleResource requested) {
        Optional<String> request = requested.requests().restore();
        EnsembleResource last = new Awaited(ensembles, waiting.timeout, this::progress)
                .until(
                        requested,
                        now -> isHandled(now, request) && isAtRest(now),
                        now -> isHandled(now, request) ? line(now) : "waiting for the daemon");
        if (Summary.of(last).state() == State.SETTLED) {
            // It must not bring back this backup when data is lost again
            withdraw(ensembles, last, Requests.RESTORE);
            out().println("done: " + last.id() + " serves the data of the backup");
            return 0;
        }
        int code = fail((isAtRest(last) ? "" : "not done within " + waiting.timeout.toSeconds() + " s; it goes on: ")
                + line(last));
        return isAtRest(last) ? NEEDS_A_PERSON : code;
    }

    private static boolean isHandled(EnsembleResource ensemble, Optional<String> request) {
        return Optional.ofNullable(ensemble.status().memory())
                .map(Memory::handledRestore)
                .equals(request);
    }

    private static boolean isAtRest(EnsembleResource ensemble) {
        State state = Summary.of(ensemble).state();
        return state == State.SETTLED || state == State.STALLED || state == State.HELD;
    }

    private static String line(EnsembleResource ensemble) {
        Summary summary = Summary.of(ensemble);
        return summary.title() + ": " + summary.reason();
    }

    private int restorePart(Ensembles ensembles, EnsembleResource ensemble, Backup backup) {
        byte[] secret = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(secret);
        SubtreeRequest request = new SubtreeRequest(
                ensemble.id().namespace(),
                ensemble.id().name(),
                backup.time(),
                part.path,
                part.create,
                part.create && part.overwrite,
                HexFormat.of().formatHex(secret));
        progress("backup: " + BackupTable.describe(backup));
        ensembles.request(ensemble, Requests.RESTORE_PATH, Optional.of(request.permission()));
        try (DaemonApi api = daemon.open(target())) {
            return print(api.restore(request, this::progress), backup.time());
        } finally {
            withdraw(ensembles, ensemble, Requests.RESTORE_PATH);
        }
    }

    /** The request is handled: if it cannot be withdrawn, the command has succeeded all the same. */
    private static void withdraw(Ensembles ensembles, EnsembleResource ensemble, String request) {
        try {
            ensembles.request(ensemble, request, Optional.empty());
        } catch (TargetException e) {
            return;
        }
    }

    /** Prints ten lines at most, however long it takes. */
    private void progress(SubtreeReport report) {
        long tenths = report.total() == 0 ? 0 : 10 * report.compared() / report.total();
        if (tenths > tenthsShown && !report.done()) {
            tenthsShown = tenths;
            progress("compared " + report.compared() + " of " + report.total() + " znodes");
        }
    }

    /** @param time of the backup, so that the next command means the one that was compared */
    private int print(SubtreeReport report, String time) {
        out().println(part.path + " and below it:");
        SubtreeText.of(report, !part.create).forEach(out()::println);
        if (report.error() != null) {
            return fail(report.error());
        }
        if (report.found().containsKey(Finding.MISSING)) {
            out().println("Nothing was changed. To create what is missing: --backup " + SafeText.of(time) + " --yes"
                    + (report.found().containsKey(Finding.DIFFERENT)
                            ? "; to replace what differs, too, --yes --overwrite"
                            : ""));
        } else if (report.found().containsKey(Finding.DIFFERENT)) {
            out().println("To replace what differs: --backup " + SafeText.of(time) + " --yes --overwrite");
        } else if (!part.create && report.counters().count() > 0) {
            out().println("Nothing was changed. To advance the counters: --backup " + SafeText.of(time) + " --yes");
        }
        SubtreeText.warning(report).ifPresent(out()::println);
        boolean incomplete =
                report.found().containsKey(Finding.CHANGED) || report.found().containsKey(Finding.REFUSED);
        return incomplete ? FAILED : 0;
    }
}
