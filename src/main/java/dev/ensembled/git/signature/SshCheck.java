package dev.ensembled.git.signature;

import java.security.PublicKey;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.config.keys.OpenSshCertificate;

/**
 * Verifies an SSH signature against {@code allowed_signers} and {@code revoked_keys}. An SSH signature has no
 * timestamp, so the key must be valid at the object's time. Because the author chooses that time, the key must also be
 * valid now.
 */
record SshCheck(TrustedKeys.SshKeys keys, Instant now) {

    Verdict.Verified of(SignedObject object) throws SignatureRejectedException {
        SshSignature signature = SshSignature.parse(object.signature());
        signature.verify(object.payload());
        requireNotRevoked(signature.signingKey());
        if (!signature.namespace().equals(SshSignature.GIT)) {
            throw new SignatureRejectedException(
                    Reason.WRONG_NAMESPACE, "namespace \"" + signature.namespace() + "\", " + signature.keyName());
        }
        List<Instant> times = List.of(object.time(), now);
        if (signature.key() instanceof OpenSshCertificate certificate) {
            return verifyCertificate(new SshCertificate(certificate), times);
        }
        AllowedSigner line = allowed(signature.key(), false, times);
        return new Verdict.Verified(line.principals().toString(), KeyUtils.getFingerPrint(signature.key()));
    }

    private Verdict.Verified verifyCertificate(SshCertificate certificate, List<Instant> times)
            throws SignatureRejectedException {
        certificate.verify();
        requireNotRevoked(certificate.authority());
        AllowedSigner line = allowed(certificate.authority(), true, times);
        certificate.requireValidAt(times);
        return new Verdict.Verified(
                certificate.principal(line.principals()), KeyUtils.getFingerPrint(certificate.signingKey()));
    }

    private void requireNotRevoked(PublicKey key) throws SignatureRejectedException {
        if (keys.revoked().contains(SshSignature.text(key))) {
            throw new SignatureRejectedException(Reason.REVOKED_KEY, SshSignature.name(key) + " is in revoked_keys");
        }
    }

    /** Returns the first line that allows the key. If none does, throws the rejection from the key's first line. */
    private AllowedSigner allowed(PublicKey key, boolean authority, List<Instant> times)
            throws SignatureRejectedException {
        SshPublicKeyText text = SshSignature.text(key);
        SignatureRejectedException first = null;
        for (AllowedSigner line : keys.allowed()) {
            if (line.authority() == authority && line.key().equals(text)) {
                Optional<SignatureRejectedException> rejection = rejection(line, key, times);
                if (rejection.isEmpty()) {
                    return line;
                }
                first = first == null ? rejection.get() : first;
            }
        }
        throw first != null
                ? first
                : new SignatureRejectedException(
                        Reason.UNKNOWN_KEY,
                        (authority ? "certificate of the authority " : "") + SshSignature.name(key));
    }

    private static Optional<SignatureRejectedException> rejection(
            AllowedSigner line, PublicKey key, List<Instant> times) {
        String name = SshSignature.name(key);
        if (line.namespaces().filter(all -> !all.match(SshSignature.GIT)).isPresent()) {
            return Optional.of(new SignatureRejectedException(
                    Reason.WRONG_NAMESPACE,
                    name + " may sign only for \"" + line.namespaces().get() + "\" by allowed_signers"));
        }
        if (line.validAfter()
                .filter(from -> times.stream().anyMatch(time -> time.isBefore(from)))
                .isPresent()) {
            return Optional.of(new SignatureRejectedException(
                    Reason.NOT_YET_VALID,
                    name + ", which is valid after " + line.validAfter().get()));
        }
        if (line.validBefore()
                .filter(end -> times.stream().anyMatch(time -> time.isAfter(end)))
                .isPresent()) {
            return Optional.of(new SignatureRejectedException(
                    Reason.EXPIRED_KEY,
                    name + ", which is valid before " + line.validBefore().get()));
        }
        return Optional.empty();
    }
}
