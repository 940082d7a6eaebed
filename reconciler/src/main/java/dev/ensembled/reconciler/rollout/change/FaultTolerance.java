package dev.ensembled.reconciler.rollout.change;

import static java.util.stream.Collectors.joining;

import dev.ensembled.reconciler.observed.Instance;
import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.observed.Topology;
import dev.ensembled.reconciler.observed.Topology.Node;
import dev.ensembled.reconciler.rollout.decision.Decision;
import dev.ensembled.reconciler.rollout.situation.Quorum;
import dev.ensembled.reconciler.rollout.situation.Situation;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Whether the quorum would survive the loss of any one node or zone, given the current placement of the voters. Their
 * health is ignored.
 *
 * @param nodes the node of each scheduled voter
 * @param zones the zone of each voter; empty unless the spec spreads over zones and every voter's zone is known
 */
public record FaultTolerance(Quorum quorum, Map<Integer, String> nodes, Map<Integer, String> zones, Topology topology) {
    public static final String CONDITION = "FaultTolerant";

    /** Nodes fail far more often than zones, so one voter on a crowded node outweighs all voters sharing a zone. */
    private static final int WEIGHT_OF_A_NODE = 100;

    /** The reasons of the condition. */
    public enum Reason {
        Spread,
        SharedNode,
        SharedZone,
        SingleNode,
        TooFewVoters,
        Unscheduled;

        /**
         * Whether the named reason calls for a different placement, rather than following from the size of the cluster
         * or the ensemble.
         */
        public static boolean isRisk(String name) {
            return SharedNode.name().equals(name) || SharedZone.name().equals(name);
        }
    }

    /** The reason and the message of the condition. */
    public record Finding(Reason reason, String message) {}

    /** Returns what to report; empty where servers have no nodes, as in local mode. */
    public static Optional<Finding> finding(Situation situation, Decision decision) {
        FaultTolerance tolerance = of(situation);
        if (tolerance.nodes.isEmpty()) {
            return Optional.empty();
        }
        Finding found = tolerance.finding();
        return Optional.of(Rebalancing.heldBecause(situation)
                .filter(held -> decision.isDone())
                .map(held -> new Finding(found.reason(), found.message() + ". Not rebalanced: " + held))
                .orElse(found));
    }

    static FaultTolerance of(Situation situation) {
        Quorum quorum = Quorum.of(situation.members());
        Topology topology = situation.observed().topology();
        Map<Integer, String> nodes = new TreeMap<>();
        Map<Integer, String> zones = new TreeMap<>();
        for (Member member : situation.observed().members()) {
            if (quorum.voters().contains(member.id())) {
                member.instance().flatMap(Instance::location).ifPresent(node -> nodes.put(member.id(), node));
                member.instance().flatMap(Instance::zone).ifPresent(zone -> zones.put(member.id(), zone));
            }
        }
        boolean byZone = situation.desired().spec().placement().spreadBy().contains(Topology.ZONE)
                && zones.size() == quorum.voters().size();
        return new FaultTolerance(quorum, nodes, byZone ? zones : Map.of(), topology);
    }

    /** Whether the spec spreads voters over zones, and there is more than one zone. */
    boolean zonesCount() {
        return !zones.isEmpty() && areSeveral(zones, topology.nodes().stream().flatMap(node -> node.zone().stream()));
    }

    private static boolean areSeveral(Map<Integer, String> used, Stream<String> available) {
        return Stream.concat(used.values().stream(), available)
                        .distinct()
                        .limit(2)
                        .count()
                > 1;
    }

    Finding finding() {
        if (!isScheduled()) {
            return new Finding(Reason.Unscheduled, "not every voter is scheduled on a node");
        } else if (quorum.margin(quorum.voters()) < 1) {
            return new Finding(Reason.TooFewVoters, "the loss of one voter can cost the quorum, wherever it runs");
        } else if (!areSeveral(nodes, topology.nodes().stream().map(Node::name))) {
            return new Finding(
                    Reason.SingleNode,
                    describe("node", nodes)
                            + (topology.isKnown()
                                    ? ". There is no other node for them"
                                    : ". The daemon cannot read whether there are other nodes"));
        } else if (!critical(nodes).isEmpty()) {
            return new Finding(Reason.SharedNode, describe("node", nodes));
        } else if (zonesCount() && !critical(zones).isEmpty()) {
            return new Finding(Reason.SharedZone, describe("zone", zones));
        }
        return new Finding(
                Reason.Spread, "the quorum survives the loss of any one node" + (zonesCount() ? " or zone" : ""));
    }

    boolean isScheduled() {
        return nodes.size() == quorum.voters().size();
    }

    private String describe(String kind, Map<Integer, String> places) {
        return critical(places).entrySet().stream()
                .map(place -> "the loss of " + kind + " " + place.getKey() + " (members "
                        + place.getValue().stream().map(String::valueOf).collect(joining(", "))
                        + ") would cost the quorum")
                .collect(joining("; "));
    }

    /** Returns the nodes or zones whose loss would break the quorum, with their voters. */
    private Map<String, Set<Integer>> critical(Map<Integer, String> places) {
        Map<String, Set<Integer>> voters = new TreeMap<>();
        places.forEach((id, place) ->
                voters.computeIfAbsent(place, first -> new TreeSet<>()).add(id));
        voters.values().removeIf(lost -> {
            Set<Integer> others = new HashSet<>(quorum.voters());
            others.removeAll(lost);
            return quorum.isFormedBy(others);
        });
        return voters;
    }

    /**
     * Scores how many voters are on nodes and in zones that the quorum depends on. A cluster's only zone counts too, so
     * that the score changes when a voter moves, and not when other nodes come and go.
     */
    int crowding() {
        return WEIGHT_OF_A_NODE * crowding(nodes) + crowding(zones);
    }

    private int crowding(Map<Integer, String> places) {
        return critical(places).values().stream().mapToInt(Set::size).sum();
    }

    /** Returns the placement with this voter on that node. */
    FaultTolerance moving(int voter, Node to) {
        Map<Integer, String> otherNodes = new TreeMap<>(nodes);
        Map<Integer, String> otherZones = new TreeMap<>(zones);
        otherNodes.put(voter, to.name());
        to.zone().ifPresent(zone -> otherZones.replace(voter, zone));
        return new FaultTolerance(quorum, otherNodes, otherZones, topology);
    }
}
