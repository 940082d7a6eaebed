package dev.ensembled.kubernetes.client;

import dev.ensembled.reconciler.cycle.ChangedMeanwhileException;
import dev.ensembled.reconciler.cycle.Outcome;
import dev.ensembled.reconciler.cycle.PlatformRejectionException;
import dev.ensembled.reconciler.cycle.RetryLaterException;
import dev.ensembled.reconciler.rollout.Gate;
import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.api.model.StatusCause;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** What a failed call to the API server means. */
public record ApiFailure(KubernetesClientException cause) {
    private static final int TOO_MANY_REQUESTS = 429;
    private static final int UNPROCESSABLE = 422;
    private static final Pattern AUTHORIZER = Pattern.compile("User \"[^\"]*\" cannot ");
    private static final String MISSING_RIGHT =
            ". Add this permission to the daemon's Role in that namespace (docs/kubernetes.md, Rights)";
    private static final String SEVERAL_BUDGETS = "more than one PodDisruptionBudget";

    /**
     * Makes a call of which every failure is one to retry.
     *
     * @param doing what the call does, for the message
     */
    public static <T> T calling(String doing, Supplier<T> call) {
        try {
            return call.get();
        } catch (KubernetesClientException e) {
            throw new ApiFailure(e).retryLater(doing);
        }
    }

    /**
     * Makes a change for which some failures are expected.
     *
     * @throws RetryLaterException for any other failure
     */
    public static Outcome expecting(String doing, Supplier<Outcome> change) {
        try {
            return change.get();
        } catch (KubernetesClientException e) {
            ApiFailure failure = new ApiFailure(e);
            if (failure.isConflict() || failure.notFound()) {
                return new Outcome.Stale(doing + ": " + failure.message());
            }
            if (failure.refused() || failure.refusedByAdmission().isPresent()) {
                return new Outcome.Blocked(Gate.REFUSED_BY_API, doing + ": " + failure.explained());
            }
            throw failure.retryLater(doing);
        }
    }

    public boolean notFound() {
        return cause.getCode() == HttpURLConnection.HTTP_NOT_FOUND;
    }

    /** Whether a precondition did not hold. A patch with the UID of another object is answered with 422. */
    public boolean isConflict() {
        return cause.getCode() == HttpURLConnection.HTTP_CONFLICT
                || (invalid() && message().contains("metadata.uid"));
    }

    public boolean invalid() {
        return cause.getCode() == UNPROCESSABLE;
    }

    /** Whether the API server refused permanently: it would refuse the same request again. */
    public boolean refused() {
        return invalid()
                || cause.getCode() == HttpURLConnection.HTTP_FORBIDDEN
                || cause.getCode() == HttpURLConnection.HTTP_BAD_REQUEST;
    }

    /** Whether validation or an admission controller refused what was to be stored, rather than who stores it, or when. */
    public boolean refusedContent() {
        return refused() && !isConflict() && (invalid() || refusedByAdmission().isPresent());
    }

    /**
     * Returns the gate that a budget closes; empty if something else prevents the eviction. An overloaded API server
     * answers 429 too, but names no budget.
     */
    public Optional<Outcome> blockedByBudget() {
        String causes = status().flatMap(status -> Optional.ofNullable(status.getDetails()))
                .map(details -> details.getCauses().stream()
                        .filter(found -> "DisruptionBudget".equals(found.getReason()))
                        .map(StatusCause::getMessage)
                        .collect(Collectors.joining("; ")))
                .orElse("");
        boolean refused = cause.getCode() == TOO_MANY_REQUESTS && !causes.isEmpty();
        boolean several = cause.getCode() == HttpURLConnection.HTTP_INTERNAL_ERROR
                && message().contains(SEVERAL_BUDGETS);
        return refused || several
                ? Optional.of(new Outcome.Blocked(Gate.BUDGET, several ? message() : message() + " " + causes))
                : Optional.empty();
    }

    /** Returns the message of an admission controller, if it refused the request. */
    public Optional<String> refusedByAdmission() {
        String message = message();
        boolean refused = message.contains("admission webhook") && message.contains("denied the request");
        boolean failed = message.contains("failed calling webhook");
        boolean policy = message.contains("ValidatingAdmissionPolicy") && message.contains("denied request");
        return refused || failed || policy ? Optional.of(message) : Optional.empty();
    }

    public RetryLaterException retryLater(String doing) {
        String reason = doing + ": " + explained();
        if (isConflict()) {
            return new ChangedMeanwhileException(reason, cause);
        }
        return refused() ? new PlatformRejectionException(reason, cause) : new RetryLaterException(reason, cause);
    }

    /** The message, with what to do if the daemon lacks a right. */
    public String explained() {
        return message() + (lacksRight() ? MISSING_RIGHT : "");
    }

    /** Quotas, policies and webhooks answer with the same code, and without this phrase of the authorizer. */
    private boolean lacksRight() {
        return cause.getCode() == HttpURLConnection.HTTP_FORBIDDEN
                && AUTHORIZER.matcher(message()).find();
    }

    public String message() {
        return status().map(Status::getMessage).filter(text -> !text.isBlank()).orElseGet(this::rootMessage);
    }

    private String rootMessage() {
        Throwable root = cause;
        while (root.getCause() != null && root.getCause() != root) {
            root = root.getCause();
        }
        if (root instanceof TimeoutException && root.getMessage() == null) {
            return "the API server did not complete its answer in time";
        }
        return root.getMessage() == null ? root.toString() : root.getMessage();
    }

    private Optional<Status> status() {
        return Optional.ofNullable(cause.getStatus());
    }
}
