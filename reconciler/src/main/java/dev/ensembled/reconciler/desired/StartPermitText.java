package dev.ensembled.reconciler.desired;

import dev.ensembled.reconciler.desired.ServerConfig.Endpoint;
import dev.ensembled.reconciler.observed.Instance.StartPermit;
import dev.ensembled.reconciler.observed.Membership;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * The start permit of a pod as text: it permits a server without data of its own to start. The pod reads it as a file,
 * so the format is defined by {@code start.sh}: on the first line how the server starts, then the membership to begin
 * with, and last the pod for which it holds (docs/invariants.md, rule 15). That line is a comment in ZooKeeper's membership file, so
 * that the permit also works in pods whose older script does not check it.
 */
public final class StartPermitText {
    /** The annotation of a pod that contains its start permit. */
    public static final String KEY = "ensembled.dev/start-permit";

    /** The variable from which {@code start.sh} reads the UID of its pod. */
    public static final String POD_UID = "ENSEMBLED_POD_UID";

    private StartPermitText() {}

    /**
     * Returns the value of the annotation.
     *
     * @param pod the UID of the pod for which the permit holds
     * @param membership the membership of the bootstrap; or the committed membership, to which a joining member adds
     *     itself as an observer
     * @param restoredFrom the ensemble whose data a server takes that starts with restored data
     */
    public static String text(
            StartPermit how,
            String pod,
            int member,
            Membership membership,
            IntFunction<Endpoint> endpoint,
            Optional<String> restoredFrom) {
        Membership initial = how == StartPermit.JOIN ? membership.with(member, false) : membership;
        String former = how == StartPermit.RESTORE ? " " + restoredFrom.orElse("") : "";
        List<String> lines = new ArrayList<>(List.of(word(how) + former));
        lines.addAll(MembershipText.lines(initial, endpoint));
        lines.add(holder(pod));
        return String.join("\n", lines) + "\n";
    }

    /** Whether these annotations contain a permit, for whichever pod. */
    public static boolean isIn(Map<String, String> annotations) {
        return annotations != null && annotations.containsKey(KEY);
    }

    /**
     * Returns how the pod with this UID and these annotations was permitted to start; empty if it was not. A permit that names no pod
     * may have been copied from another one, so it does not count.
     */
    public static Optional<StartPermit> of(String pod, Map<String, String> annotations) {
        String text = isIn(annotations) ? annotations.get(KEY) : "";
        if (text.lines().noneMatch(holder(pod)::equals)) {
            return Optional.empty();
        }
        String first = text.lines().findFirst().orElse("").strip();
        for (StartPermit how : StartPermit.values()) {
            if (word(how).equals(first.split(" ", 2)[0])) {
                return Optional.of(how);
            }
        }
        return Optional.empty();
    }

    private static String holder(String pod) {
        return "# pod " + pod;
    }

    private static String word(StartPermit how) {
        return how.name().toLowerCase(Locale.ROOT);
    }
}
