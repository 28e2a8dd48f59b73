package io.kadmos.dht.register;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;

class RegisterSettingsTest {

    @Test
    void takesOtherBoundsOfMemoryAndKeepsItsIntervals() {
        assertThat(new RegisterSettings(ofSeconds(1), ofSeconds(2), 3, 4, 7, LargeValueSettings.DEFAULT).within(5, 6))
                .isEqualTo(new RegisterSettings(ofSeconds(1), ofSeconds(2), 5, 6, 7, LargeValueSettings.DEFAULT));
    }

    @Test
    void needsSpaceForRowsAndForValues() {
        assertThatIllegalArgumentException().isThrownBy(() -> RegisterSettings.DEFAULT.within(0, 1));
        assertThatIllegalArgumentException().isThrownBy(() -> RegisterSettings.DEFAULT.within(1, 0));
    }
}
