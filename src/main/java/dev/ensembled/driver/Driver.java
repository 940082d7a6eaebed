package dev.ensembled.driver;

import dev.ensembled.common.DisplayText;
import dev.ensembled.common.ExponentialBackoff;
import dev.ensembled.common.Listeners;
import dev.ensembled.common.LogEntry;
import dev.ensembled.common.LogKey;
import dev.ensembled.reconciler.cycle.ChangedMeanwhileException;
import dev.ensembled.reconciler.cycle.EnsembleStore;
import dev.ensembled.reconciler.cycle.Outcome;
import dev.ensembled.reconciler.cycle.ReconcileCycle;
import dev.ensembled.reconciler.cycle.RetryLaterException;
import dev.ensembled.reconciler.rollout.decision.Decision;
import dev.ensembled.reconciler.rollout.decision.Gate;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import dev.ensembled.reconciler.state.PerEnsemble;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jboss.logging.Logger;

/**
 * Runs the reconcile cycle for every accepted ensemble: soon after a change, and at the resync interval otherwise.
 *
 * <p>At most one worker runs the cycle of an ensemble at a time; different ensembles run in parallel, on a bounded number
 * of workers. A failure delays only the ensemble that failed. Thread-safe.
 */
public final class Driver implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger(Driver.class);
    private static final Duration IDLE = Duration.ofSeconds(1);
    private static final Duration FIRST_BACKOFF = Duration.ofMillis(500);
    private static final Duration LONGEST_BACKOFF = Duration.ofSeconds(30);

    private final ReconcileCycle cycle;
    private final EnsembleStore store;
    private final RequeuePolicy requeue;
    private final Clock clock;
    private final WorkQueue<EnsembleId> queue = new WorkQueue<>(System::nanoTime);
    private final ExponentialBackoff backoff = new ExponentialBackoff(FIRST_BACKOFF, LONGEST_BACKOFF, new Random());
    private final FailedCycles failures;
    private final PerEnsemble<Integer> staleInARow;
    private final PerEnsemble<ReconcileResult> latestResults;
    private final Workers workers;
    private final Listeners<Listener> listeners = new Listeners<>();
    private final Listeners<Listener> views = new Listeners<>();
    private final Consumer<EnsembleId> ended;
    private volatile Instant lastResync;
    private volatile boolean leads;

    /** Called soon after each cycle, in their order. No cycle waits for it, or fails because of it. */
    public interface Listener {
        /** A cycle ended, with a result or with a failure. */
        void seen(EnsembleId id, ReconcileResult latest);

        /** The store does not contain this ensemble, or does not contain it any more. */
        void gone(EnsembleId id);
    }

    /**
     * Creates a driver, which is not started yet, and only follows until {@link #lead}.
     *
     * @param ended ends what still runs of an ensemble that the store does not contain any more; no cycle of the ensemble runs
     *     at the same time
     */
    public Driver(
            ReconcileCycle cycle, EnsembleStore store, RequeuePolicy requeue, Clock clock, Consumer<EnsembleId> ended) {
        this.cycle = cycle;
        this.store = store;
        this.requeue = requeue;
        this.clock = clock;
        this.ended = ended;
        this.failures = new FailedCycles(store.inMemory());
        this.staleInARow = store.inMemory().perEnsemble();
        this.latestResults = store.inMemory().perEnsemble();
        this.workers = new Workers(clock);
    }

    /** Adds a listener for the cycles in which this replica acts: another one reports its own. */
    public void listen(Listener listener) {
        listeners.add(listener);
    }

    /** Adds a listener for all cycles, also for those that only observe what another replica does. */
    public void show(Listener view) {
        views.add(view);
    }

    /** Starts the workers, and the resync, which finds ensembles whose change was not reported. */
    public void start(int threads) {
        lastResync = clock.instant();
        for (int i = 0; i < threads; i++) {
            workers.start("ensemble-worker-" + i, this::workOnce);
        }
        workers.start("ensemble-resync", this::resyncOnce);
    }

    /** Acts from now on. Until then, the driver observes what another replica does. */
    public void lead() {
        leads = true;
        latestResults.keySet().forEach(this::changed);
        scheduleAll();
    }

    /** Whether it acts: a replica that has won the election first reads the whole store. */
    public boolean leads() {
        return leads;
    }

    /** Schedules a cycle for an ensemble that changed. */
    public void changed(EnsembleId id) {
        queue.add(id, Duration.ZERO);
    }

    private void workOnce() throws InterruptedException {
        Optional<EnsembleId> taken = queue.take(IDLE);
        if (taken.isPresent()) {
            EnsembleId id = taken.get();
            try {
                workers.busy(() -> work(id));
            } finally {
                queue.done(id);
            }
        }
    }

    private void work(EnsembleId id) {
        long began = System.nanoTime();
        boolean acts = leads;
        try {
            Optional<ReconcileCycle.Result> result = acts ? cycle.run(id) : cycle.follow(id);
            if (result.isEmpty()) {
                if (acts) {
                    ended.accept(id);
                }
                report(acts, id, listener -> listener.gone(id));
                return;
            }
            failures.success(id);
            ReconcileResult latest = ReconcileResult.of(
                    Optional.ofNullable(latestResults.get(id)), result.get(), clock.instant(), since(began));
            publish(acts, id, latest);
            RequeuePolicy policy = requeue.inFleetOf(latestResults.size());
            queue.add(id, acts ? pause(policy, id, result.get(), latest) : policy.following(result.get()));
        } catch (ChangedMeanwhileException e) {
            decideAgain(acts, id, e, since(began));
        } catch (RetryLaterException e) {
            retry(acts, id, held(e), null, since(began));
        } catch (RuntimeException | Error e) {
            // An error that ended the worker would leave the ensemble to the next one, until none is left
            String reason = "unexpected error, please report it with the daemon's log: " + e;
            retry(acts, id, new Decision.Stalled(Gate.CYCLE_FAILED, DisplayText.sentences(reason)), e, since(began));
        }
    }

    /** A step whose precondition did not hold is decided again at once; if that repeats, less and less often. */
    private Duration pause(RequeuePolicy policy, EnsembleId id, ReconcileCycle.Result result, ReconcileResult latest) {
        Instant now = clock.instant();
        Duration held = latest.heldSince()
                .map(since -> Duration.between(since, now))
                .filter(time -> !time.isNegative())
                .orElse(Duration.ZERO);
        Duration usual = policy.after(result, held, now);
        if (result.outcome().filter(Outcome::isStale).isEmpty()) {
            staleInARow.remove(id);
            return usual;
        }
        int repeated = staleInARow.merge(id, 1, Integer::sum) - 1;
        return repeated == 0 ? usual : backoff.after(repeated);
    }

    /** That another writer came first is no failure, unless it repeats. */
    private void decideAgain(boolean acts, EnsembleId id, ChangedMeanwhileException conflict, Duration took) {
        if (failures.any(id)) {
            retry(acts, id, held(conflict), null, took);
        } else {
            queue.add(id, backoff.after(failures.conflict(id, String.valueOf(conflict.getMessage()))));
        }
    }

    private static Decision held(RetryLaterException failure) {
        return new Decision.Wait(
                failure.gate(), DisplayText.sentences(String.valueOf(failure.getMessage())), Optional.empty());
    }

    /** Reports the failure, and tries again later. */
    private void retry(boolean acts, EnsembleId id, Decision held, Throwable bug, Duration took) {
        int inARow = failures.failure(id, held.reason(), bug);
        Optional<ReconcileResult> before = Optional.ofNullable(latestResults.get(id));
        Optional<ReconcileCycle.Result> last = before.flatMap(ReconcileResult::result);
        Optional<ReconcileCycle.Result> known = acts ? failed(id, held, inARow > 1, last) : last;
        publish(acts, id, ReconcileResult.failed(before, known, held.reason(), clock.instant(), took));
        queue.add(id, backoff.after(inARow));
    }

    private Optional<ReconcileCycle.Result> failed(
            EnsembleId id, Decision held, boolean repeated, Optional<ReconcileCycle.Result> last) {
        try {
            return cycle.fail(id, held, repeated, last).or(() -> last);
        } catch (RuntimeException | Error e) {
            LogEntry.of("cannot report the failure in the status of the ensemble")
                    .with(LogKey.ENSEMBLE, id)
                    .with(LogKey.REASON, e.toString())
                    .debug(LOG);
            return last;
        }
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    private void publish(boolean acts, EnsembleId id, ReconcileResult latest) {
        latestResults.put(id, latest);
        report(acts, id, listener -> listener.seen(id, latest));
    }

    private void report(boolean acts, EnsembleId id, Consumer<Listener> news) {
        if (acts) {
            listeners.tell(id, news);
        }
        views.tell(id, news);
    }

    private void scheduleAll() {
        try {
            store.list().forEach(accepted -> queue.addUnlessPending(accepted.id()));
            store.unreadable().forEach(queue::addUnlessPending);
        } catch (RuntimeException e) {
            LogEntry.of("cannot list the store")
                    .with(LogKey.REASON, e.getMessage())
                    .warn(LOG);
        }
    }

    private void resyncOnce() throws InterruptedException {
        scheduleAll();
        lastResync = clock.instant();
        Thread.sleep(requeue.settled().toMillis());
    }

    /** Returns the latest result of each ensemble, ordered by name. */
    public SortedMap<EnsembleId, ReconcileResult> latestResults() {
        return new TreeMap<>(latestResults);
    }

    /** Returns how many ensembles are due and wait for a worker. */
    public int waiting() {
        return queue.waiting().keys();
    }

    /** Returns how long the first of them has been waiting for a worker; zero if none waits. */
    public Duration longestWait() {
        return queue.waiting().oldest();
    }

    /**
     * Returns what is wedged, for the liveness check: a worker that has been in one cycle, or a resync that has not run,
     * for longer than this. Every call in a cycle has its own deadline, so a slow ensemble does not cause this.
     */
    public Optional<String> wedged(Duration limitPerCycle) {
        Instant limit = clock.instant().minus(limitPerCycle);
        return workers.busySinceBefore(limit)
                .map(busy -> busy.getKey() + " has been in one reconcile cycle since " + busy.getValue())
                .or(() -> Optional.ofNullable(lastResync)
                        .filter(last -> last.isBefore(limit.minus(requeue.settled())))
                        .map(last -> "no resync since " + last));
    }

    /** Whether no cycle runs any more after {@link #close}. */
    public boolean atRest() {
        return workers.atRest();
    }

    /** Stops the threads; waits at most 6 s for the cycles that are in progress, and a moment for the listeners. */
    @Override
    public void close() {
        workers.close();
        listeners.close();
        views.close();
    }
}
