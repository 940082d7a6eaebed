package dev.ensembled.local;

import dev.ensembled.local.process.Security;
import dev.ensembled.local.process.ServerConfiguration;
import dev.ensembled.local.process.Supervisor;
import dev.ensembled.reconciler.cycle.Outcome;
import dev.ensembled.reconciler.desired.CertificateUse;
import dev.ensembled.reconciler.desired.Desired;
import dev.ensembled.reconciler.desired.ObjectNames;
import dev.ensembled.reconciler.desired.QuorumTls;
import dev.ensembled.reconciler.desired.QuorumTls.Peer;
import dev.ensembled.reconciler.desired.SaslUsers;
import dev.ensembled.reconciler.desired.ServerTls;
import dev.ensembled.reconciler.desired.SuperPassword;
import dev.ensembled.reconciler.observed.Member;
import dev.ensembled.zookeeper.credentials.ServerCertificates;
import dev.ensembled.zookeeper.credentials.UserSecrets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/** Computes the desired configuration of an ensemble's servers. */
record DesiredConfiguration(LocalSecrets secrets, ServerCertificates certificates, UserSecrets users) {

    /** Differs from every digest, so that a configuration without a password is outdated. */
    private static final String NO_DIGEST = "to be generated";

    /** Validates the Secrets that the spec refers to, and writes the files that the servers need from them. */
    Outcome ensureSecrets(Desired desired, Optional<AppliedConfiguration> applied, Supervisor supervisor) {
        return users.check(desired)
                .and(certificates.ensure(
                        desired, AppliedConfiguration.certificates(applied), () -> supervisor.aspects(desired.id())));
    }

    /**
     * Returns the configuration for servers that start now. It may be an intermediate one, because turning quorum TLS
     * on or off takes several rolling restarts.
     *
     * @param superUser the password of the super user; empty if it has not been generated yet
     */
    ServerConfiguration now(
            Desired desired,
            Optional<SuperPassword> superUser,
            Optional<AppliedConfiguration> applied,
            List<Member> members) {
        List<Peer> peers = members.stream()
                .flatMap(member -> member.instance().stream())
                .map(instance -> new Peer(QuorumTls.of(instance.aspects()), instance.ready()))
                .toList();
        QuorumTls mode = QuorumTls.now(
                applied.map(last -> QuorumTls.of(last.target().aspects())),
                peers,
                applied.map(AppliedConfiguration::replicas).orElse(0),
                QuorumTls.of(desired.spec()));
        return of(desired, superUser, mode);
    }

    /** Returns the configuration that the servers have once all rolling restarts are done. */
    ServerConfiguration last(Desired desired, Optional<SuperPassword> superUser) {
        return of(desired, superUser, QuorumTls.of(desired.spec()));
    }

    private ServerConfiguration of(Desired desired, Optional<SuperPassword> superUser, QuorumTls mode) {
        ObjectNames names = ObjectNames.of(desired);
        ServerTls tls =
                certificates.withCertificates(desired, ServerTls.of(desired).withQuorum(mode));
        Function<CertificateUse, String> stores =
                use -> secrets.generatedDirectory(desired.id().namespace(), names.stores(use))
                        .toString();
        SaslUsers saslUsers =
                users.of(desired, superUser.map(SuperPassword::text).orElse(""), Optional.empty());
        Map<String, String> passwords = new TreeMap<>(users.passwords(desired));
        if (saslUsers.used()) {
            superUser.ifPresent(password -> passwords.put(SaslUsers.ENSEMBLED, password.login()));
        }
        String superDigest =
                superUser.map(password -> "super:" + password.digest()).orElse(NO_DIGEST);
        return ServerConfiguration.of(
                desired, superDigest, Security.of(tls, tls.settings(stores), saslUsers, passwords));
    }
}
