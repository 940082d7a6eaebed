package dev.ensembled.e2e;

import static dev.ensembled.common.certificate.TestAuthority.keyStore;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.ensembled.common.certificate.TestAuthority;
import dev.ensembled.e2e.harness.Ensemble;
import dev.ensembled.e2e.harness.EnsembleFile;
import dev.ensembled.e2e.harness.FilePlan;
import dev.ensembled.e2e.harness.FourLetterWordSender;
import dev.ensembled.e2e.harness.Handshake;
import dev.ensembled.e2e.harness.LongSession;
import dev.ensembled.e2e.harness.PodHistory.Takedown;
import dev.ensembled.e2e.harness.Report;
import dev.ensembled.e2e.harness.RollMeasurements;
import dev.ensembled.e2e.harness.RollUnderLoad;
import dev.ensembled.e2e.harness.SecureClient;
import dev.ensembled.e2e.harness.Stage;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests quorum and client TLS, including enabling TLS on a running ensemble without losing writes. */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("kind")
class TlsIT {
    private static final int ELECTION_PORT = 3888;
    private static final String QUORUM = "kafka-quorum-tls";
    private static final String CLIENT = "kafka-client-tls";
    private static final TestAuthority AUTHORITY = new TestAuthority("first");

    @RegisterExtension
    static final Stage STAGE = new Stage("tls", "api-access");

    private static EnsembleFile plain;
    private static EnsembleFile encrypted;
    private static Ensemble ensemble;
    private static String commit;

    @BeforeAll
    static void create() {
        plain = STAGE.file("kafka", 3);
        encrypted = plain.with("tls: {quorum: true}");
        ensemble = STAGE.createWithMovedLeader(plain);
    }

    @Test
    @Order(1)
    void planShowsThreeRollingRestartsAndNothingRestartsWithoutACertificate(@TempDir Path clone) {
        Instant start = Instant.now();
        assertThat(FilePlan.viaPortForward(STAGE, clone, encrypted).restarts())
                .hasSize(9)
                .containsOnly("kafka-0", "kafka-1", "kafka-2");

        commit = STAGE.push(encrypted);
        String reason = STAGE.awaitGate(ensemble, commit, "certificate");

        assertThat(reason).contains("Secret/kafka-quorum-tls does not exist");
        assertThat(ensemble.pods().since(start).takedowns()).isEmpty();
    }

    @Test
    @Order(2)
    void threeRollingRestartsEnableTlsAndLoseNoWrite() {
        assertThat(ensemble.pods().addresses().values()).noneMatch(TlsIT::speaksTls);
        commit = STAGE.push(encrypted.maxClientConnections(72));
        try (RollUnderLoad load = new RollUnderLoad(ensemble.pods(), ensemble.clientAddress())) {
            load.begin();
            STAGE.applySecret(QUORUM, AUTHORITY.issue());
            STAGE.awaitSettled(ensemble, commit);
            RollMeasurements roll = load.finish();

            assertThat(roll.pods().takedowns()).hasSize(9).allSatisfy(RollIT::evictedWhileTheOthersWereUp);
            assertThat(roll.missing()).isEmpty();
            List<String> lines = new ArrayList<>(RollMeasurements.HEADER);
            lines.add(roll.row("TLS between the servers"));
            Report.add("TLS between the servers", lines);
        }
        assertThat(ensemble.pods().addresses().values()).allMatch(TlsIT::speaksTls);
    }

    @Test
    @Order(3)
    void renewedCertificateIsRolledOutOnlyIfThePeersTrustIt() {
        // When the certificate is replaced by one from a different CA
        Instant start = Instant.now();
        TestAuthority successor = new TestAuthority("first");
        STAGE.applySecret(QUORUM, successor.issue());
        String pushedCommit = STAGE.push(encrypted.maxClientConnections(71));
        String reason = STAGE.awaitGate(ensemble, pushedCommit, "certificate");
        assertThat(reason).contains("put both the old and the new CA");
        assertThat(ensemble.pods().since(start).takedowns()).isEmpty();

        // When both CAs are trusted, then the new certificate is rolled out
        Map<String, String> both = new TreeMap<>(AUTHORITY.issue());
        both.put("ca.crt", AUTHORITY.pem() + successor.pem());
        STAGE.applySecret(QUORUM, both);
        STAGE.awaitSettled(ensemble, pushedCommit);
        assertThat(ensemble.pods().since(start).takedowns()).hasSize(3);
    }

    @Test
    @Order(4)
    void clientsConnectWithAndWithoutTls(@TempDir Path directory) throws Exception {
        STAGE.applySecret(CLIENT, AUTHORITY.issue());

        STAGE.awaitSettled(ensemble, STAGE.push(plain.with("tls: {quorum: true, client: {authentication: Want}}")));

        Path trustStore = Files.writeString(directory.resolve("authority.pem"), AUTHORITY.pem());
        assertThat(SecureClient.children("/", ensemble.clientAddress() + ":2281", trustStore))
                .contains("zookeeper");
        assertThatThrownBy(() -> SecureClient.children(
                        "/",
                        ensemble.clientAddress() + ":2281",
                        Files.writeString(directory.resolve("other.pem"), new TestAuthority("other").pem())))
                .isInstanceOf(IOException.class);
        assertThat(ensemble.everyServerRuns("3.9.5")).isTrue();
    }

    @Test
    @Order(5)
    void disablingTlsCanBeRevertedMidRolloutAndThenCompleted() {
        try (RollUnderLoad load = new RollUnderLoad(ensemble.pods(), ensemble.clientAddress())) {
            load.begin();
            Instant start = Instant.now();
            STAGE.push(plain);
            Takedown first = STAGE.awaitTakedown(ensemble, start);
            assertThat(first).isNotNull();
            STAGE.awaitSettled(ensemble, STAGE.push(encrypted));
            assertThat(ensemble.pods().addresses().values()).allMatch(TlsIT::speaksTls);

            STAGE.awaitSettled(ensemble, STAGE.push(plain));
            assertThat(load.finish().missing()).isEmpty();
        }
        await("no server speaks TLS")
                .atMost(Duration.ofSeconds(10))
                .until(() -> ensemble.pods().addresses().values().stream().noneMatch(TlsIT::speaksTls));
    }

    /**
     * Renews certificates without a push, as cert-manager does. The second certificate expires while the ensemble is
     * running.
     */
    @Test
    @Order(6)
    void renewedCertificateIsReloadedWithoutARestartEvenAfterExpiry() {
        STAGE.applySecret(QUORUM, AUTHORITY.issue());
        STAGE.awaitSettled(ensemble, STAGE.push(encrypted.maxClientConnections(74)));
        Instant start = Instant.now();
        List<String> earlierStalls = ensemble.events("Stalled");
        Instant expiry = start.plus(Duration.ofMinutes(4));
        renew(AUTHORITY.issue(expiry));
        assertThat(ensemble.message("CertificateExpiring")).contains("Secret/kafka-quorum-tls expires at", "renew it");
        assertThat(ensemble.pods().since(start).takedowns()).isEmpty();

        // When the certificate has expired, then the servers keep serving, and none is restarted
        await("the certificate has expired").atMost(Duration.ofMinutes(5)).until(() -> Instant.now()
                .isAfter(expiry.plusSeconds(2)));
        commit = STAGE.push(encrypted.maxClientConnections(73));
        assertThat(STAGE.awaitGate(ensemble, commit, "certificate"))
                .contains("a restarted server could not join the others", "expired at");
        assertThat(ensemble.pods().since(start).takedowns()).isEmpty();
        assertThat(ensemble.everyServerRuns("3.9.5")).isTrue();

        // When the certificate is renewed, then the rollout continues
        renew(AUTHORITY.issue());
        STAGE.awaitSettled(ensemble, commit);
        assertThat(ensemble.pods().since(start).takedowns())
                .hasSize(3)
                // The others have reloaded the renewed certificate, so each restarted server rejoins quickly
                .allSatisfy(RollIT::evictedWhileTheOthersWereUp);
        assertThat(ensemble.events("Stalled"))
                .filteredOn(event -> !earlierStalls.contains(event))
                .noneSatisfy(event -> assertThat(event).contains("member-not-serving"));
    }

    @Test
    @Order(7)
    void newEnsembleStartsWithTlsAndServesOnlyClientsWithACertificate(@TempDir Path directory) throws Exception {
        STAGE.applySecret("solr-quorum-tls", AUTHORITY.issue());
        STAGE.applySecret("solr-client-tls", AUTHORITY.issue());

        Ensemble solr = STAGE.create(STAGE.file("solr", 3).with("tls: {quorum: true, client: {authentication: Need}}"));

        assertThat(solr.pods().addresses().values()).allMatch(TlsIT::speaksTls);
        String address = solr.clientAddress() + ":2281";
        Path trustStore = Files.writeString(directory.resolve("authority.pem"), AUTHORITY.pem());
        Path clientKey = Files.writeString(directory.resolve("own.pem"), keyStore(AUTHORITY.issue()));
        Path untrustedKey =
                Files.writeString(directory.resolve("strange.pem"), keyStore(new TestAuthority("other").issue()));
        assertThat(SecureClient.children("/", address, trustStore, clientKey)).contains("zookeeper");
        assertThatThrownBy(() -> SecureClient.children("/", address, trustStore))
                .isInstanceOf(IOException.class);
        assertThatThrownBy(() -> SecureClient.children("/", address, trustStore, untrustedKey))
                .isInstanceOf(IOException.class);

        // When the Secret is deleted, then the servers keep their certificate, even after a restart
        STAGE.client()
                .secrets()
                .inNamespace(STAGE.namespace())
                .withName("solr-quorum-tls")
                .delete();
        STAGE.awaitSettled(
                solr,
                STAGE.push(STAGE.file("solr", 3)
                        .with("tls: {quorum: true, client: {authentication: Need}}")
                        .maxClientConnections(75)));
        assertThat(solr.pods().addresses().values()).allMatch(TlsIT::speaksTls);
    }

    /** Walks through the three steps to make TLS mandatory for clients, then makes it optional again. */
    @Test
    @Order(8)
    void plaintextPortClosesAfterItsLastClientDisconnects(@TempDir Path directory) throws Exception {
        STAGE.applySecret("pinot-client-tls", AUTHORITY.issueFor("pinot", "pinot.example"));
        EnsembleFile file = STAGE.file("pinot", 3);
        EnsembleFile required = file.with("tls: {client: {authentication: Need, required: true}}");
        Ensemble pinot = STAGE.create(file.with("tls: {client: {authentication: Need}}"));
        Path trustStore = Files.writeString(directory.resolve("authority.pem"), AUTHORITY.pem());
        Path clientKey = Files.writeString(directory.resolve("own.pem"), keyStore(AUTHORITY.issue()));
        String plain = pinot.clientAddress();
        Instant start = Instant.now();

        // When TLS is required, then plaintext clients are reported but stay connected
        String pushedCommit;
        try (LongSession client = LongSession.open(plain)) {
            pushedCommit = STAGE.push(required);
            assertThat(STAGE.awaitGate(pinot, pushedCommit, "plain-clients"))
                    .contains("clients are connected to port 2181", "(sessions: 1)");
            assertThat(client.isAlive()).isTrue();
        }

        // When they have disconnected, then the port is closed without a restart
        STAGE.awaitSettled(pinot, pushedCommit);
        assertThat(pinot.pods().since(start).takedowns()).isEmpty();
        assertThat(pinot.pods().addresses().values()).noneMatch(TlsIT::acceptsPlain);
        assertThat(SecureClient.children("/", plain + ":2281", trustStore, clientKey))
                .contains("ensembled");

        // And everything else works without that port: a rolling restart, a new member and a new certificate
        STAGE.awaitSettled(pinot, STAGE.push(required.maxClientConnections(76)));
        assertThat(pinot.pods().since(start).takedowns()).hasSize(3).allSatisfy(RollIT::evictedWhileTheOthersWereUp);
        STAGE.applySecret("pinot-client-tls", AUTHORITY.issueFor("pinot"));
        pushedCommit = STAGE.push(required.maxClientConnections(76).voters(4).with("allow: {evenVoters: true}"));
        assertThat(STAGE.awaitGate(pinot, pushedCommit, "certificate")).contains("is missing names", ": pinot.example");
        STAGE.applySecret("pinot-client-tls", AUTHORITY.issueFor("pinot", "pinot.example"));
        STAGE.awaitSettled(pinot, pushedCommit);
        assertThat(pinot.pods().addresses().values()).hasSize(4).noneMatch(TlsIT::acceptsPlain);

        // When the TLS port is removed, then the change is rejected, because clients would have no port left
        assertThat(STAGE.awaitGate(pinot, STAGE.push(file), "refused"))
                .contains("first set spec.tls.client.required to false");
        start = Instant.now();
        STAGE.awaitSettled(
                pinot,
                STAGE.push(file.with("tls: {client: {authentication: Need}}")
                        .maxClientConnections(76)
                        .voters(4)
                        .with("allow: {evenVoters: true}")));
        assertThat(pinot.pods().since(start).takedowns()).isEmpty();
        assertThat(pinot.pods().addresses().values()).allMatch(TlsIT::acceptsPlain);
    }

    private static boolean acceptsPlain(String address) {
        return FourLetterWordSender.peerState(address).isPresent();
    }

    private static void renew(Map<String, String> data) {
        Map<String, Optional<BigInteger>> before = serials();
        STAGE.applySecret(QUORUM, data);
        await("each server presents the renewed certificate")
                .atMost(Duration.ofMinutes(4))
                .until(() -> serials().entrySet().stream()
                        .noneMatch(server -> server.getValue().isEmpty()
                                || before.getOrDefault(server.getKey(), Optional.empty())
                                        .equals(server.getValue())));
    }

    private static Map<String, Optional<BigInteger>> serials() {
        return ensemble.pods().addresses().values().stream()
                .collect(Collectors.toMap(address -> address, address -> Handshake.certificate(address, ELECTION_PORT)
                        .map(X509Certificate::getSerialNumber)));
    }

    private static boolean speaksTls(String address) {
        return Handshake.certificate(address, ELECTION_PORT).isPresent();
    }
}
