package dev.ensembled.reconciler.desired;

import dev.ensembled.reconciler.observed.Membership;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import dev.ensembled.reconciler.spec.model.EnsembleSpec;
import dev.ensembled.reconciler.spec.model.Requests;
import dev.ensembled.reconciler.spec.model.StoredEnsemble;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What should exist for one ensemble, independent of the platform that creates files or objects for it.
 *
 * @param generation the generation of the accepted spec, which the status echoes
 * @param members the member slots by id; the first {@code spec.voters()} are voters, the rest are observers
 * @param requests what users have requested in addition to the spec
 * @param labels the labels of the ZooKeeperEnsemble
 */
public record Desired(
        EnsembleId id,
        EnsembleSpec spec,
        long generation,
        List<MemberSlot> members,
        Requests requests,
        Map<String, String> labels) {
    private static final String GROUP = "group.";
    private static final String WEIGHT = "weight.";

    public Desired {
        members = List.copyOf(members);
        labels = Map.copyOf(labels);
    }

    /** One member slot of the ensemble. */
    public record MemberSlot(int id, boolean voter) {}

    /** Returns the desired state for a spec, without requests. */
    public static Desired of(EnsembleId id, EnsembleSpec spec, long generation) {
        return of(id, spec, generation, Requests.NONE);
    }

    /** Returns the desired state of a stored ensemble. */
    public static Desired of(StoredEnsemble stored) {
        return of(stored.id(), stored.spec(), stored.generation(), stored.requests())
                .with(stored.labels());
    }

    /** Returns a copy with the given resource labels. */
    public Desired with(Map<String, String> others) {
        return new Desired(id, spec, generation, members, requests, others);
    }

    /** Returns the desired state for a spec and its requests. */
    public static Desired of(EnsembleId id, EnsembleSpec spec, long generation, Requests requests) {
        int first = firstId(spec);
        List<MemberSlot> members = IntStream.range(0, spec.servers())
                .mapToObj(place -> new MemberSlot(first + place, place < spec.voters()))
                .toList();
        return new Desired(id, spec, generation, members, requests, Map.of());
    }

    /** Returns a copy with the given member slots instead of the spec's. */
    public Desired with(List<MemberSlot> others) {
        return new Desired(id, spec, generation, others, requests, labels);
    }

    /** Whether the spec asks for this member slot. */
    public boolean wants(int member) {
        return member >= firstId() && member < firstId() + members.size();
    }

    /** The id of the first member: 1, unless an adopted ensemble was numbered differently. */
    public int firstId() {
        return firstId(spec);
    }

    private static int firstId(EnsembleSpec spec) {
        return spec.adopt() == null ? 1 : spec.adopt().firstId();
    }

    /** Returns the replica count at which the given member is the last one. */
    public int replicasUpTo(int member) {
        return member - firstId() + 1;
    }

    /** Returns the membership that the spec asks for. It has no version, because it is not committed. */
    public Membership membership() {
        return new Membership(0, ids(true), ids(false), groups(), weights());
    }

    /** Whether a key of {@code spec.config} belongs to the membership and not to a server's own configuration. */
    public static boolean ofMembership(String key) {
        return key.startsWith(GROUP) || key.startsWith(WEIGHT);
    }

    private Set<Integer> ids(boolean voting) {
        return members.stream()
                .filter(place -> place.voter() == voting)
                .map(MemberSlot::id)
                .collect(Collectors.toUnmodifiableSet());
    }

    private Map<Integer, Integer> groups() {
        Map<Integer, Integer> groups = new TreeMap<>();
        spec.config().forEach((key, value) -> {
            if (key.startsWith(GROUP)) {
                int group = Integer.parseInt(key.substring(GROUP.length()));
                Arrays.stream(value.split(":", -1)).forEach(id -> groups.put(Integer.valueOf(id.strip()), group));
            }
        });
        return groups;
    }

    private Map<Integer, Integer> weights() {
        Map<Integer, Integer> weights = new TreeMap<>();
        spec.config().forEach((key, value) -> {
            if (key.startsWith(WEIGHT)) {
                weights.put(Integer.valueOf(key.substring(WEIGHT.length())), Integer.valueOf(value.strip()));
            }
        });
        return weights;
    }
}
