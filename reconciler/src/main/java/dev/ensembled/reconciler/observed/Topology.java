package dev.ensembled.reconciler.observed;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Where the servers of an ensemble can run.
 *
 * @param nodes those that the pod template selects and tolerates; empty if nodes cannot be read
 * @param reachable by member, the names of the nodes on which all its volumes can be used; only observed while a rebalancing could help
 * @param local by claim, the one node to which its volume is tied; only observed with {@code reachable}, and before a stop
 * @param lost by claim, the deleted node that had its volume; only observed while its pod cannot be scheduled, or a restore needs it
 * @param removed suitable nodes that were deleted lately, which counts as a drain
 */
public record Topology(
        List<Node> nodes,
        Map<Integer, Set<String>> reachable,
        Map<String, String> local,
        Map<String, LostNode> lost,
        List<Node> removed) {
    public static final String HOST = "kubernetes.io/hostname";
    public static final String ZONE = "topology.kubernetes.io/zone";
    public static final Topology UNKNOWN = new Topology(List.of(), Map.of(), Map.of());

    public Topology {
        nodes = List.copyOf(nodes);
        reachable = Map.copyOf(reachable);
        local = Map.copyOf(local);
        lost = Map.copyOf(lost);
        removed = List.copyOf(removed);
    }

    public Topology(List<Node> nodes, Map<Integer, Set<String>> reachable, Map<String, LostNode> lost) {
        this(nodes, reachable, Map.of(), lost, List.of());
    }

    /**
     * One node.
     *
     * @param schedulable whether it is ready, and is not cordoned
     * @param drained when it was last seen being drained; empty if it was not
     */
    public record Node(String name, Optional<String> zone, boolean schedulable, Optional<Instant> drained) {}

    /**
     * A node that no longer exists.
     *
     * @param since when this daemon first missed it, which is never before its deletion
     */
    public record LostNode(String name, Instant since) {}

    public boolean isKnown() {
        return !nodes.isEmpty();
    }
}
