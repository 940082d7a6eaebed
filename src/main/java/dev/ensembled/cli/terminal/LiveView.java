package dev.ensembled.cli.terminal;

import dev.ensembled.driver.Driver;
import dev.ensembled.driver.ReconcileResult;
import dev.ensembled.git.ClonedDirectories;
import dev.ensembled.git.SampleRepository;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import dev.ensembled.reconciler.spec.model.SafeText;
import dev.ensembled.settings.Settings;
import dev.ensembled.source.Sources;
import io.quarkus.runtime.Quarkus;
import jakarta.inject.Singleton;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * The console output of {@code ensembled local}. On a terminal it is redrawn in place; otherwise each change is printed
 * as one plain line.
 */
@Singleton
public class LiveView implements Driver.Listener, AutoCloseable {
    private static final int MISCONFIGURED = 2;
    private static final long REDRAW_MILLIS = 300;
    private static final String UP_AND_CLEAR = "\u001b[%dA\u001b[J";
    /** Turns off line wrapping, because the next frame would not erase the wrapped lines. */
    private static final String WITHOUT_WRAPPING = "\u001b[?7l%s\u001b[?7h";

    private final Settings settings;
    private final Driver driver;
    private final Sources sources;
    private final PrintStream out = System.out;
    private final Map<EnsembleId, List<String>> printed = new ConcurrentHashMap<>();
    private final FirstStart start = new FirstStart();
    private volatile Function<EnsembleId, Optional<String>> withTls = id -> Optional.empty();
    private volatile boolean closed;

    LiveView(Settings settings, Driver driver, Sources sources) {
        this.settings = settings;
        this.driver = driver;
        this.sources = sources;
    }

    /**
     * Prints the banner, and starts the view.
     *
     * @param web the URL of the web UI
     * @param health the URL of the health endpoints
     * @param tls returns an ensemble's TLS connect string, if it has one
     */
    public void start(String web, String health, Function<EnsembleId, Optional<String>> tls) {
        withTls = tls;
        introduction(web, health).lines().forEach(out::println);
        Runtime.getRuntime().addShutdownHook(new Thread(this::onShutdown, "live-view-end"));
        if (!settings.terminal()) {
            driver.listen(this);
        }
        Thread thread = new Thread(settings.terminal() ? this::redraw : this::followGit, "live-view");
        thread.setDaemon(true);
        thread.start();
    }

    private Introduction introduction(String web, String health) {
        Path dir = settings.local().dir();
        String url = settings.git().uri().orElse("none; set ENSEMBLED_GIT_URI");
        Optional<Path> localPath = ClonedDirectories.directory(url);
        return new Introduction(
                localPath.map(Path::toString).orElse(SafeText.of(url)),
                localPath.filter(SampleRepository::isUntouched).isPresent(),
                web,
                health,
                dir);
    }

    /** Closes the view first, because Ctrl-C also kills the servers, and they must not be shown as crashed. */
    private void onShutdown() {
        if (!closed) {
            closed = true;
            // A terminal has echoed ^C on the last line
            out.println((settings.terminal() ? "\n" : "") + "Stopping all processes; the data is kept in "
                    + settings.local().dir());
        }
    }

    /** Prints why the daemon cannot start, and exits, since a user is waiting at the terminal. */
    public void refuse(String problem) {
        System.err.println("ensembled: " + SafeText.of(problem));
        Quarkus.asyncExit(MISCONFIGURED);
    }

    @Override
    public void close() {
        closed = true;
    }

    private void redraw() {
        int lines = 0;
        try {
            while (!closed) {
                SortedMap<EnsembleId, ReconcileResult> latest = driver.latestResults();
                start.retain(latest.keySet());
                List<String> frame = Frame.of(latest, start, withTls, Frame.git(sources.states()));
                out.print((lines == 0 ? "" : UP_AND_CLEAR.formatted(lines))
                        + WITHOUT_WRAPPING.formatted(String.join("\n", frame) + "\n"));
                out.flush();
                lines = frame.size();
                Thread.sleep(REDRAW_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Prints changes of the Git source, since a change may affect no ensemble. */
    private void followGit() {
        List<String> before = List.of();
        try {
            while (!closed) {
                List<String> now = Frame.git(sources.states());
                List<String> known = before;
                now.stream().filter(line -> !known.contains(line)).forEach(out::println);
                before = now;
                Thread.sleep(REDRAW_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void seen(EnsembleId id, ReconcileResult latest) {
        if (closed) {
            return;
        }
        List<String> lines = new ArrayList<>();
        latest.unreportedFailure().ifPresent(failure -> lines.add("reconciliation failed: " + failure));
        latest.result().ifPresent(result -> {
            lines.addAll(Frame.findings(result.status()));
            if (start.isStarting(id, result)) {
                lines.add(Frame.starting(result.status()));
                return;
            }
            lines.add(Frame.headline(result.status()));
            if (!result.observed().connectString().isEmpty()) {
                lines.add("connect string: " + result.observed().connectString());
            }
            withTls.apply(id).ifPresent(addresses -> lines.add("connect string with TLS: " + addresses));
            result.status().members().forEach(member -> lines.add("member " + member.id() + " is " + member.role()));
        });
        List<String> before = Objects.requireNonNullElse(printed.put(id, lines), List.of());
        lines.stream()
                .filter(line -> !before.contains(line))
                .forEach(line -> out.println(SafeText.of(id + ": " + line)));
    }

    @Override
    public void gone(EnsembleId id) {
        printed.remove(id);
        start.retain(printed.keySet());
        out.println(id + ": removed");
    }
}
