package io.kadmos.config.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests which cluster secret a node uses. */
final class KeyringSourceTest {

    private int drawn;

    @Test
    void aNodeThatIsAloneGeneratesASecret() {
        keys(null, false);
        assertThat(drawn).isEqualTo(1);
    }

    @Test
    void aConfiguredSecretOverridesTheGeneratedOne() {
        keys("sixteen characters", false);
        assertThat(drawn).isZero();
    }

    @Test
    void generatesNoSecretInInsecureMode() {
        keys(null, true);
        assertThat(drawn).isZero();
    }

    private void keys(@Nullable String secret, boolean insecure) {
        KeyringSource source = KeyringSource.of(new KadmosSettings.Cluster("kadmos", List.of(), secret, null), insecure,
                () -> {
                    drawn++;
                    return "0123456789abcdef";
                });
        assertThat(source.keyring()).isNotNull();
    }
}
