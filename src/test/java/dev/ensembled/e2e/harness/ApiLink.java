package dev.ensembled.e2e.harness;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The connections of one daemon to the API server. They can be cut: no byte passes in either direction, as if each packet were
 * dropped, and what was sent arrives after the repair, as TCP delivers it. They can be slow, and their API server can
 * vanish. Records the daemon's evictions.
 */
public final class ApiLink implements AutoCloseable {
    private static final Pattern EVICTION = Pattern.compile("^POST (?:\\S*)/pods/([^/ ]+)/eviction HTTP");
    private static final Pattern STATUS = Pattern.compile("^HTTP/1\\.[01] ([0-9]{3})");

    private final ServerSocket listening;
    private final int target;
    private final List<Eviction> evictions = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger connections = new AtomicInteger();
    private volatile int vanishedUpTo;
    private volatile Duration delay = Duration.ZERO;
    private boolean cut;

    /** A call to the Eviction API that the API server answered, dry runs excluded. */
    public record Eviction(String pod, int status) {}

    public ApiLink(ApiProxy proxy) {
        target = proxy.port();
        try {
            listening = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        threads.execute(this::accept);
    }

    int port() {
        return listening.getLocalPort();
    }

    /** The configuration of a client that uses this link. */
    public Config config() {
        return new ConfigBuilder(Config.empty())
                .withMasterUrl("http://127.0.0.1:" + port())
                .build();
    }

    /** How many connections were opened so far. */
    public int connections() {
        return connections.get();
    }

    /** From now on, each answer begins this much later. */
    public void delayAnswers(Duration by) {
        delay = by;
    }

    /**
     * Drops for good whatever the open connections carry, and never closes them, as if their API server had lost its power. New
     * connections reach another one.
     */
    public void vanish() {
        vanishedUpTo = connections.get();
    }

    public synchronized void cut() {
        cut = true;
    }

    public synchronized void repair() {
        cut = false;
        notifyAll();
    }

    private synchronized void awaitRepair(int connection) throws InterruptedException {
        while (cut || connection <= vanishedUpTo) {
            wait();
        }
    }

    /** In the order of their answers. */
    public List<Eviction> evictions() {
        return List.copyOf(evictions);
    }

    private void accept() {
        while (!listening.isClosed()) {
            try {
                Socket daemon = listening.accept();
                Socket server = new Socket(InetAddress.getLoopbackAddress(), target);
                int number = connections.incrementAndGet();
                AtomicReference<String> evicting = new AtomicReference<>();
                threads.execute(() -> copy(number, daemon, server, sent -> find(EVICTION, sent, evicting::set)));
                threads.execute(() -> copy(
                        number,
                        server,
                        daemon,
                        answer -> find(STATUS, answer, status -> {
                            String pod = evicting.getAndSet(null);
                            if (pod != null) {
                                evictions.add(new Eviction(pod, Integer.parseInt(status)));
                            }
                        })));
            } catch (IOException e) {
                // The daemon tries again, or the link is closed
            }
        }
    }

    private interface Reader {
        void read(String text);
    }

    /** A request line, and a status line, are at the begin of what one side sends at once. */
    private static void find(Pattern line, String text, Reader found) {
        Matcher matcher = line.matcher(text);
        if (matcher.find()) {
            found.read(matcher.group(1));
        }
    }

    private void copy(int connection, Socket from, Socket to, Reader reader) {
        byte[] buffer = new byte[64 * 1024];
        try (from;
                to;
                InputStream in = from.getInputStream();
                OutputStream out = to.getOutputStream()) {
            for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
                String begin = new String(buffer, 0, Math.min(n, 1024), ISO_8859_1);
                if (STATUS.matcher(begin).find()) {
                    Thread.sleep(delay.toMillis());
                }
                awaitRepair(connection);
                reader.read(begin);
                out.write(buffer, 0, n);
            }
            awaitRepair(connection);
        } catch (IOException e) {
            // One side has ended the connection, which ends the other side too
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        try {
            listening.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        threads.shutdownNow();
    }
}
