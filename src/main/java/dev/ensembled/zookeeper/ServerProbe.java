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
 * Reads the state of servers by the four-letter words {@code mntr}, {@code srvr} and {@code conf}. It opens no session,
 * because the creation of a session is a write, and needs a quorum. {@code conf} is read instead of {@code /zookeeper/config}: it prints
 * the committed membership that the server uses, with its version.
 *
 * <p>One server takes at most two seconds, and so do many servers at once. A server that cannot be read in that time,
 * or whose answers cannot be used, is {@link Server.Unknown}, with a text that says what to do. This class is
 * thread-safe.
 */
public final class ServerProbe implements AutoCloseable {
    private static final Duration ONE_SERVER = Duration.ofSeconds(2);
    /**
     * A little more than the time for one server, so that the reason of that server is reported and not only the
     * timeout.
     */
    private static final Duration ALL_SERVERS = ONE_SERVER.plusMillis(250);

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

    /** Reads the state of all servers at the same time; the result has an entry for each key. */
    public Map<Integer, Server> askAll(Map<Integer, HostPort> servers) {
        long end = System.nanoTime() + ALL_SERVERS.toNanos();
        Optional<Integer> only = servers.size() == 1 ? servers.keySet().stream().findFirst() : Optional.empty();
        Map<Integer, Future<Server>> asked = new TreeMap<>();
        servers.forEach((id, address) -> asked.put(id, pool.submit(() -> read(address, only))));
        Map<Integer, Server> answers = new TreeMap<>();
        asked.forEach((id, answer) -> answers.put(id, await(answer, end, servers.get(id))));
        return answers;
    }

    private static Server await(Future<Server> answer, long end, HostPort address) {
        try {
            return answer.get(Math.max(0, end - System.nanoTime()), TimeUnit.NANOSECONDS);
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

    /** @param only the id of the server if there is no other one */
    private Server read(HostPort address, Optional<Integer> only) {
        long end = System.nanoTime() + ONE_SERVER.toNanos();
        try {
            LoadMetrics metrics = new LoadMetrics();
            String mntr = FourLetterWords.ask(address, "mntr", until(end), line -> {
                int tab = line.indexOf('\t');
                // A line that is no metric is a refusal, or comes from another kind of server.
                if (tab < 0) {
                    return true;
                }
                String name = line.substring(0, tab);
                metrics.add(name, line);
                return ServerResponses.isNeeded(name);
            });
            if (only.isPresent()) {
                mntr = ServerResponses.asLeader(mntr);
            }
            Optional<Server> unusable = ServerResponses.unusable(mntr);
            if (unusable.isPresent()) {
                return unusable.get();
            }
            Instant now = clock.instant();
            String srvr = FourLetterWords.ask(address, "srvr", until(end));
            if (only.isPresent()) {
                srvr = ServerResponses.asLeader(srvr);
            }
            Optional<Server> decided = ServerResponses.decidedBy(mntr, srvr);
            if (decided.isPresent()) {
                return decided.get();
            }
            String conf = FourLetterWords.ask(address, "conf", until(end));
            if (ServerResponses.isNotAllowed(conf)) {
                conf = configZnode.read(address, end);
            }
            if (only.isPresent()) {
                conf = ConfResponse.withMember(only.get(), conf);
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

    /** Only a refused connection proves that nothing listens. The JDK has no exception of its own for an unreachable network. */
    static Server disconnected(HostPort address, SocketException e) {
        String reason = String.valueOf(e.getMessage());
        if (reason.startsWith("Connection refused")) {
            return new Server.Down("connection refused by " + address);
        }
        if (e instanceof ConnectException || reason.endsWith("unreachable")) {
            return new Server.Unknown(address + " is unreachable: " + reason + "; check the network");
        }
        // An answer that the server sent before it closed the connection is lost with the reset that follows our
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
                "no response from " + address + " within " + ONE_SERVER.toSeconds()
                        + " s: the server may be paused, overloaded or disconnected; check its process and its node",
                Server.Failure.NO_RESPONSE);
    }

    private static Duration until(long end) {
        return Duration.ofNanos(end - System.nanoTime());
    }

    /** Ends the threads; reads that are in progress end within their deadline. */
    @Override
    public void close() {
        pool.shutdownNow();
    }

    /**
     * Keeps {@code since} the same from one read to the next while a server stays in its role. It is computed from an
     * uptime, so each read would move it by some milliseconds, and each change of the status is a write.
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
                    && (ServerResponses.isOf35(now.version())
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
