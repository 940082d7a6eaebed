package dev.ensembled.plan;

import dev.ensembled.reconciler.accept.Acceptance;
import dev.ensembled.reconciler.accept.AcceptanceResult;
import dev.ensembled.reconciler.commitplan.CommitPlan;
import dev.ensembled.reconciler.commitplan.EnsemblePlan;
import dev.ensembled.reconciler.commitplan.SpecPlan;
import dev.ensembled.reconciler.commitplan.SpecPlans;
import dev.ensembled.reconciler.cycle.EnsembleStore;
import dev.ensembled.reconciler.spec.model.BackupSpec;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import dev.ensembled.reconciler.spec.model.EnsembleSpec;
import dev.ensembled.reconciler.spec.model.SafeText;
import dev.ensembled.reconciler.spec.model.StoredEnsemble;
import dev.ensembled.reconciler.spec.read.CommitReader;
import dev.ensembled.reconciler.spec.read.CommitSize;
import dev.ensembled.reconciler.spec.read.ParsedCommit;
import dev.ensembled.reconciler.spec.read.SourceFile;
import dev.ensembled.reconciler.spec.read.SpecFileName;
import dev.ensembled.reconciler.spec.validation.Violation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes plans, which show what would happen if a set of files were pushed.
 *
 * <ol>
 *   <li>Parse the files with the policies of the installation and the source.
 *   <li>Decide what they change in the store, as for a commit.
 *   <li>For each changed spec, observe its ensemble and simulate the rollout ({@link EnsembleForecast}).
 * </ol>
 *
 * <p>Planning runs in the daemon, because the CLI would need to read Secrets, reach the servers, and match the daemon's
 * version and settings. Nothing is written and no server is restarted, but dry runs do call admission webhooks.
 * Thread-safe.
 */
public final class Planner implements AutoCloseable {
    /** The maximum number of forecasts in one plan. Each forecast queries an ensemble's servers. */
    private static final int MAX_FORECASTS = 100;

    private static final int THREADS = 8;

    private static final String PLANNED_COMMIT = "planned";

    private final EnsembleStore store;
    private final EnsembleForecast forecasts;
    private final Set<String> destinations;
    private final Map<String, PlannedSource> sources = new LinkedHashMap<>();
    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS, work -> {
        Thread thread = new Thread(work, "plan");
        thread.setDaemon(true);
        return thread;
    });

    /** The request exceeds a limit; the message says which. */
    public static final class RequestTooLargeException extends RuntimeException {
        private static final long serialVersionUID = 1;

        RequestTooLargeException(String message) {
            super(message);
        }
    }

    /**
     * The request names an unknown source, or omits the source although there are several. The message lists the
     * sources.
     */
    public static final class UnknownSourceException extends RuntimeException {
        private static final long serialVersionUID = 1;

        UnknownSourceException(String message) {
            super(message);
        }
    }

    /**
     * Creates a planner.
     *
     * @param sources the sources to which files may be pushed; at least one
     * @param destinations the names of the daemon's backup destinations
     */
    public Planner(
            EnsembleStore store, EnsembleForecast forecasts, List<PlannedSource> sources, Set<String> destinations) {
        this.store = store;
        this.destinations = Set.copyOf(destinations);
        this.forecasts = forecasts;
        sources.forEach(source -> this.sources.put(source.name(), source));
    }

    /**
     * Returns the plan for the files of a request.
     *
     * @param visible the namespaces whose ensembles the client may read; all others are omitted
     * @throws RequestTooLargeException if the request exceeds a limit
     * @throws UnknownSourceException if the source is unknown or ambiguous
     * @throws dev.ensembled.reconciler.cycle.RetryLaterException if the store cannot be read
     */
    public CommitPlan plan(PlanRequest request, Predicate<String> visible) {
        if (request.files().size() > PlanRequest.MAX_FILES) {
            throw new RequestTooLargeException("the request has more than " + PlanRequest.MAX_FILES + " files");
        }
        PlannedSource source = source(Optional.ofNullable(request.source()));
        List<String> notes = new ArrayList<>();
        ParsedCommit all = parse(source, inDirectory(source.directory(), request.files(), notes));
        ParsedCommit parsed = onlyVisible(all, visible, notes);
        List<StoredEnsemble> accepted = store.list().stream()
                .filter(ensemble -> visible.test(ensemble.id().namespace()))
                .filter(inScope(request, parsed))
                .toList();
        AcceptanceResult decided = Acceptance.decide(source.commit(PLANNED_COMMIT), parsed, accepted, gone -> Map.of());
        List<Violation> violations = Stream.concat(parsed.violations().stream(), decided.violations().stream())
                .distinct()
                .sorted()
                .toList();
        List<SpecPlan> specs = SpecPlans.of(parsed, decided, accepted);
        specs.forEach(spec -> missingDestination(spec).ifPresent(notes::add));
        List<EnsemblePlan> plans = forecast(specs, accepted, notes);
        return CommitPlan.of(
                violations,
                plans.stream()
                        .map(plan -> withNotes(plan, parsed))
                        .sorted(EnsemblePlan.ORDER)
                        .toList(),
                notes);
    }

    /**
     * Warns about an unknown backup destination. The forecast would not show it, because it assumes that backups
     * succeed.
     */
    private Optional<String> missingDestination(SpecPlan plan) {
        return plan.wanted()
                .map(EnsembleSpec::backup)
                .map(BackupSpec::destination)
                .filter(name -> !destinations.contains(name))
                .map(name -> "the backups of " + plan.id()
                        + " will fail, and hold its ZooKeeper upgrades, until the daemon has a destination \""
                        + name + "\": docs/backups.md#destinations");
    }

    private static EnsemblePlan withNotes(EnsemblePlan plan, ParsedCommit parsed) {
        return parsed.ensembles().stream()
                .filter(found -> found.id().equals(plan.id()))
                .findFirst()
                .map(found -> plan.with(found.notes()))
                .orElse(plan);
    }

    private PlannedSource source(Optional<String> name) {
        if (name.isEmpty() && sources.size() == 1) {
            return sources.values().iterator().next();
        }
        return name.map(sources::get)
                .orElseThrow(() -> new UnknownSourceException(
                        name.map(unknown -> "the daemon has no source \"" + SafeText.of(unknown) + "\"")
                                        .orElse("the daemon has several sources, and the request names none")
                                + ": choose one of " + String.join(", ", sources.keySet()) + " (--source)"));
    }

    private static List<SourceFile> inDirectory(String directory, List<PlanRequest.File> request, List<String> notes) {
        String prefix = directory.isEmpty() ? "" : directory + "/";
        List<String> above = SpecFileName.kustomizationsAbove(directory);
        Map<Boolean, List<PlanRequest.File>> byContext = request.stream()
                .collect(Collectors.partitioningBy(
                        file -> above.contains(file.path()) || isBareKustomization(prefix, file.path())));
        List<PlanRequest.File> files = byContext.get(false);
        List<PlanRequest.File> inside =
                files.stream().filter(file -> file.path().startsWith(prefix)).toList();
        if (inside.size() < files.size()) {
            notes.add("files outside of " + directory + ", the directory that ensembled follows, are left out: "
                    + (files.size() - inside.size()));
        }
        List<SourceFile> read = inside.stream()
                .filter(file -> SpecFileName.objection(file.path().substring(prefix.length()))
                        .isEmpty())
                .map(PlanRequest.File::sourceFile)
                .toList();
        // Mention files in hidden directories only if no other file was read. Most repositories have some for other
        // tools.
        long skipped = inside.stream()
                .map(file -> file.path()
                        .substring(
                                read.isEmpty() ? prefix.length() : file.path().lastIndexOf('/') + 1))
                .filter(name -> SpecFileName.objection(name).isPresent())
                .count();
        if (skipped > 0) {
            notes.add(
                    "files that the daemon does not read are left out, since their names are hidden or do not end with"
                            + " .yaml or .yml: " + skipped);
        }
        return Stream.concat(read.stream(), byContext.get(true).stream().map(file -> file.sourceFile()
                        .asContext()))
                .toList();
    }

    /** Whether a file is a kustomization without a YAML extension, which the Git source reads nevertheless. */
    private static boolean isBareKustomization(String prefix, String path) {
        return path.startsWith(prefix)
                && SpecFileName.isKustomization(path)
                && !SpecFileName.isYaml(path)
                && Stream.of(path.substring(prefix.length()).split("/")).noneMatch(SpecFileName::isHidden);
    }

    private static ParsedCommit parse(PlannedSource source, List<SourceFile> files) {
        if (files.size() > CommitSize.MAX_FILES) {
            throw new RequestTooLargeException("the daemon accepts no commit with more than " + CommitSize.MAX_FILES
                    + " YAML files below the directory that it follows");
        }
        CommitReader.Result result = new CommitReader(source.specs()).read(files, () -> true);
        if (result instanceof CommitReader.Complete complete) {
            return complete.parsed();
        }
        throw new RequestTooLargeException("the daemon accepts no commit with " + CommitReader.LIMITS);
    }

    private static ParsedCommit onlyVisible(ParsedCommit parsed, Predicate<String> visible, List<String> notes) {
        Set<String> hidden = parsed.ensembles().stream()
                .map(found -> found.id().namespace())
                .filter(namespace -> !visible.test(namespace))
                .collect(Collectors.toCollection(java.util.TreeSet::new));
        if (hidden.isEmpty()) {
            return parsed;
        }
        notes.add("ensembles of these namespaces are left out, because you may not get zookeeperensembles there: "
                + String.join(", ", hidden));
        return new ParsedCommit(
                parsed.ensembles().stream()
                        .filter(found -> !hidden.contains(found.id().namespace()))
                        .toList(),
                parsed.violations(),
                parsed.invalid(),
                parsed.invalidPaths(),
                parsed.notes(),
                parsed.files());
    }

    /**
     * Selects the ensembles that the plan covers. In a partial request, an ensemble that the files do not define may be
     * defined elsewhere, so it is included only if it came from one of these files.
     */
    private static Predicate<StoredEnsemble> inScope(PlanRequest request, ParsedCommit parsed) {
        Set<EnsembleId> named = parsed.ensembles().stream()
                .map(ParsedCommit.Found::id)
                .collect(Collectors.toCollection(java.util.HashSet::new));
        named.addAll(parsed.invalid());
        return ensemble -> request.complete()
                || named.contains(ensemble.id())
                || ensemble.source()
                        .filter(source -> parsed.files().containsKey(source.path()))
                        .isPresent();
    }

    private List<EnsemblePlan> forecast(List<SpecPlan> plans, Collection<StoredEnsemble> accepted, List<String> notes) {
        Map<EnsembleId, StoredEnsemble> known = new HashMap<>();
        accepted.forEach(ensemble -> known.put(ensemble.id(), ensemble));
        List<CompletableFuture<EnsemblePlan>> running = new ArrayList<>();
        int forecast = 0;
        for (SpecPlan plan : plans) {
            boolean observe = plan.wanted().isPresent() && forecast < MAX_FORECASTS;
            forecast += observe ? 1 : 0;
            running.add(
                    observe
                            ? CompletableFuture.supplyAsync(
                                    () -> forecasts.of(plan, Optional.ofNullable(known.get(plan.id()))), threads)
                            : CompletableFuture.completedFuture(plan.withoutSteps()));
        }
        long changed = plans.stream().filter(plan -> plan.wanted().isPresent()).count();
        if (changed > forecast) {
            notes.add("the steps are shown for " + forecast + " of " + changed
                    + " ensembles that change: request the plan of fewer files");
        }
        return running.stream().map(CompletableFuture::join).toList();
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
