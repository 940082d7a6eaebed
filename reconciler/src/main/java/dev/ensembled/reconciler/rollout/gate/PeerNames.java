package dev.ensembled.reconciler.rollout.gate;

import dev.ensembled.reconciler.observed.Instance;
import dev.ensembled.reconciler.observed.Instance.Phase;
import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.rollout.decision.Gate;
import dev.ensembled.reconciler.rollout.gate.GateCheck.Closed;
import dev.ensembled.reconciler.rollout.situation.Situation;
import java.util.List;
import java.util.Optional;

/**
 * Servers find each other by DNS names, and ensembled reads them by address. While DNS is down, connected servers keep serving and look
 * healthy, but one that restarts cannot return.
 */
public final class PeerNames {
    private PeerNames() {}

    /** No healthy server is evicted while a name does not resolve. */
    static Optional<Closed> resolve(Situation situation) {
        return failure(situation)
                .flatMap(failure -> Closed.because(failure + ", so a restarted server could not find its peers"));
    }

    /**
     * Reports DNS as the reason why a member is not back, if its server runs, its log reveals no other cause, and a
     * name does not resolve.
     */
    public static Closed explain(Situation situation, Member member, Closed otherwise) {
        boolean looksForPeers = !member.serves()
                && !member.isUnknown()
                && member.instance()
                        .filter(instance -> instance.phase() == Phase.RUNNING)
                        .filter(instance -> instance.diagnosis().isEmpty() && !instance.ranOutOfMemory())
                        .isPresent();
        return failure(situation)
                .filter(failure -> looksForPeers)
                .map(failure -> "member " + member.id() + " runs, and cannot find its peers: " + failure)
                .flatMap(reason -> otherwise.stalled()
                        ? Closed.stalledAs(
                                Gate.DNS,
                                reason
                                        + ". Repair the DNS of the cluster, and the member returns by itself; a push does not help")
                        : Optional.of(new Closed(reason, otherwise.until(), false, otherwise.as())))
                .orElse(otherwise);
    }

    private static Optional<String> failure(Situation situation) {
        List<String> names = situation.counted().stream()
                .flatMap(member -> member.instance().flatMap(Instance::unresolvedName).stream())
                .toList();
        return names.stream()
                .findFirst()
                .map(first ->
                        "DNS does not resolve " + first + (names.size() > 1 ? " and the names of other servers" : ""));
    }
}
