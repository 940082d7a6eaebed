package dev.ensembled.daemon;

import dev.ensembled.driver.Driver;
import dev.ensembled.driver.ReconcileResult;
import dev.ensembled.local.Endpoints;
import dev.ensembled.reconciler.desired.ServerTls;
import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Maintains the endpoints file, where scripts find the addresses of the servers in local mode. */
@Singleton
public class EndpointsReport implements Driver.Listener {
    private final PlatformRuntime runtime;
    private final Driver driver;
    private final int port;

    EndpointsReport(PlatformRuntime runtime, Driver driver, @ConfigProperty(name = "quarkus.http.port") int port) {
        this.runtime = runtime;
        this.driver = driver;
        this.port = port;
    }

    /** Returns the URL of the web UI. */
    String webUrl() {
        return "http://127.0.0.1:" + port + "/";
    }

    /** Returns the URL of the health endpoints. */
    String healthUrl() {
        return webUrl() + "q/health";
    }

    /** Returns the connect string for TLS clients; empty if the servers have no TLS port. */
    Optional<String> tlsConnectString(EnsembleId id) {
        return runtime.services(id).values().stream()
                .flatMap(services -> Stream.ofNullable(services.get(ServerTls.PORT_NAME)))
                .reduce((first, second) -> first + "," + second);
    }

    @Override
    public void onCycleFinished(EnsembleId id, ReconcileResult latestResult) {
        write();
    }

    @Override
    public void onRemoved(EnsembleId id) {
        write();
    }

    synchronized void write() {
        List<Endpoints.Ensemble> ensembles = driver.latestResults().entrySet().stream()
                .flatMap(entry -> toEnsemble(entry.getKey(), entry.getValue()).stream())
                .toList();
        runtime.publish(new Endpoints.Content(webUrl(), healthUrl(), ensembles));
    }

    private Optional<Endpoints.Ensemble> toEnsemble(EnsembleId id, ReconcileResult latestResult) {
        Map<Integer, Long> pids = runtime.pids(id);
        Map<Integer, SortedMap<String, String>> services = runtime.services(id);
        return latestResult
                .result()
                .map(result -> new Endpoints.Ensemble(
                        id.namespace(),
                        id.name(),
                        result.observed().connectString(),
                        tlsConnectString(id).orElse(null),
                        result.observed().members().stream()
                                .map(member -> toEndpoint(member, pids.get(member.id()), services.get(member.id())))
                                .toList()));
    }

    private static Endpoints.Endpoint toEndpoint(Member member, Long pid, SortedMap<String, String> services) {
        return new Endpoints.Endpoint(
                member.id(),
                member.server().statusRole(),
                member.clientAddress().map(Member.HostPort::toString).orElse(null),
                pid,
                services);
    }
}
