package dev.ensembled.kubernetes.act;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ensembled.reconciler.desired.ObjectNames;
import dev.ensembled.reconciler.spec.model.EnsembleId;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.security.NoSuchAlgorithmException;
import java.util.Map;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.junit.jupiter.api.Test;

class SuperSecretTest {
    private static final ObjectNames NAMES = new ObjectNames(new EnsembleId("streaming", "kafka"));

    @Test
    void secretDigestEqualsTheDigestOfZooKeeper() throws NoSuchAlgorithmException {
        SuperSecret secret = new SuperSecret(SuperSecret.create(NAMES, 0));

        assertThat(secret.passwords()).hasSize(1).allSatisfy(password -> assertThat(password)
                .hasSizeGreaterThan(40));
        assertThat("super:" + secret.digest().orElseThrow())
                .isEqualTo(DigestAuthenticationProvider.generateDigest(
                        "super:" + secret.passwords().get(0)));
    }

    @Test
    void secretOptsOutOfOtherToolsEvenIfItIsOlder() {
        Secret made = SuperSecret.create(NAMES, 0);
        Secret former = new SecretBuilder(made)
                .editMetadata()
                .withAnnotations(Map.of("ensembled.dev/rotation", "0"))
                .endMetadata()
                .build();

        assertThat(new SuperSecret(made).hasOptOut()).isTrue();
        assertThat(new SuperSecret(former).hasOptOut()).isFalse();
        SuperSecret renewed = new SuperSecret(new SuperSecret(former).renewed(0));
        assertThat(renewed.hasOptOut()).isTrue();
        assertThat(renewed.passwords()).isEqualTo(new SuperSecret(made).passwords());
    }

    @Test
    void secretOfAnEarlierVersionGetsALoginForServersThatRequireSasl() {
        Secret made = SuperSecret.create(NAMES, 0);
        Secret former = new SecretBuilder(made).removeFromData("login").build();

        assertThat(new SuperSecret(made).hasLogin()).isTrue();
        assertThat(new SuperSecret(former).hasLogin()).isFalse();
        assertThat(new SuperSecret(new SuperSecret(former).renewed(0)).hasLogin())
                .isTrue();
        assertThat(made.getData().get("login"))
                .isNotEqualTo(new SuperSecret(made).renewed(1).getData().get("login"));
    }

    @Test
    void passwordsAreUnique() {
        assertThat(new SuperSecret(SuperSecret.create(NAMES, 0)).passwords())
                .isNotEqualTo(new SuperSecret(SuperSecret.create(NAMES, 0)).passwords());
    }

    @Test
    void aRotationKeepsThePasswordThatServersStillHave() {
        SuperSecret first = new SuperSecret(SuperSecret.create(NAMES, 0));

        SuperSecret second = new SuperSecret(first.renewed(1));

        assertThat(second.passwords()).hasSize(2).endsWith(first.passwords().get(0));
        assertThat(second.digest()).isNotEqualTo(first.digest());
        assertThat(second.rotation()).isEqualTo(1);
        assertThat(second.isConsistent()).isTrue();
    }

    @Test
    void changedDigestIsRecomputedFromTheSamePassword() {
        Secret made = SuperSecret.create(NAMES, 3);
        Secret changed =
                new SecretBuilder(made).addToData(Map.of("digest", "eA==")).build();

        assertThat(new SuperSecret(changed).isConsistent()).isFalse();
        SuperSecret renewed = new SuperSecret(new SuperSecret(changed).renewed(3));

        assertThat(renewed.digest()).isEqualTo(new SuperSecret(made).digest());
        assertThat(renewed.passwords()).isEqualTo(new SuperSecret(made).passwords());
    }

    @Test
    void secretTextRevealsNothing() {
        SuperSecret secret = new SuperSecret(SuperSecret.create(NAMES, 0));

        assertThat(secret.toString())
                .doesNotContain(secret.passwords().get(0), secret.digest().orElseThrow());
    }
}
