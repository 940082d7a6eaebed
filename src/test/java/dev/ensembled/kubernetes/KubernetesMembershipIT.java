package dev.ensembled.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ensembled.reconciler.cycle.Outcome;
import dev.ensembled.reconciler.cycle.Platform.ReadMode;
import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.observed.Instance;
import dev.ensembled.reconciler.observed.Instance.Disk;
import dev.ensembled.reconciler.observed.Instance.StartPermit;
import dev.ensembled.reconciler.observed.Membership;
import dev.ensembled.reconciler.observed.Observed;
import dev.ensembled.reconciler.observed.Observed.Replicas;
import dev.ensembled.reconciler.observed.Volume;
import dev.ensembled.reconciler.rollout.decision.EnsembleStep;
import dev.ensembled.reconciler.rollout.decision.MemberStep;
import dev.ensembled.reconciler.rollout.decision.MembershipChange;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests adding and removing members, and granting start permits to their pods. */
class KubernetesMembershipIT extends FormedEnsembleFixture {
    @Test
    void volumeIsRetainedAfterAMemberJoinsAndLeaves() {
        List<String> before = uids();
        Desired larger = desired("kafka", SPEC.replace("voters: 3", "voters: 3, observers: 1"));
        platform.act(larger, TestNamespace.applyStep(larger, platform.observe(larger, FORMED, ReadMode.FRESH)));
        Membership threeMembers = committedMembership();
        permit(larger, 4, StartPermit.JOIN, threeMembers);
        TestNamespace.await(
                "the learner to start serving", () -> member(larger, 4).isServing());
        assertThat(member(larger, 4).instance().orElseThrow().permit()).contains(StartPermit.JOIN);

        assertThat(reconfigure(MembershipChange.JOIN, 4, threeMembers, threeMembers.with(4, false)))
                .isInstanceOf(Outcome.Applied.class);
        TestNamespace.await(
                "the learner to become an observer",
                () -> member(larger, 4).server().statusRole().equals("observer"));
        Membership fourMembers = committedMembership();
        assertThat(fourMembers.observers()).containsExactly(4);

        assertThat(reconfigure(MembershipChange.REMOVE, 4, fourMembers, fourMembers.without(4)))
                .isInstanceOf(Outcome.Applied.class);
        assertThat(probe().replicas().count())
                .as("only a scale-down step reduces the replica count")
                .isEqualTo(4);
        platform.act(desired, TestNamespace.applyStep(desired, probe()));
        assertThat(probe().replicas().count()).isEqualTo(4);
        assertThat(platform.act(desired, new EnsembleStep.ScaleDown(probe().replicas(), 3, List.of(4))))
                .isInstanceOf(Outcome.Applied.class);

        TestNamespace.await(
                "the member's pod to be deleted", () -> probe().members().size() == 3);
        assertThat(probe().volumes()).extracting(Volume::claim).contains("data-kafka-3");
        assertThat(uids()).isEqualTo(before);

        platform.observe(larger, FORMED, ReadMode.FRESH);
        platform.act(larger, TestNamespace.applyStep(larger, platform.observe(larger, FORMED, ReadMode.FRESH)));
        TestNamespace.await("the removed member to refuse to start", () -> member(larger, 4)
                .instance()
                .filter(instance -> instance.disk() == Disk.BLANK)
                .filter(instance -> instance.message().contains("was removed"))
                .isPresent());
        assertThat(platform.act(desired, new EnsembleStep.ScaleDown(probe().replicas(), 3, List.of(4))))
                .isInstanceOf(Outcome.Applied.class);
        TestNamespace.await(
                "the member's pod to be deleted", () -> probe().members().size() == 3);
    }

    @Test
    void scaleDownAppliesOnlyToTheObservedStatefulSet() {
        Replicas observed = probe().replicas();
        patch("StatefulSet", "kafka", "{\"metadata\":{\"annotations\":{\"changed\":\"since\"}}}");

        assertThat(platform.act(desired, new EnsembleStep.ScaleDown(observed, 2, List.of(3))))
                .isInstanceOf(Outcome.Stale.class);

        assertThat(probe().replicas().count()).isEqualTo(3);
    }

    @Test
    void startPermitIsGivenToTheObservedPodOnly() {
        Instance instance = instance(1);
        Instance wrongUid = copyWith(instance, "00000000-0000-0000-0000-000000000000", instance.version());
        Instance staleVersion = copyWith(instance, instance.uid(), "1");

        for (Instance other : List.of(wrongUid, staleVersion)) {
            assertThat(platform.act(
                            desired, new MemberStep.PermitStart(1, other, StartPermit.JOIN, committedMembership())))
                    .isInstanceOf(Outcome.Stale.class);
        }
        assertThat(instance(1).permit()).isEqualTo(instance.permit());
    }

    @Test
    void permitIsRemovedOnlyFromTheObservedPodAndARejectionIsTolerated() {
        Instance instance = instance(2);
        Runnable dryRun = () -> cluster.client
                .pods()
                .inNamespace(cluster.namespace)
                .withName(instance.name())
                .dryRun()
                .patch(PatchContext.of(PatchType.JSON_MERGE), "{\"metadata\":{\"annotations\":{\"a\":\"b\"}}}");
        platform.removePermit(desired, copyWith(instance, instance.uid(), "1"));
        try (var policy = new RejectingPolicy(cluster, "UPDATE", "pods", dryRun)) {
            platform.removePermit(desired, instance);
            assertThat(instance(2).permit()).as(policy.message()).isPresent();
        }

        TestNamespace.await("the permit to be removed", () -> {
            platform.removePermit(desired, instance(2));
            return !instance(2).carriesPermit();
        });

        assertThat(instance(2).uid()).isEqualTo(instance.uid());
    }

    private Outcome reconfigure(MembershipChange change, int member, Membership from, Membership to) {
        Observed observed = probe();
        return platform.act(
                desired,
                new EnsembleStep.Reconfigure(
                        change,
                        member,
                        from,
                        to,
                        observed.addressOf(observed.leader().orElseThrow().id())));
    }

    private Membership committedMembership() {
        return probe().leader().orElseThrow().server().serving().orElseThrow().membership();
    }

    private List<String> uids() {
        return probe().members().stream()
                .filter(member -> member.id() <= 3)
                .map(member -> member.instance().orElseThrow().uid())
                .toList();
    }
}
