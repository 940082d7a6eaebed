package dev.ensembled.kubernetes.client;

import dev.ensembled.common.LogEntry;
import dev.ensembled.common.LogKey;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.WebSocket;
import io.vertx.core.metrics.MetricsOptions;
import io.vertx.core.spi.metrics.HttpClientMetrics;
import io.vertx.core.spi.metrics.VertxMetrics;
import io.vertx.core.spi.resolver.ResolverProvider;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jboss.logging.Logger;

/**
 * Closes a watch whose API server does not answer a ping; the informer then continues it over a new connection. A watch only
 * receives, so an API server that vanished without a reset looks the same as a cluster in which nothing changes.
 *
 * <p>The Kubernetes client sends no pings through Vert.x, and does not hand out its WebSockets. The interface for metrics is the one
 * place where Vert.x does.
 */
final class WatchPings implements HttpClientMetrics<Void, Long, Void, Void> {
    private static final Logger LOG = Logger.getLogger(WatchPings.class);

    /** Between two pings, and so the time for an answer. */
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    /** For all clients of this process. Apart from the pings, it is what the Kubernetes client would create. */
    static final Vertx VERTX = vertx();

    private WatchPings() {}

    private static Vertx vertx() {
        System.setProperty(ResolverProvider.DISABLE_DNS_RESOLVER_PROP_NAME, "true");
        return Vertx.builder()
                .with(new VertxOptions()
                        .setUseDaemonThread(true)
                        .setFileSystemOptions(new FileSystemOptions()
                                .setFileCachingEnabled(false)
                                .setClassPathResolvingEnabled(false))
                        .setMetricsOptions(new MetricsOptions().setEnabled(true)))
                .withMetrics(options -> new VertxMetrics() {
                    @Override
                    public HttpClientMetrics<?, ?, ?, ?> createHttpClientMetrics(HttpClientOptions client) {
                        return new WatchPings();
                    }
                })
                .build();
    }

    /** Returns the timer of the pings. */
    @Override
    public Long connected(WebSocket socket) {
        AtomicBoolean unanswered = new AtomicBoolean();
        socket.pongHandler(pong -> {
            unanswered.set(false);
            // The client asks for one frame at a time, and for the next one only after a message.
            socket.resume();
        });
        return VERTX.setPeriodic(INTERVAL.toMillis(), timer -> {
            if (socket.isClosed() || !isWatch(socket)) {
                VERTX.cancelTimer(timer);
            } else if (unanswered.getAndSet(true)) {
                LogEntry.of("the API server does not answer on a watch, reconnecting")
                        .with(LogKey.PLACE, socket.remoteAddress())
                        .info(LOG);
                socket.close();
            } else {
                socket.writePing(Buffer.buffer());
            }
        });
    }

    /** A command in a pod has a subprotocol. Its answer to a ping would wait behind all the data that is in transit. */
    private static boolean isWatch(WebSocket socket) {
        return socket.subProtocol() == null || socket.subProtocol().isEmpty();
    }

    @Override
    public void disconnected(Long timer) {
        if (timer != null) {
            VERTX.cancelTimer(timer);
        }
    }
}
