package dev.ensembled.backup;

import dev.ensembled.reconciler.spec.model.EnsembleId;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** The threads of backups and restores. Only some backups are made at the same time, since most ensembles have the same schedule. */
final class Jobs implements AutoCloseable {
    private static final int BACKUPS_AT_ONCE = 4;
    private static final int READINGS_AT_ONCE = 2;
    private static final Duration LONGEST_END = Duration.ofSeconds(5);

    private final Semaphore free = new Semaphore(BACKUPS_AT_ONCE);
    private final ExecutorService backups = threads(BACKUPS_AT_ONCE, "backup");
    private final ExecutorService readings = threads(READINGS_AT_ONCE, "backup-list");
    private final Map<EnsembleId, Thread> restores = new ConcurrentHashMap<>();

    /** Ends when its thread is interrupted. */
    interface Job {
        void run() throws InterruptedException;
    }

    private static ExecutorService threads(int most, String name) {
        return Executors.newFixedThreadPool(most, work -> {
            Thread thread = new Thread(work, name);
            thread.setDaemon(true);
            return thread;
        });
    }

    void read(Runnable reading) {
        readings.execute(reading);
    }

    /** Begins a backup, unless there are enough already: one that waited here would begin at a time at which it must not. */
    boolean tryBackUp(Job backup) {
        boolean begins = free.tryAcquire();
        if (begins) {
            backups.execute(() -> {
                try {
                    untilInterrupted(backup);
                } finally {
                    free.release();
                }
            });
        }
        return begins;
    }

    /** Restores an ensemble, after the restore before it has ended, which has become pointless. */
    void restore(EnsembleId ensemble, Job restore) {
        restores.compute(ensemble, (id, former) -> {
            Thread next = new Thread(
                    () -> untilInterrupted(() -> {
                        try {
                            if (former != null) {
                                end(former);
                            }
                            restore.run();
                        } finally {
                            restores.remove(id, Thread.currentThread());
                        }
                    }),
                    "restore");
            next.setDaemon(true);
            next.start();
            return next;
        });
    }

    /** Waits for the end whatever happens: two restores must not write to the same volumes. */
    private static void end(Thread former) throws InterruptedException {
        boolean interrupted = false;
        former.interrupt();
        while (former.isAlive()) {
            try {
                former.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            throw new InterruptedException();
        }
    }

    /** Ends the restore of an ensemble, if there is one. */
    void endRestore(EnsembleId ensemble) {
        Optional.ofNullable(restores.get(ensemble)).ifPresent(Thread::interrupt);
    }

    private static void untilInterrupted(Job job) {
        try {
            job.run();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        readings.shutdownNow();
        backups.shutdownNow();
        restores.values().forEach(Thread::interrupt);
        untilInterrupted(() -> {
            if (backups.awaitTermination(LONGEST_END.toMillis(), TimeUnit.MILLISECONDS)) {
                for (Thread restore : restores.values()) {
                    restore.join(LONGEST_END.toMillis());
                }
            }
        });
    }
}
