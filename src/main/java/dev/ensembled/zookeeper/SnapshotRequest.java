package dev.ensembled.zookeeper;

import dev.ensembled.common.certificate.PemText;
import dev.ensembled.common.certificate.ServerCertificate;
import dev.ensembled.common.certificate.UnusableCertificateException;
import dev.ensembled.reconciler.cycle.Outcome;
import dev.ensembled.reconciler.cycle.RetryLaterException;
import dev.ensembled.reconciler.observed.Member.HostPort;
import dev.ensembled.reconciler.observed.TlsAccess;
import dev.ensembled.reconciler.rollout.decision.Gate;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/**
 * Has a server write a snapshot of its data to its own disk, by the command {@code snapshot} of its AdminServer, which
 * exists from ZooKeeper 3.9 on.
 *
 * <p>A 3.9.5 server answers as follows: 200 with a header {@code last_zxid} and a JSON text when the snapshot is
 * written; but also 200, without that header, when the server does not serve or does not know the command. The command
 * requires a user with all permissions on "/": until "/" is protected by an ACL, that is any user that sends a
 * password, and always the super user. Two requests must be 0.3 s apart
 * ({@code zookeeper.admin.rateLimiterIntervalInMS}, which the server interprets as microseconds). The password is sent
 * without encryption if the AdminServer has no TLS. This class is thread-safe; no password is written to a message or a log.
 */
public final class SnapshotRequest {
    /** The port of an AdminServer unless {@code admin.serverPort} sets another. */
    public static final int DEFAULT_PORT = 8080;

    private static final String OR_WITHOUT_SNAPSHOT =
            ", or set admin.enableServer to false in spec.config to upgrade without a snapshot";

    private static final String RESTART_FIRST =
            "An AdminServer reads its settings and its certificate only when it starts: go back to the previous spec.version, have"
                    + " every server restarted, for example by a higher spec.credentials.rotation, and change spec.version after that";

    private final Duration connect;
    private final Duration deadline;

    /**
     * Creates an instance that gives a server two seconds to accept the connection, and one minute to write the snapshot, for
     * each password that is tried.
     */
    public SnapshotRequest() {
        this(Duration.ofSeconds(2), Duration.ofMinutes(1));
    }

    /**
     * Creates an instance with other deadlines.
     *
     * @param connect the time for the connection, with its TLS handshake
     */
    SnapshotRequest(Duration connect, Duration deadline) {
        this.connect = connect;
        this.deadline = deadline;
    }

    /**
     * Requests a snapshot and waits until it is written.
     *
     * @param adminServer host and {@code admin.serverPort}
     * @param passwords the passwords of the super user, the newest first; the next one is tried if one is refused
     * @return {@link Outcome.Applied} if it is written, {@link Outcome.Blocked} if the server cannot or may not write
     *     it
     * @throws RetryLaterException if the server did not finish in time
     */
    public Outcome take(HostPort adminServer, List<String> passwords) {
        Outcome outcome = blocked(adminServer, "no password of the super user is available");
        for (String password : passwords) {
            try {
                HttpResponse<InputStream> answer = ask(client(adminServer), adminServer, password);
                outcome = outcome(adminServer, answer);
                if (!refusesPassword(answer.statusCode())) {
                    return outcome;
                }
            } catch (HttpConnectTimeoutException | ConnectException e) {
                return blocked(
                        adminServer,
                        "no AdminServer is listening: set admin.enableServer to true" + OR_WITHOUT_SNAPSHOT);
            } catch (SSLException e) {
                return blocked(
                        adminServer,
                        "the TLS handshake failed (" + e.getMessage() + "). " + RESTART_FIRST + OR_WITHOUT_SNAPSHOT);
            } catch (HttpTimeoutException e) {
                throw new RetryLaterException("snapshot by " + adminServer + " not written before the deadline", e);
            } catch (IOException e) {
                return blocked(
                        adminServer,
                        "the request failed (" + e.getMessage() + ") and is retried. If the server still requires TLS: "
                                + RESTART_FIRST + OR_WITHOUT_SNAPSHOT);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new RetryLaterException("snapshot request to " + adminServer + " was interrupted", e);
            }
        }
        return outcome;
    }

    /** A client for one request: snapshots are rare, and each ensemble has its own authorities. */
    private HttpClient client(HostPort adminServer) throws IOException {
        HttpClient.Builder client = HttpClient.newBuilder()
                .connectTimeout(connect)
                .version(HttpClient.Version.HTTP_1_1)
                .followRedirects(HttpClient.Redirect.NEVER);
        if (adminServer.tls().isPresent()) {
            client.sslContext(context(adminServer.tls().get()));
        }
        return client.build();
    }

    private static SSLContext context(TlsAccess access) throws IOException {
        byte[] own = access.own().orElse("").getBytes(StandardCharsets.US_ASCII);
        byte[] authorities = access.accepted().getBytes(StandardCharsets.US_ASCII);
        try {
            return new ServerCertificate(
                            PemText.certificates(own), PemText.privateKey(own), PemText.certificates(authorities))
                    .contextOfClient();
        } catch (UnusableCertificateException e) {
            throw new IOException("the certificate of the servers " + e.getMessage(), e);
        }
    }

    /** The body is never read, because it may be of any length and adds nothing to the status and the headers. */
    private HttpResponse<InputStream> ask(HttpClient client, HostPort adminServer, String password)
            throws IOException, InterruptedException {
        String scheme = adminServer.tls().isPresent() ? "https" : "http";
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create(scheme + "://" + adminServer + "/commands/snapshot?streaming=false"))
                .timeout(deadline)
                .header("Authorization", "digest super:" + password)
                .GET()
                .build();
        HttpResponse<InputStream> answer = client.send(request, BodyHandlers.ofInputStream());
        answer.body().close();
        return answer;
    }

    private static Outcome outcome(HostPort adminServer, HttpResponse<InputStream> answer) {
        return switch (answer.statusCode()) {
            case 200 ->
                answer.headers().firstValue("last_zxid").isPresent()
                        ? new Outcome.Applied()
                        : blocked(
                                adminServer,
                                "the server is not serving, or its version does not support the snapshot command: wait"
                                        + OR_WITHOUT_SNAPSHOT);
            case 401, 403 ->
                blocked(
                        adminServer,
                        "the server does not accept the super user's password: restore the Secret that its digest was generated from"
                                + OR_WITHOUT_SNAPSHOT);
            case 404 ->
                blocked(
                        adminServer,
                        "the AdminServer has no such command URL: set admin.enableServer to true, and admin.commandURL to /commands"
                                + OR_WITHOUT_SNAPSHOT);
            case 429 -> blocked(adminServer, "the server limits the rate of snapshots; the request is retried");
            case 503 ->
                blocked(
                        adminServer,
                        "the snapshot command is disabled: set admin.snapshot.enabled to true" + OR_WITHOUT_SNAPSHOT);
            default ->
                blocked(
                        adminServer,
                        "the server responded with HTTP status " + answer.statusCode()
                                + ": see its log for the reason, and check its disk space");
        };
    }

    private static boolean refusesPassword(int status) {
        return status == 401 || status == 403;
    }

    private static Outcome blocked(HostPort adminServer, String reason) {
        return new Outcome.Blocked(Gate.SNAPSHOT, "snapshot by " + adminServer + ": " + reason);
    }
}
