package dev.ensembled.daemon;

import dev.ensembled.common.LogEntry;
import dev.ensembled.common.LogKey;
import io.quarkus.runtime.Quarkus;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jboss.logging.Logger;

/** Handles SIGHUP as a hint that there may be a new commit, unless it says that the terminal of the daemon was closed. */
final class FetchSignal {
    private static final Logger LOG = Logger.getLogger(FetchSignal.class);

    /** As shells report a process that SIGHUP has ended. */
    private static final int HUNG_UP = 129;

    /** Some terminals send the signal first, and close when the shell has ended. */
    private static final Duration CLOSING = Duration.ofSeconds(5);

    private static final Duration POLL = Duration.ofMillis(100);

    private FetchSignal() {}

    /**
     * Listens from now on. The JDK handles signals in a class that is supported but not part of its documented API, and any
     * reference to it causes a compiler warning that cannot be suppressed; hence the reflection.
     */
    static void listen(Runnable fetch) {
        AtomicBoolean inTerminal = watchTerminal();
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            Object relay = Proxy.newProxyInstance(
                    FetchSignal.class.getClassLoader(), new Class<?>[] {handler}, (proxy, method, arguments) -> {
                        fetch.run();
                        if (inTerminal.get()) {
                            endIfTerminalCloses();
                        }
                        return null;
                    });
            Object hangUp = signal.getConstructor(String.class).newInstance("HUP");
            signal.getMethod("handle", signal, handler).invoke(null, hangUp, relay);
        } catch (ReflectiveOperationException e) {
            LogEntry.of("SIGHUP handler not registered; use POST /api/fetch to request a fetch")
                    .with(LogKey.REASON, e)
                    .warn(LOG);
        }
    }

    /** Returns whether there is a terminal, or was one a moment ago. A daemon that was disowned outlives its terminal, and SIGHUP is a hint again. */
    private static AtomicBoolean watchTerminal() {
        AtomicBoolean recent = new AtomicBoolean(hasTerminal());
        Thread watch = new Thread(
                () -> {
                    try {
                        while (hasTerminal()) {
                            Thread.sleep(CLOSING.toMillis());
                        }
                        Thread.sleep(CLOSING.toMillis());
                        recent.set(false);
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                },
                "terminal-watch");
        watch.setDaemon(true);
        watch.start();
        return recent;
    }

    /** Each signal is handled in a thread of its own, so this delays no other one. */
    private static void endIfTerminalCloses() throws InterruptedException {
        long end = System.nanoTime() + CLOSING.toNanos();
        while (hasTerminal()) {
            if (System.nanoTime() - end > 0) {
                return;
            }
            Thread.sleep(POLL.toMillis());
        }
        LogEntry.of("the terminal was closed, this process ends").info(LOG);
        Quarkus.asyncExit(HUNG_UP);
    }

    /** Whether this process has a controlling terminal, wherever its input and output are redirected. */
    private static boolean hasTerminal() {
        try {
            Files.newInputStream(Path.of("/dev/tty")).close();
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
