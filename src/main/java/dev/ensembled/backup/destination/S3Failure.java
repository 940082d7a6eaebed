package dev.ensembled.backup.destination;

import dev.ensembled.common.DisplayText;
import dev.ensembled.common.ExplainedException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.util.Optional;
import javax.net.ssl.SSLException;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.AbortedException;

/** What an error of the SDK means for people, and what to do. */
final class S3Failure {
    private S3Failure() {}

    /**
     * Returns the exception for a request that failed.
     *
     * @param what could not be done
     */
    static IOException of(String what, Exception failure) {
        if (failure instanceof AbortedException) {
            return (IOException) new InterruptedIOException(what + ": interrupted").initCause(failure);
        }
        return new IOException(DisplayText.sentences(what + ": " + explained(failure)), failure);
    }

    private static String explained(Exception failure) {
        if (failure instanceof AwsServiceException refusal) {
            return refused(refusal);
        }
        return find(ExplainedException.class, failure)
                .map(known -> known.getMessage() + ". " + known.toDo())
                .or(() -> find(ConnectException.class, failure)
                        .map(known ->
                                "no connection to the server. Check the endpoint, and that the network policy of the"
                                        + " daemon allows its port."))
                .or(() -> find(SSLException.class, failure)
                        .map(known -> known.getMessage() + ". Check the endpoint, and ca.crt in the credentials."))
                .or(() -> find(IOException.class, failure).map(Throwable::getMessage))
                .orElseGet(failure::toString);
    }

    private static <T extends Throwable> Optional<T> find(Class<T> type, Throwable failure) {
        Throwable cause = failure;
        while (cause != null && !type.isInstance(cause)) {
            cause = cause.getCause();
        }
        return Optional.ofNullable(type.cast(cause));
    }

    private static String refused(AwsServiceException refusal) {
        Optional<AwsErrorDetails> details = Optional.ofNullable(refusal.awsErrorDetails());
        String code = details.map(AwsErrorDetails::errorCode).orElse("");
        String message = details.map(AwsErrorDetails::errorMessage).orElse("no reason");
        return "the server answered " + refusal.statusCode() + " " + code + " (" + message + "). "
                + toDo(refusal.statusCode(), code);
    }

    private static String toDo(int status, String code) {
        return switch (code) {
            case "NoSuchBucket" -> "Create the bucket, or correct its name.";
            case "PermanentRedirect", "AuthorizationHeaderMalformed", "IllegalLocationConstraintException" ->
                "Set region to that of the bucket.";
            case "XMinioStorageFull", "XMinioAdminBucketQuotaExceeded", "QuotaExceeded" ->
                "Make room there, or keep fewer backups.";
            case "NoSuchKey" ->
                "If the object should exist, check the prefix, and that the endpoint does not include the bucket.";
            case "BadDigest" ->
                "The content was changed on its way: check the network, and any proxy before the server.";
            default ->
                status == 401 || status == 403
                        ? "Check the credentials, and that they may list, read, write and delete objects in the bucket. Some providers also need pathStyle: false."
                        : "The log of the server may say more.";
        };
    }
}
