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

/** The configuration with which the servers of an ensemble should run. */
record WantedConfiguration(LocalSecrets secrets, ServerCertificates certificates, UserSecrets users) {

    /** Differs from every digest, so that a configuration without a password is outdated. */
    private static final String NO_DIGEST = "to be generated";

    /** Checks the Secrets that the spec asks for, and writes what servers read of them. */
    Outcome ensureSecrets(Desired desired, Optional<AppliedConfiguration> applied, Supervisor supervisor) {
        return users.check(desired)
                .and(certificates.ensure(
                        desired, AppliedConfiguration.certificates(applied), () -> supervisor.aspects(desired.id())));
    }

    /**
     * Returns the configuration for servers that start now: TLS between the servers is turned on and off in several rolls.
     *
     * @param superUser the password of the super user; empty if it has not been made yet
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

    /** Returns the configuration that servers have in the end. */
    ServerConfiguration last(Desired desired, Optional<SuperPassword> superUser) {
        return of(desired, superUser, QuorumTls.of(desired.spec()));
    }

    private ServerConfiguration of(Desired desired, Optional<SuperPassword> superUser, QuorumTls mode) {
        ObjectNames names = ObjectNames.of(desired);
        ServerTls tls =
                certificates.withCertificates(desired, ServerTls.of(desired).withQuorum(mode));
        Function<CertificateUse, String> stores = use ->
                secrets.written(desired.id().namespace(), names.stores(use)).toString();
        SaslUsers wanted = users.of(desired, superUser.map(SuperPassword::text).orElse(""), Optional.empty());
        Map<String, String> passwords = new TreeMap<>(users.passwords(desired));
        if (wanted.used()) {
            superUser.ifPresent(password -> passwords.put(SaslUsers.ENSEMBLED, password.login()));
        }
        String superDigest =
                superUser.map(password -> "super:" + password.digest()).orElse(NO_DIGEST);
        return ServerConfiguration.of(desired, superDigest, Security.of(tls, tls.settings(stores), wanted, passwords));
    }
}
