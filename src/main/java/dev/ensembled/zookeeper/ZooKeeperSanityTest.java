package dev.ensembled.zookeeper;

import dev.ensembled.reconciler.cycle.Outcome;
import dev.ensembled.reconciler.cycle.Outcome.Half;
import dev.ensembled.reconciler.cycle.RetryLaterException;
import dev.ensembled.reconciler.cycle.SanityTest;
import dev.ensembled.reconciler.observed.Member.HostPort;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import org.apache.zookeeper.KeeperException;

/**
 * The sanity test from the Kubernetes ZooKeeper tutorial, run with the ZooKeeper client.
 *
 * <ol>
 *   <li>Opens one session on the writer and one on the reader, each pinned to its server. Both run as the super user,
 *       whom no ACL stops; all other users may only read the test's znode.
 *   <li>Writes a unique value through the writer to the persistent znode {@code /ensembled/sanity/NAMESPACE.NAME},
 *       creating the znode if necessary.
 *   <li>Syncs the reader with the leader, reads the value back and compares it.
 *   <li>Compares {@code /zookeeper/config} on both servers.
 *   <li>Closes both sessions.
 *   <li>Authenticates with SASL on the writer if it has users, because the super user's sessions do not test SASL.
 * </ol>
 *
 * <p>A test takes no longer than the deadline, plus at most one second to close each session. This class is stateless
 * and thread-safe.
 */
public final class ZooKeeperSanityTest implements SanityTest {
    static final String ROOT = "/ensembled/sanity";

    private final Function<EnsembleId, List<String>> passwords;
    private final Duration deadline;

    /**
     * Creates a sanity test with the default deadline of ten seconds.
     *
     * @param passwords the super user passwords that an ensemble's servers may accept, newest first
     */
    public ZooKeeperSanityTest(Function<EnsembleId, List<String>> passwords) {
        this(passwords, Duration.ofSeconds(10));
    }

    public ZooKeeperSanityTest(Function<EnsembleId, List<String>> passwords, Duration deadline) {
        this.passwords = passwords;
        this.deadline = deadline;
    }

    /**
     * Returns the znode that an ensemble's test writes. A namespace has no dots, so two ensembles never share a znode.
     */
    public static String znode(EnsembleId ensemble) {
        return ROOT + "/" + ensemble.namespace() + "." + ensemble.name();
    }

    @Override
    public Outcome writeAndReadBack(EnsembleId ensemble, HostPort writer, HostPort reader) {
        long deadlineNanos = System.nanoTime() + deadline.toNanos();
        List<String> candidates = passwords.apply(ensemble);
        Attempt asSuperUser = new Attempt(znode(ensemble), writer, reader, candidates, deadlineNanos);
        Outcome outcome = asSuperUser.outcome();
        // A server without digest authentication closes every session that offers a password.
        return asSuperUser.loginFailed() && !candidates.isEmpty()
                ? new Attempt(znode(ensemble), writer, reader, List.of(), deadlineNanos).outcome()
                : outcome;
    }

    /** One run of the test. It tracks its current operation, for the error message. */
    private static final class Attempt {
        private final String znode;
        private final HostPort writer;
        private final HostPort reader;
        private final List<String> passwords;
        private final long deadlineNanos;
        private Half half = Half.WRITER;
        private String operation;
        private boolean loginFailed;

        Attempt(String znode, HostPort writer, HostPort reader, List<String> passwords, long deadlineNanos) {
            this.znode = znode;
            this.writer = writer;
            this.reader = reader;
            this.passwords = passwords;
            this.deadlineNanos = deadlineNanos;
            this.operation = "connecting to the writer " + writer;
        }

        boolean loginFailed() {
            return loginFailed;
        }

        Outcome outcome() {
            try {
                return run();
            } catch (KeeperException e) {
                loginFailed = e.code() == KeeperException.Code.AUTHFAILED;
                return failed(KeeperErrors.isAnswer(e), KeeperErrors.describe(e));
            } catch (IOException e) {
                return failed(false, e.getMessage() + KeeperErrors.NO_SESSION);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new RetryLaterException("the sanity test was interrupted", e);
            }
        }

        private Outcome run() throws KeeperException, IOException, InterruptedException {
            try (ServerSession write = ServerSession.open(writer, passwords, deadlineNanos)) {
                at(Half.READER, "connecting to the reader " + reader);
                try (ServerSession read = ServerSession.open(reader, passwords, deadlineNanos)) {
                    byte[] value = UUID.randomUUID().toString().getBytes(StandardCharsets.UTF_8);
                    at(Half.WRITER, "writing through " + writer);
                    write.znode(znode).put(value);
                    at(Half.READER, "reading back through " + reader);
                    read.sync(znode);
                    if (!Arrays.equals(value, read.znode(znode).get())) {
                        return failed(true, "the value differs from the value that was written");
                    }
                    at(Half.READER, "comparing the membership at " + writer + " and " + reader);
                    if (!ConfigZnode.agree(write.config(), read.config())) {
                        return failed(true, "/zookeeper/config differs");
                    }
                }
            }
            return writer.users() ? logIn() : new Outcome.Applied();
        }

        private Outcome logIn() throws IOException, InterruptedException {
            at(Half.WRITER, "logging in at " + writer + " as clients do, by SASL,");
            try {
                ServerSession.logIn(writer, passwords, deadlineNanos);
                return new Outcome.Applied();
            } catch (KeeperException e) {
                return failed(true, "the server does not accept the login; its log says why");
            }
        }

        private void at(Half at, String next) {
            half = at;
            operation = next;
        }

        private Outcome failed(boolean refused, String reason) {
            return new Outcome.SanityTestFailed(half, refused, operation + " failed: " + reason);
        }
    }
}
