package dev.ensembled.reconciler.spec.model;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * What people asked for in addition to the spec, for one occasion.
 *
 * @param reconcileNow a token: while it differs from the token that was handled last, maintenance windows are skipped;
 *     no other gate is skipped
 * @param approval the approved steps, such as {@code 7} for all steps of generation 7, {@code 7:leader} or
 *     {@code 7:2,3}
 * @param acceptLoss the generation for which a person accepts that acknowledged writes are lost
 * @param paused who paused the rollout and why, as that person wrote it; empty if it is not paused by a request
 * @param restoredFrom the ensemble from which the volumes were restored, as {@code NAMESPACE/NAME}: its data becomes the data of this one
 * @param confirmedRemoval the commit for which a person confirms that it removes the ensemble
 * @param backUp a token: while it differs from the token that was handled last, a backup is due
 * @param restore the backup that is to replace the lost data of the ensemble, followed by a comma and a token that makes each request
 *     another one; {@value #CANCEL} or a {@linkplain Recovery#request member} in place of the backup; or a {@link RollbackRequest}
 * @param restorePath permits a client of the daemon to bring back a part of a backup; nothing else follows from it
 */
public record Requests(
        Optional<String> reconcileNow,
        Optional<String> approval,
        Optional<String> acceptLoss,
        Optional<String> paused,
        Optional<String> restoredFrom,
        Optional<String> confirmedRemoval,
        Optional<String> backUp,
        Optional<String> restore,
        Optional<String> restorePath) {
    /** The names of the requests; an annotation has this name after {@code ensembled.dev/}. */
    public static final String RECONCILE_NOW = "reconcile-now";

    public static final String APPROVE = "approve";
    public static final String ACCEPT_LOSS = "accept-data-loss";
    public static final String PAUSED = "paused";
    public static final String RESTORED_FROM = "restored-from";
    public static final String CONFIRM_REMOVAL = "confirm-removal";
    public static final String BACK_UP = "back-up";
    public static final String RESTORE = "restore";
    public static final String RESTORE_PATH = "restore-path";
    public static final List<String> ALL = List.of(
            RECONCILE_NOW,
            APPROVE,
            ACCEPT_LOSS,
            PAUSED,
            RESTORED_FROM,
            CONFIRM_REMOVAL,
            BACK_UP,
            RESTORE,
            RESTORE_PATH);

    /** In place of the backup in the request {@value #RESTORE}, cancels the restore that is in progress. */
    public static final String CANCEL = "cancel";

    public static final Requests NONE = named(name -> Optional.empty());

    /**
     * The field manager of the CLI, and of the kubectl commands that ensembled prints. Flux removes every field whose manager's name starts
     * with "kubectl" from the objects that it applies.
     */
    public static final String FIELD_MANAGER = "ensembled-cli";

    private static final String ENSEMBLE = "[a-z0-9-]{1,63}/[a-z0-9.-]{1,253}";

    private static final int SHOWN = 200;

    /** Returns the requests with these values, by their names. */
    public static Requests named(Function<String, Optional<String>> values) {
        return new Requests(
                values.apply(RECONCILE_NOW),
                values.apply(APPROVE),
                values.apply(ACCEPT_LOSS),
                values.apply(PAUSED).filter(text -> !text.equals("false")),
                values.apply(RESTORED_FROM).map(String::strip).filter(text -> text.matches(ENSEMBLE)),
                values.apply(CONFIRM_REMOVAL),
                values.apply(BACK_UP),
                values.apply(RESTORE),
                values.apply(RESTORE_PATH));
    }

    /** Returns these requests with another value of one of them. */
    public Requests with(String request, String value) {
        return named(name -> name.equals(request) ? Optional.of(value) : value(name));
    }

    /** Returns these requests without one of them. */
    public Requests without(String request) {
        return named(name -> name.equals(request) ? Optional.empty() : value(name));
    }

    private Optional<String> value(String request) {
        return switch (request) {
            case RECONCILE_NOW -> reconcileNow;
            case APPROVE -> approval;
            case ACCEPT_LOSS -> acceptLoss;
            case PAUSED -> paused;
            case RESTORED_FROM -> restoredFrom;
            case CONFIRM_REMOVAL -> confirmedRemoval;
            case BACK_UP -> backUp;
            case RESTORE -> restore;
            case RESTORE_PATH -> restorePath;
            default -> throw new IllegalArgumentException("no such request: " + request);
        };
    }

    /** Whether this value of the request {@value #RESTORE} cancels a restore. */
    public static boolean cancelsRestore(String value) {
        return value.split(",", 2)[0].strip().equals(CANCEL);
    }

    /** Returns the command by which a person makes a request, to be pasted into a shell. */
    public static String command(EnsembleId id, String request, String value) {
        return "kubectl -n %s annotate --field-manager=%s --overwrite zke %s ensembled.dev/%s=%s"
                .formatted(id.namespace(), FIELD_MANAGER, id.name(), request, value);
    }

    /** Returns the command by which a person withdraws a request. */
    public static String withdrawal(EnsembleId id, String request) {
        return "kubectl -n %s annotate zke %s ensembled.dev/%s-".formatted(id.namespace(), id.name(), request);
    }

    /** Returns what pauses the rollout, as a clause; empty if no request pauses it. */
    public Optional<String> pause() {
        return paused.map(text -> "the annotation ensembled.dev/paused is set"
                + (text.equals("true") ? "" : " (" + shortened(SafeText.of(text)) + ")"));
    }

    private static String shortened(String text) {
        return text.length() > SHOWN ? text.substring(0, SHOWN) + "..." : text;
    }

    /**
     * Whether a person asked to go ahead now, and that is not done yet.
     *
     * @param generation of the spec: a token such as {@code 7:1766491200} is about generation 7 only, so that it has no effect on a later push
     * @param handled the token that was handled last; null if none was
     */
    public boolean goesAheadNow(long generation, String handled) {
        return reconcileNow
                .filter(token -> !token.equals(handled))
                .filter(token -> !token.matches("\\d+:.*") || token.startsWith(generation + ":"))
                .isPresent();
    }

    /** Whether a step on a member is approved for a generation of the spec. */
    public boolean approves(long generation, int member, boolean leader) {
        return approval.map(text -> text.strip().split(":", 2))
                .filter(parts -> parts[0].strip().equals(Long.toString(generation)))
                .filter(parts -> parts.length == 1 || names(parts[1], member, leader))
                .isPresent();
    }

    /** Whether all steps are approved for a generation of the spec, and not only those on some members. */
    public boolean approvesAll(long generation) {
        return approves(generation, -1, false);
    }

    private static boolean names(String list, int member, boolean leader) {
        for (String name : list.split(",", -1)) {
            String word = name.strip();
            if (word.equals("all") || word.equals(Integer.toString(member)) || (leader && word.equals("leader"))) {
                return true;
            }
        }
        return false;
    }

    /** Whether a person has accepted, for this generation, that acknowledged writes are lost. */
    public boolean acceptsLoss(long generation) {
        return acceptLoss
                .filter(text -> text.strip().equals(Long.toString(generation)))
                .isPresent();
    }
}
