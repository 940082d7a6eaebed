package dev.ensembled.telemetry.metrics;

import dev.ensembled.driver.ReconcileResult;
import dev.ensembled.reconciler.cycle.ReconcileCycle;
import dev.ensembled.reconciler.observed.CertificateInUse;
import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.observed.Observed;
import dev.ensembled.reconciler.observed.Server.Serving;
import dev.ensembled.reconciler.rollout.change.FaultTolerance;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import dev.ensembled.reconciler.spec.model.EnsembleStatus;
import dev.ensembled.reconciler.spec.model.EnsembleStatus.Condition;
import dev.ensembled.reconciler.spec.model.VitalSign;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * The meters that expose the latest result of one ensemble, from its first cycle until it is removed. One thread at a
 * time updates the result; the scrape threads read it.
 */
final class EnsembleMeters {
    /** The high 32 bits of a zxid are the leader's epoch; the low 32 bits count transactions within that epoch. */
    private static final int EPOCH_BITS = 32;

    private static final double MILLIS_PER_SECOND = 1000;
    private static final List<String> CONDITIONS = Stream.concat(
                    Stream.of(
                            "Ready",
                            "Reconciling",
                            "Stalled",
                            "Available",
                            FaultTolerance.CONDITION,
                            "ChangeRejected",
                            "BackupFailing"),
                    Stream.of(VitalSign.values()).map(VitalSign::condition))
            .toList();

    private final MeterRegistry registry;
    private final List<Meter> meters = new ArrayList<>();
    private final MultiGauge roles;
    private final MultiGauge lags;
    private final MultiGauge certificates;
    private final Counter leaderChanges;
    private final BackupMeters backups;
    private volatile ReconcileResult latest;
    private Map<Integer, String> publishedRoles = Map.of();
    private List<CertificateInUse> publishedCertificates = List.of();
    private Optional<Integer> leader = Optional.empty();

    EnsembleMeters(EnsembleId id, ReconcileResult initialResult, MeterRegistry registry) {
        this.registry = registry;
        this.latest = initialResult;
        Tags tags = EnsembleTags.of(id);
        for (String type : CONDITIONS) {
            registerGauge(
                    "ensembled.ensemble.condition",
                    "1 while the ensemble's condition is True, NaN while it is Unknown, else 0.",
                    tags.and("type", type),
                    result -> conditionValue(result.status(), type));
        }
        registerGauge(
                "ensembled.ensemble.bootstrapped",
                "1 once all of the ensemble's members have been serving for the first time, else 0.",
                tags,
                result -> result.status().wasBootstrapped() ? 1 : 0);
        registerGauge(
                "ensembled.ensemble.stopped",
                "1 while the ensemble is stopped by its spec, or is starting, has no leader yet"
                        + " and is not overdue, else 0.",
                tags,
                result -> result.status().expectsOutage() ? 1 : 0);
        registerGauge(
                "ensembled.ensemble.quorum.at.risk",
                "1 while so many voters share a node or zone that losing it would break the quorum, else 0.",
                tags,
                result -> result.status()
                                .condition(FaultTolerance.CONDITION)
                                .filter(tolerance -> FaultTolerance.Reason.isRisk(tolerance.reason()))
                                .isPresent()
                        ? 1
                        : 0);
        registerGauge("ensembled.members", "Members that exist or should exist.", tags, result -> result.observed()
                .members()
                .size());
        registerGauge(
                "ensembled.members.healthy",
                "Members that are serving and ready.",
                tags,
                result -> result.observed().members().stream()
                        .filter(Member::isHealthy)
                        .count());
        registerGauge(
                "ensembled.members.outdated",
                "Members that are not yet running the desired revision.",
                tags,
                result -> result.status().outdatedCount());
        meters.add(Gauge.builder("ensembled.last.successful.reconcile.timestamp", () -> latest.lastSuccess()
                        .map(EnsembleMeters::epochSeconds)
                        .orElse(Double.NaN))
                .description("When the last successful reconcile cycle finished, as Unix time.")
                .baseUnit("seconds")
                .tags(tags)
                .register(registry));
        leaderChanges = Counter.builder("ensembled.leader.changes")
                .description("Number of observed leader changes.")
                .tags(tags)
                .register(registry);
        meters.add(leaderChanges);
        roles = MultiGauge.builder("ensembled.member.role")
                .description("1 for the role that a member's server reports: leader, follower or observer.")
                .tags(tags)
                .register(registry);
        lags = MultiGauge.builder("ensembled.member.zxid.lag")
                .description("Number of transactions by which this member trailed the leader when last observed.")
                .tags(tags)
                .register(registry);
        certificates = MultiGauge.builder("ensembled.certificate.expiry.timestamp")
                .description("When the server certificate expires, as Unix time.")
                .baseUnit("seconds")
                .tags(tags)
                .register(registry);
        backups = new BackupMeters(tags, registry);
        update(initialResult);
    }

    void update(ReconcileResult result) {
        latest = result;
        if (result.failure().isEmpty()) {
            result.result().ifPresent(this::update);
        }
    }

    private void update(ReconcileCycle.Result result) {
        backups.update(result.status());
        Map<Integer, String> currentRoles = new TreeMap<>();
        for (Member member : result.observed().members()) {
            member.server().serving().ifPresent(serving -> currentRoles.put(member.id(), serving.statusRole()));
        }
        Optional<Integer> currentLeader = result.observed().leader().map(Member::id);
        if (currentLeader.isPresent()) {
            if (leader.isPresent() && !leader.equals(currentLeader)) {
                leaderChanges.increment();
            }
            leader = currentLeader;
        }
        if (!result.observed().certificates().equals(publishedCertificates)) {
            publishedCertificates = result.observed().certificates();
            certificates.register(
                    publishedCertificates.stream()
                            .map(row -> MultiGauge.Row.of(Tags.of("use", row.use()), epochSeconds(row.notAfter())))
                            .toList(),
                    true);
        }
        if (!currentRoles.equals(publishedRoles)) {
            publishedRoles = currentRoles;
            roles.register(
                    currentRoles.entrySet().stream()
                            .map(row ->
                                    MultiGauge.Row.of(memberTags(row.getKey()).and("role", row.getValue()), () -> 1))
                            .toList(),
                    true);
            lags.register(
                    currentRoles.keySet().stream()
                            .map(row -> MultiGauge.Row.of(memberTags(row), () -> lag(row)))
                            .toList(),
                    true);
        }
    }

    /** Removes all meters of the ensemble. */
    void remove() {
        roles.register(List.of(), true);
        lags.register(List.of(), true);
        certificates.register(List.of(), true);
        backups.remove();
        meters.forEach(registry::remove);
    }

    private void registerGauge(
            String name, String description, Tags tags, ToDoubleFunction<ReconcileCycle.Result> value) {
        meters.add(Gauge.builder(
                        name, () -> latest.result().map(value::applyAsDouble).orElse(Double.NaN))
                .description(description)
                .tags(tags)
                .register(registry));
    }

    private static double conditionValue(EnsembleStatus status, String type) {
        return switch (status.condition(type).map(Condition::status).orElse("False")) {
            case "True" -> 1;
            case "Unknown" -> Double.NaN;
            default -> 0;
        };
    }

    private static Tags memberTags(int id) {
        return Tags.of("member", Integer.toString(id));
    }

    /**
     * Returns how many transactions the member is behind the leader; NaN if there is no leader or their zxids are from
     * different epochs.
     */
    private double lag(int member) {
        Optional<Observed> observation = latest.result().map(ReconcileCycle.Result::observed);
        Optional<Long> leaderZxid = observation.flatMap(Observed::leader).flatMap(EnsembleMeters::zxid);
        Optional<Long> memberZxid = observation
                .flatMap(observed -> observed.members().stream()
                        .filter(candidate -> candidate.id() == member)
                        .findFirst())
                .flatMap(EnsembleMeters::zxid);
        return leaderZxid.isPresent() && memberZxid.isPresent() && epoch(leaderZxid.get()) == epoch(memberZxid.get())
                ? Math.max(0, leaderZxid.get() - memberZxid.get())
                : Double.NaN;
    }

    private static Optional<Long> zxid(Member member) {
        return member.server().serving().map(Serving::zxid);
    }

    private static long epoch(long zxid) {
        return zxid >>> EPOCH_BITS;
    }

    private static double epochSeconds(Instant time) {
        return time.toEpochMilli() / MILLIS_PER_SECOND;
    }
}
