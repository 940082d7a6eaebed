package dev.ensembled.git;

import dev.ensembled.common.ExplainedException;
import dev.ensembled.common.http.HttpClients;
import dev.ensembled.git.failure.OversizedCommit;
import dev.ensembled.git.history.AcceptedCommits;
import dev.ensembled.git.history.CommitOrder;
import dev.ensembled.git.pack.LocalClone;
import dev.ensembled.git.settings.Deadline;
import dev.ensembled.git.settings.GitSettings;
import dev.ensembled.git.tree.CommitFiles;
import dev.ensembled.git.tree.FileRepositoryReader;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.eclipse.jgit.lib.Repository;
import org.eclipse.jgit.storage.file.WindowCacheConfig;
import org.eclipse.jgit.util.FS;

/**
 * Reads one reference of one repository.
 *
 * <p>Each fetch runs in its own daemon thread and is abandoned at its deadline, whatever the server does: the thread is
 * interrupted, which aborts network waits in all transports. If the thread still hangs, for example on an unresponsive
 * file system, later fetches fail with an exception until it terminates.
 *
 * <p>Only one thread at a time may fetch.
 */
public final class GitRepository {
    private static final Duration CANCEL_TIMEOUT = Duration.ofSeconds(2);
    private static final long HEARTBEAT_MILLIS = 1_000;

    /** Trees are read into memory, and are the largest objects that are read. */
    private static final int LARGEST_IN_MEMORY = 16 * 1024 * 1024;

    static {
        IsolatedSystemReader.install();
        WindowCacheConfig cache = new WindowCacheConfig();
        cache.setStreamFileThreshold(LARGEST_IN_MEMORY);
        cache.install();
        FS.FileStoreAttributes.setBackground(true);
    }

    private final GitSettings settings;
    private final HttpClients clients;
    private final CommitOrder order;
    private Thread stuck;
    private CommitFiles previous;
    private Optional<OversizedCommit> oversized = Optional.empty();

    /** Creates a repository that reads any commit, regardless of the previous one. */
    public GitRepository(GitSettings settings) {
        this(settings, AcceptedCommits.none());
    }

    /**
     * Creates a repository that rejects rewritten history, unless the settings allow it.
     *
     * @param accepted stores the last accepted commit
     */
    public GitRepository(GitSettings settings, AcceptedCommits accepted) {
        this(settings, accepted, settings.httpClients());
    }

    /** Creates a repository that shares its HTTP client with other repositories on the same server. */
    GitRepository(GitSettings settings, AcceptedCommits accepted, HttpClients clients) {
        this.settings = settings;
        this.order = new CommitOrder(settings, accepted);
        this.clients = clients;
    }

    /**
     * Fetches the newest commit of the reference. If the commit is unchanged, returns the previous snapshot after a
     * single request to the server.
     *
     * @param heartbeat called about every second while waiting
     * @throws ExplainedException if the commit could not be read within the configured timeout, plus two seconds at
     *     most
     * @throws InterruptedException if the calling thread was interrupted; the fetch is abandoned
     */
    public CommitFiles fetch(Runnable heartbeat) throws ExplainedException, InterruptedException {
        failIfStuck();
        Deadline deadline = Deadline.in(settings.timeout());
        FetchAttempt attempt = new FetchAttempt(
                settings, clients.current(), deadline, order, Optional.ofNullable(previous), oversized);
        Thread thread = new Thread(attempt, "git-fetch");
        thread.setDaemon(true);
        thread.start();
        try {
            await(thread, deadline, heartbeat);
        } catch (InterruptedException e) {
            abandon(attempt, thread);
            throw e;
        }
        if (thread.isAlive()) {
            abandon(attempt, thread);
        }
        if (thread.isAlive()) {
            throw attempt.timedOut();
        }
        stuck = null;
        oversized = attempt.oversized();
        previous = attempt.result();
        return previous;
    }

    /**
     * Records the last fetched commit as accepted. Must be called before the commit changes anything.
     *
     * @throws ExplainedException if the write may have failed; the commit must then not be applied
     */
    public void accept() throws ExplainedException {
        try {
            order.accept();
        } catch (ExplainedException e) {
            // A different daemon may have written the record, so the next fetch must check the commit against it.
            previous = null;
            throw e;
        }
    }

    /** Frees the file contents of the last snapshot. Must be called once they have been parsed. */
    public void releaseText() {
        if (previous != null) {
            previous = previous.withoutText();
        }
    }

    /** Makes the next fetch verify that the clone is complete, even if there is no new commit. */
    public void verifyCloneNext() {
        previous = null;
    }

    /** Opens the repository that the last fetch read: the local clone, or the target of a {@code file:} URL. */
    Repository open() throws IOException, ExplainedException {
        return settings.url().isFile()
                ? new FileRepositoryReader(settings).open()
                : LocalClone.of(settings).existing();
    }

    private void failIfStuck() throws ExplainedException {
        if (stuck != null && stuck.isAlive()) {
            throw new ExplainedException(
                    "A cancelled fetch from " + settings.url() + " has not ended yet",
                    "Check the disk of " + settings.cacheDirectory()
                            + " and, for a file: URL, the disk of the repository.");
        }
    }

    private static void await(Thread thread, Deadline deadline, Runnable heartbeat) throws InterruptedException {
        while (thread.isAlive() && !deadline.passed()) {
            heartbeat.run();
            thread.join(
                    Math.max(1, Math.min(HEARTBEAT_MILLIS, deadline.remaining().toMillis())));
        }
        heartbeat.run();
    }

    /** Cancels a fetch. The thread usually terminates immediately, and so stops writing to the clone. */
    private void abandon(FetchAttempt attempt, Thread thread) throws InterruptedException {
        attempt.cancel();
        thread.interrupt();
        stuck = thread;
        thread.join(CANCEL_TIMEOUT.toMillis());
    }
}
