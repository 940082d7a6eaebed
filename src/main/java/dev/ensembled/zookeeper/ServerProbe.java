package dev.ensembled.zookeeper;

import dev.ensembled.reconciler.observed.Load;
import dev.ensembled.reconciler.observed.Member.HostPort;
import dev.ensembled.reconciler.observed.Server;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Reads the state of servers with the four-letter words {@code mntr}, {@code srvr} and {@code conf}. It avoids opening
 * a session, because creating one is a write and needs a quorum. {@code conf} is used instead of {@code
 * /zookeeper/config}: it prints the committed membership that the server uses, with its version.
 *
 * <p>Probing takes at most two seconds, for one server or for many at once. A server that cannot be read in that time,
 * or whose responses are unusable, is {@link Server.Unknown}, with a message that says what to do. This class is
 * thread-safe.
 */
public final class ServerProbe implements AutoCloseable {
    private static final Duration SERVER_TIMEOUT = Duration.ofSeconds(2);
    /**
     * Slightly longer than one server's timeout, so that the server's own error is reported rather than this timeout.
     */
    private static final Duration TOTAL_TIMEOUT = SERVER_TIMEOUT.plusMillis(250);

    private static final int THREADS = 32;

    private final Clock clock;
    private final SteadySince steadySince = new SteadySince();
    private final ConfigZnode configZnode;
    private final ThreadPoolExecutor pool;

    public ServerProbe(Clock clock) {
        this.clock = clock;
        this.configZnode = new ConfigZnode(clock);
        AtomicInteger number = new AtomicInteger();
        this.pool = new ThreadPoolExecutor(
                THREADS, THREADS, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), work -> daemon(work, number));
        this.pool.allowCoreThreadTimeOut(true);
    }

    private static Thread daemon(Runnable work, AtomicInteger number) {
        Thread thread = new Thread(work, "server-probe-" + number.incrementAndGet());
        thread.setDaemon(true);
        return thread;
    }

    /** Reads the state of one server. */
    public Server ask(HostPort server) {
        return askAll(Map.of(0, server)).get(0);
    }

    /** Reads the state of all servers in parallel; the result has an entry for each key. */
    public Map<Integer, Server> askAll(Map<Integer, HostPort> servers) {
        long deadline = System.nanoTime() + TOTAL_TIMEOUT.toNanos();
        Optional<Integer> soleId =
                servers.size() == 1 ? servers.keySet().stream().findFirst() : Optional.empty();
        Map<Integer, Future<Server>> pending = new TreeMap<>();
        servers.forEach((id, address) -> pending.put(id, pool.submit(() -> read(address, soleId))));
        Map<Integer, Server> answers = new TreeMap<>();
        pending.forEach((id, answer) -> answers.put(id, await(answer, deadline, servers.get(id))));
        return answers;
    }

    private static Server await(Future<Server> answer, long deadline, HostPort address) {
        try {
            return answer.get(Math.max(0, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            answer.cancel(true);
            return noResponse(address);
        } catch (InterruptedException e) {
            answer.cancel(true);
            Thread.currentThread().interrupt();
            return new Server.Unknown("reading " + address + " was interrupted");
        } catch (ExecutionException e) {
            throw new IllegalStateException("reading " + address + " failed", e.getCause());
        }
    }

    /**
     * Reads one server.
     *
     * @param soleId the server's id, if it is the only server
     */
    private Server read(HostPort address, Optional<Integer> soleId) {
        long deadline = System.nanoTime() + SERVER_TIMEOUT.toNanos();
        try {
            LoadMetrics metrics = new LoadMetrics();
            String mntr = FourLetterWords.ask(address, "mntr", until(deadline), line -> {
                int tab = line.indexOf('\t');
                // A line that is not a metric is an error message, or comes from something other than ZooKeeper.
                if (tab < 0) {
                    return true;
                }
                String name = line.substring(0, tab);
                metrics.add(name, line);
                return ServerResponses.isNeeded(name);
            });
            if (soleId.isPresent()) {
                mntr = ServerResponses.asLeader(mntr);
            }
            Optional<Server> unusable = ServerResponses.unusable(mntr);
            if (unusable.isPresent()) {
                return unusable.get();
            }
            Instant now = clock.instant();
            String srvr = FourLetterWords.ask(address, "srvr", until(deadline));
            if (soleId.isPresent()) {
                srvr = ServerResponses.asLeader(srvr);
            }
            Optional<Server> decided = ServerResponses.decidedBy(mntr, srvr);
            if (decided.isPresent()) {
                return decided.get();
            }
            String conf = FourLetterWords.ask(address, "conf", until(deadline));
            if (ServerResponses.isNotAllowed(conf)) {
                conf = configZnode.read(address, deadline);
            }
            if (soleId.isPresent()) {
                conf = ConfResponse.withMember(soleId.get(), conf);
            }
            Load load = metrics.load(conf);
            Server server = ServerResponses.serving(mntr, srvr, conf, now);
            return server.serving()
                    .map(serving -> steadySince.steady(address, serving.with(load)))
                    .orElse(server);
        } catch (SocketTimeoutException e) {
            return "Connect timed out".equalsIgnoreCase(e.getMessage()) ? noConnection(address) : noResponse(address);
        } catch (NoRouteToHostException e) {
            return new Server.Unknown("no route to " + address + ": check the network and network policies");
        } catch (UnknownHostException e) {
            return new Server.Unknown("cannot resolve the host name of " + address + ": check DNS");
        } catch (SocketException e) {
            return disconnected(address, e);
        } catch (IOException e) {
            return new Server.Unknown(
                    "reading " + address + " failed: " + e.getMessage() + "; if this persists, see the server's log");
        }
    }

    /**
     * Only a refused connection proves that nothing listens. The JDK has no specific exception for an unreachable
     * network.
     */
    static Server disconnected(HostPort address, SocketException e) {
        String reason = String.valueOf(e.getMessage());
        if (reason.startsWith("Connection refused")) {
            return new Server.Down("connection refused by " + address);
        }
        if (e instanceof ConnectException || reason.endsWith("unreachable")) {
            return new Server.Unknown(address + " is unreachable: " + reason + "; check the network");
        }
        // If the server responded before it closed the connection, the response is lost in the reset that follows our
        // request.
        return new Server.Unknown("connection closed without a response (" + reason + ")", Server.Failure.TURNED_AWAY);
    }

    /** The kernel accepts connections for a hung server too, but only until its accept queue is full. */
    private static Server noConnection(HostPort address) {
        return new Server.Unknown(
                "no connection to " + address
                        + " in time: a NetworkPolicy or a firewall may drop the packets of ensembled, the node may be down,"
                        + " or the server may be hung",
                Server.Failure.NO_CONNECTION);
    }

    private static Server noResponse(HostPort address) {
        return new Server.Unknown(
                "no response from " + address + " within " + SERVER_TIMEOUT.toSeconds()
                        + " s: the server may be paused, overloaded or disconnected; check its process and its node",
                Server.Failure.NO_RESPONSE);
    }

    private static Duration until(long deadline) {
        return Duration.ofNanos(deadline - System.nanoTime());
    }

    /** Stops the threads; reads in progress finish within their deadline. */
    @Override
    public void close() {
        pool.shutdownNow();
    }

    /**
     * Keeps {@code since} stable across reads while a server stays in its role. The value is computed from an uptime,
     * so every read would shift it by a few milliseconds, and every change to the status costs a write.
     */
    private static final class SteadySince {
        private static final int MAX_SERVERS = 10_000;
        private static final Duration JITTER = Duration.ofMillis(1_500);
        private final Map<HostPort, Server.Serving> last = new LinkedHashMap<>(16, 0.75f, true) {
            private static final long serialVersionUID = 1;

            @Override
            protected boolean removeEldestEntry(Map.Entry<HostPort, Server.Serving> eldest) {
                return size() > MAX_SERVERS;
            }
        };

        synchronized Server steady(HostPort address, Server.Serving now) {
            Server.Serving before = last.get(address);
            boolean same = before != null
                    && before.role() == now.role()
                    && (ServerResponses.isVersion35(now.version())
                            || Duration.between(before.since(), now.since())
                                            .abs()
                                            .compareTo(JITTER)
                                    < 0);
            if (!same) {
                last.put(address, now);
                return now;
            }
            return new Server.Serving(
                    now.role(),
                    now.zxid(),
                    now.membership(),
                    now.syncedFollowers(),
                    now.syncedObservers(),
                    now.learners(),
                    now.load(),
                    before.since(),
                    now.version(),
                    now.settings());
        }
    }
}
