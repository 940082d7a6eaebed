package dev.ensembled.kubernetes.observe;

import dev.ensembled.reconciler.observed.Topology;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAffinity;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.Toleration;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The nodes of the cluster at one time, and which of them a pod or a volume can use, by the scheduler's rules for labels and taints. Free
 * resources are not known. All ensembles share one list and its answers. Thread-safe.
 */
final class ClusterNodes {
    /** The taints with which kubectl, the cluster autoscaler and Karpenter begin a drain. */
    private static final Set<String> DRAIN_TAINTS = Set.of(
            "node.kubernetes.io/unschedulable",
            "ToBeDeletedByClusterAutoscaler",
            "karpenter.sh/disrupted",
            "karpenter.sh/disruption");

    /** A node that stays cordoned for longer is parked, and must not hold a rebalancing for ever. */
    private static final Duration LONGEST_DRAIN = Duration.ofHours(1);

    /** Keys that name one machine, such as kubernetes.io/hostname, topology.topolvm.io/node and openebs.io/nodename. */
    private static final Pattern KEY_OF_A_NODE = Pattern.compile("(.*/)?(hostname|node|nodename|nodeid)");

    private final Instant listed;
    private final Map<String, Entry> nodes;

    /** Nodes of earlier lists, each drained at the time when it was first missed. */
    private final List<Entry> removed;

    private final Map<List<Object>, List<Topology.Node>> suitable = new ConcurrentHashMap<>();
    private final Map<List<NodeSelector>, Set<String>> reachable = new ConcurrentHashMap<>();

    /**
     * What is kept of a node.
     *
     * @param taints those that reserve it for other pods, and do not merely tell its present state
     * @param drainBegan empty unless it is cordoned or has the taint of a drain
     */
    record Entry(Topology.Node node, Map<String, String> labels, List<Taint> taints, Optional<Instant> drainBegan) {}

    /** Creates the list; it has no nodes if they cannot be read. */
    ClusterNodes(Instant listed, List<Entry> entries) {
        this(listed, entries, List.of());
    }

    private ClusterNodes(Instant listed, List<Entry> entries, List<Entry> removed) {
        this.removed = removed;
        this.listed = listed;
        this.nodes = new TreeMap<>();
        entries.forEach(entry -> nodes.put(entry.node().name(), entry));
    }

    /** Returns the list that follows this one. A surge upgrade deletes each node that it has drained, perhaps between two lists. */
    ClusterNodes followedBy(List<Entry> entries, Instant now) {
        Set<String> present = entries.stream().map(entry -> entry.node().name()).collect(Collectors.toSet());
        Stream<Entry> missed = nodes.values().stream()
                .filter(entry -> !present.contains(entry.node().name()))
                .map(entry -> new Entry(
                        new Topology.Node(entry.node().name(), entry.node().zone(), false, Optional.of(now)),
                        entry.labels(),
                        entry.taints(),
                        Optional.empty()));
        Stream<Entry> earlier = removed.stream()
                .filter(entry ->
                        now.isBefore(entry.node().drained().orElseThrow().plus(LONGEST_DRAIN)));
        return new ClusterNodes(now, entries, Stream.concat(earlier, missed).toList());
    }

    /** Returns the entry of a node in the list that follows this one. */
    Entry next(Node node, Instant now) {
        String name = node.getMetadata().getName();
        List<Taint> taints = node.getSpec().getTaints().stream()
                .filter(taint -> !"PreferNoSchedule".equals(taint.getEffect()))
                .toList();
        List<Taint> ofDrain = taints.stream()
                .filter(taint -> DRAIN_TAINTS.contains(taint.getKey()))
                .toList();
        boolean cordoned = Boolean.TRUE.equals(node.getSpec().getUnschedulable());
        Optional<Instant> drainBegan =
                cordoned || !ofDrain.isEmpty() ? Optional.of(drainBegan(name, ofDrain, now)) : Optional.empty();
        boolean draining = drainBegan
                .filter(began -> now.isBefore(began.plus(LONGEST_DRAIN)))
                .isPresent();
        boolean ready = Objects.requireNonNullElseGet(node.getStatus(), NodeStatus::new).getConditions().stream()
                .anyMatch(condition -> condition.getType().equals("Ready")
                        && condition.getStatus().equals("True"));
        Map<String, String> labels = Map.copyOf(node.getMetadata().getLabels());
        return new Entry(
                new Topology.Node(
                        name,
                        Optional.ofNullable(labels.get(Topology.ZONE)),
                        ready && !cordoned && taints.stream().noneMatch(ClusterNodes::isTemporary),
                        draining ? Optional.of(now) : find(name).flatMap(Topology.Node::drained)),
                labels,
                taints.stream().filter(taint -> !isTemporary(taint)).toList(),
                drainBegan);
    }

    /** Karpenter's taint has no time, so such a drain begins with the first list that shows it. */
    private Instant drainBegan(String node, List<Taint> taints, Instant now) {
        Instant firstSeen =
                Optional.ofNullable(nodes.get(node)).flatMap(Entry::drainBegan).orElse(now);
        return taints.stream()
                .map(taint -> taint.getTimeAdded() == null ? firstSeen : Instant.parse(taint.getTimeAdded()))
                .max(Instant::compareTo)
                .orElse(firstSeen);
    }

    private static boolean isTemporary(Taint taint) {
        return DRAIN_TAINTS.contains(taint.getKey())
                || taint.getKey().startsWith("node.kubernetes.io/")
                || taint.getKey().startsWith("node.cloudprovider.kubernetes.io/");
    }

    /** Returns the same nodes, in place of a list that failed at this time. */
    ClusterNodes keptAt(Instant now) {
        return new ClusterNodes(now, List.copyOf(nodes.values()), removed);
    }

    Instant listed() {
        return listed;
    }

    int size() {
        return nodes.size();
    }

    Optional<Topology.Node> find(String name) {
        return Optional.ofNullable(nodes.get(name)).map(Entry::node);
    }

    /** Returns the nodes that a pod selects and tolerates, whether they take pods at the moment or not. */
    List<Topology.Node> suitableFor(PodSpec pod) {
        return suitable.computeIfAbsent(
                List.of(pod.getNodeSelector(), affinityOf(pod), pod.getTolerations()),
                key -> usableBy(pod, nodes.values()));
    }

    /** Returns the nodes that were suitable for a pod, and were deleted within the last hour. */
    List<Topology.Node> removedFor(PodSpec pod) {
        return usableBy(pod, removed);
    }

    private static Optional<NodeSelector> affinityOf(PodSpec pod) {
        return Optional.ofNullable(pod.getAffinity())
                .map(Affinity::getNodeAffinity)
                .map(NodeAffinity::getRequiredDuringSchedulingIgnoredDuringExecution);
    }

    private static List<Topology.Node> usableBy(PodSpec pod, Collection<Entry> entries) {
        Optional<NodeSelector> affinity = affinityOf(pod);
        return List.copyOf(entries.stream()
                .filter(node -> node.labels()
                        .entrySet()
                        .containsAll(pod.getNodeSelector().entrySet()))
                .filter(node -> affinity.isEmpty() || selects(affinity.get(), node))
                .filter(node -> node.taints().stream().allMatch(taint -> pod.getTolerations().stream()
                        .anyMatch(toleration -> tolerates(toleration, taint))))
                .map(Entry::node)
                .toList());
    }

    /** Returns the names of the nodes that can use volumes with all of these node affinities. */
    Set<String> reachableWith(List<NodeSelector> affinities) {
        return reachable.computeIfAbsent(affinities, key -> nodes.values().stream()
                .filter(node -> affinities.stream().allMatch(affinity -> selects(affinity, node)))
                .map(node -> node.node().name())
                .collect(Collectors.toUnmodifiableSet()));
    }

    /**
     * Returns the one node to which this affinity binds a volume, if it does not exist. A zone without nodes is not such a case: its
     * volumes are intact, and an autoscaler may add a node. Nor is a node whose storage driver has not labeled it yet.
     */
    Optional<String> missingNodeOf(NodeSelector affinity) {
        return nodeOf(affinity)
                .filter(name -> !nodes.isEmpty() && !nodes.containsKey(name))
                .filter(name ->
                        nodes.values().stream().noneMatch(node -> node.labels().containsValue(name)));
    }

    /** Returns the one node to which this affinity binds a volume; empty if the volume can move. */
    static Optional<String> nodeOf(NodeSelector affinity) {
        if (affinity.getNodeSelectorTerms().size() != 1) {
            return Optional.empty();
        }
        NodeSelectorTerm term = affinity.getNodeSelectorTerms().get(0);
        List<NodeSelectorRequirement> naming = new ArrayList<>(term.getMatchFields());
        term.getMatchExpressions().stream()
                .filter(required -> KEY_OF_A_NODE.matcher(required.getKey()).matches())
                .forEach(naming::add);
        return naming.stream()
                .filter(required -> required.getOperator().equals("In")
                        && required.getValues().size() == 1)
                .map(required -> required.getValues().get(0))
                .findFirst();
    }

    private static boolean selects(NodeSelector selector, Entry node) {
        Predicate<NodeSelectorTerm> matches = term -> term.getMatchExpressions().stream()
                        .allMatch(required -> holds(required, node.labels().get(required.getKey())))
                && term.getMatchFields().stream()
                        .allMatch(required -> holds(required, node.node().name()));
        return selector.getNodeSelectorTerms().stream()
                .filter(term -> !term.getMatchExpressions().isEmpty()
                        || !term.getMatchFields().isEmpty())
                .anyMatch(matches);
    }

    private static boolean holds(NodeSelectorRequirement required, String value) {
        return switch (required.getOperator()) {
            case "In" -> value != null && required.getValues().contains(value);
            case "NotIn" -> value == null || !required.getValues().contains(value);
            case "Exists" -> value != null;
            case "DoesNotExist" -> value == null;
            case "Gt" -> compare(value, required.getValues()) > 0;
            case "Lt" -> compare(value, required.getValues()) < 0;
            default -> false;
        };
    }

    /** What is no number is neither greater nor less. */
    private static int compare(String value, List<String> limit) {
        try {
            return limit.isEmpty() ? 0 : Long.compare(Long.parseLong(value), Long.parseLong(limit.get(0)));
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    private static boolean tolerates(Toleration toleration, Taint taint) {
        return (text(toleration.getEffect()).isEmpty() || toleration.getEffect().equals(taint.getEffect()))
                && (text(toleration.getKey()).isEmpty() || toleration.getKey().equals(taint.getKey()))
                && ("Exists".equals(toleration.getOperator())
                        || text(toleration.getValue()).equals(text(taint.getValue())));
    }

    private static String text(String text) {
        return Objects.requireNonNullElse(text, "");
    }
}
