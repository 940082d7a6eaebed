package dev.ensembled.reconciler.rollout;

import dev.ensembled.reconciler.desired.CanonicalJson;
import dev.ensembled.reconciler.observed.Instance;
import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.reconciler.observed.Member.HostPort;
import dev.ensembled.reconciler.observed.Revisions;
import dev.ensembled.reconciler.observed.Server;
import dev.ensembled.reconciler.plan.EffectiveState;
import dev.ensembled.reconciler.plan.Plan.OutdatedMember;
import dev.ensembled.reconciler.plan.RestartReason;
import dev.ensembled.reconciler.rollout.GateCheck.Closed;
import dev.ensembled.reconciler.spec.model.EnsembleSpec;
import dev.ensembled.reconciler.spec.model.ImageTag;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What applies to a change of the ZooKeeper version: a minor version is not downgraded once every server runs the newer
 * one, the data is backed up before the first restart, and the first member must have served for the soak period before
 * the others follow.
 */
public final class Upgrade {
    private static final Pattern MINOR = Pattern.compile("^(\\d{1,3})\\.(\\d{1,3})");
    private static final String FIRST_WITH_SNAPSHOTS = "3.9";
    /** An older server does not compress its snapshots. */
    private static final String FIRST_WITH_BACKUPS = "3.6";

    private Upgrade() {}

    /** Why the wanted version or image is refused. */
    static Optional<String> refusal(Situation situation) {
        return downgrade(situation).or(() -> imageOfAnotherVersion(situation));
    }

    /**
     * All rules for upgrades go by {@code spec.version}, so a server that is restarted with an image of another version would bypass
     * them. An image that all servers have already changes nothing, and neither does one whose tag a server has shown to be wrong.
     */
    private static Optional<String> imageOfAnotherVersion(Situation situation) {
        EnsembleSpec spec = situation.desired().spec();
        ImageTag tag = ImageTag.of(spec.image());
        if (!tag.contradicts(spec.version())) {
            return Optional.empty();
        }
        Map<Boolean, List<Member>> byImage = situation.observed().members().stream()
                .filter(member -> member.instance().flatMap(Instance::image).isPresent())
                .collect(Collectors.partitioningBy(
                        member -> hasImage(member.instance().orElseThrow(), spec.image())));
        boolean tagIsWrong = byImage.get(true).stream()
                .flatMap(member -> member.server().serving().stream())
                .anyMatch(serving -> runs(serving, spec.version()));
        // While there is no pod, as during a restore, the pod template tells which image the servers had.
        boolean changesImage = situation.observed().instances().isEmpty()
                ? !situation.isReleased() && !isImageOfTemplate(situation)
                : !byImage.get(false).isEmpty();
        return !changesImage || tagIsWrong
                ? Optional.empty()
                : Optional.of("spec.image has the tag " + tag.text() + ", and spec.version is " + spec.version()
                        + ". The rules for upgrades go by spec.version, so no server is restarted with this image: set"
                        + " spec.version to the ZooKeeper version of the image, or choose an image of " + spec.version()
                        + ". If the tag is not a ZooKeeper version, name the image by its digest alone");
    }

    private static boolean isImageOfTemplate(Situation situation) {
        String aspect = RestartReason.IMAGE_CHANGED.aspect();
        Revisions revisions = situation.observed().revisions();
        return revisions
                .target()
                .map(target -> target.aspects().get(aspect))
                .equals(revisions.wanted().map(wanted -> wanted.aspects().get(aspect)));
    }

    /** The registry does not matter, and admission may have replaced the tag by a digest when the pod was created. */
    private static boolean hasImage(Instance instance, String image) {
        return instance.image().map(ImageTag::of).equals(Optional.of(ImageTag.of(image)))
                || CanonicalJson.digest(image).equals(instance.aspects().get(RestartReason.IMAGE_CHANGED.aspect()));
    }

    /**
     * While some server has never run the newer version, a revert brings the
     * ensemble back; after that, the older version may be unable to read what the newer one has written.
     */
    private static Optional<String> downgrade(Situation situation) {
        String wanted = situation.desired().spec().version();
        List<String> serving =
                situation.serving().stream().map(Server.Serving::version).toList();
        // A downgrade that is pushed during an outage must not be applied either.
        List<String> running = serving.isEmpty()
                ? Stream.ofNullable(situation.observed().status().memory().version())
                        .toList()
                : serving;
        boolean isDowngrade = !running.isEmpty() && running.stream().allMatch(version -> isOlderMinor(wanted, version));
        return isDowngrade && !situation.desired().spec().allow().downgrade()
                ? Optional.of((serving.isEmpty() ? "every server ran " : "every server runs ") + running.get(0)
                        + ", and the spec asks for " + wanted
                        + ". ZooKeeper does not promise that an older minor version reads what a newer one wrote: set"
                        + " spec.version back, or spec.allow.downgrade to true after a backup")
                : Optional.empty();
    }

    /**
     * Before the first member of an upgrade is restarted, the data is backed up; or, where there are no backups, one member writes
     * its data to its own disk.
     */
    static Optional<Decision> backup(Situation situation) {
        String wanted = situation.desired().spec().version();
        boolean alreadyStarted = upgraded(situation, wanted).findAny().isPresent();
        // While no server answers, only the status tells whether this is an upgrade.
        boolean ranAlready = situation.serving().isEmpty()
                && wanted.equals(situation.observed().status().memory().version());
        if (alreadyStarted
                || ranAlready
                || (situation.isReleased() && situation.plan().restarts().isEmpty())) {
            return Optional.empty();
        }
        boolean hasBackups = situation.desired().spec().backup() != null
                && situation.serving().stream()
                        .allMatch(serving -> minor(serving.version()) >= minor(FIRST_WITH_BACKUPS));
        return hasBackups ? DueBackup.beforeUpgrade(situation, wanted) : snapshot(situation, wanted);
    }

    private static Optional<Decision> snapshot(Situation situation, String wanted) {
        boolean hasAdminServer =
                "true".equals(situation.desired().spec().config().get("admin.enableServer"));
        boolean taken = wanted.equals(situation.observed().status().memory().snapshotFor());
        // Servers of a former owner do not know the super user, who may take a snapshot.
        if (!hasAdminServer || taken || situation.plan().hasServersOfFormerOwner()) {
            return Optional.empty();
        }
        return situation.plan().restarts().stream()
                .map(OutdatedMember::member)
                .filter(member -> member.server()
                        .serving()
                        .filter(serving -> minor(serving.version()) >= minor(FIRST_WITH_SNAPSHOTS))
                        .isPresent())
                .filter(member -> member.clientAddress().isPresent())
                .findFirst()
                .map(member -> new Decision.Act(
                        new Step.Snapshot(member.id(), address(member), wanted),
                        "the ensemble is about to be upgraded to " + wanted));
    }

    private static HostPort address(Member member) {
        return member.clientAddress().orElseThrow();
    }

    /** The first member of another version has to serve for the soak period before the second one follows. */
    static Optional<Closed> soaked(Situation situation, Member candidate) {
        String wanted = situation.desired().spec().version();
        return candidate
                .server()
                .serving()
                .filter(serving -> !runs(serving, wanted))
                .flatMap(changing ->
                        upgraded(situation, wanted).min(Comparator.comparing(member -> readySince(situation, member))))
                .flatMap(longest -> soaking(situation, longest));
    }

    /** Members that run the wanted version; not learners, which may be created at it before any member is upgraded. */
    private static Stream<Member> upgraded(Situation situation, String wanted) {
        return situation.counted().stream()
                .filter(member -> situation.members().has(member.id()))
                .filter(member -> member.server()
                        .serving()
                        .filter(serving -> runs(serving, wanted))
                        .isPresent());
    }

    private static Optional<Closed> soaking(Situation situation, Member upgraded) {
        Instant soaked = readySince(situation, upgraded)
                .plus(situation.desired().spec().rollout().soak());
        return situation.now().isBefore(soaked)
                ? Closed.until(
                        soaked,
                        "member " + upgraded.id() + " is the first to run "
                                + situation.desired().spec().version() + "; its soak period ends at "
                                + soaked)
                : Optional.empty();
    }

    /** The node's clock dates the readiness. If that is in the future, the time for which the server has served counts. */
    private static Instant readySince(Situation situation, Member member) {
        return member.instance()
                .map(Instance::since)
                .filter(since -> !since.isAfter(situation.now()))
                .or(() -> member.server().serving().map(Server.Serving::since))
                .orElse(situation.now());
    }

    private static boolean runs(Server.Serving serving, String version) {
        return EffectiveState.numbers(version)
                .filter(numbers -> numbers.equals(serving.version()))
                .isPresent();
    }

    /** Whether a version is of an older minor version than another one, whose data it may be unable to read. */
    public static boolean isOlderMinor(String version, String other) {
        return minor(version) < minor(other);
    }

    private static int minor(String version) {
        Matcher minor = MINOR.matcher(version);
        return minor.find() ? Integer.parseInt(minor.group(1)) * 1000 + Integer.parseInt(minor.group(2)) : 0;
    }
}
