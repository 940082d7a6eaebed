package dev.ensembled.kubernetes.act;

import dev.ensembled.kubernetes.client.Administration;
import dev.ensembled.kubernetes.client.EnsembleObjects;
import dev.ensembled.kubernetes.observe.ClientPorts;
import dev.ensembled.reconciler.cycle.Outcome;
import dev.ensembled.reconciler.desired.ObjectNames;
import dev.ensembled.reconciler.rollout.decision.Gate;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The clients that would be disconnected if the plaintext port were closed. */
public record PlaintextClients(Administration administration) {
    private static final int MAX_LISTED = 5;

    /** Checks that no client has a session on any server's plaintext port. */
    public Outcome checkDisconnected(ObjectNames names, EnsembleObjects liveObjects) {
        Map<String, Long> sessions =
                ClientPorts.of(names, liveObjects, Optional::empty).plaintextAddresses().values().stream()
                        .flatMap(port -> administration.listClients(port).stream())
                        .collect(Collectors.groupingBy(Function.identity(), TreeMap::new, Collectors.counting()));
        return sessions.isEmpty()
                ? new Outcome.Applied()
                : new Outcome.Blocked(Gate.PLAIN_CLIENTS, describe(names.ports().client(), sessions));
    }

    private static String describe(int port, Map<String, Long> sessions) {
        String listedClients = sessions.entrySet().stream()
                .limit(MAX_LISTED)
                .map(client -> client.getKey() + " (sessions: " + client.getValue() + ")")
                .collect(Collectors.joining(", "));
        int omittedCount = sessions.size() - MAX_LISTED;
        return "clients are connected to port " + port + " without TLS: " + listedClients
                + (omittedCount > 0 ? " and " + omittedCount + " more" : "")
                + ". Move them to the TLS port, or set spec.tls.client.required to false";
    }
}
