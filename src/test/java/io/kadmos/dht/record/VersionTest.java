package io.kadmos.dht.record;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VersionTest {

    @Test
    void distinguishesExpiryFromDeletion() {
        assertThat(Version.ofExpiry(5).isOfExpiry()).isTrue();
        assertThat(new Version(5, 1).isOfExpiry()).isFalse();
    }

    @Test
    void isWrittenAndReadAsThirtyTwoHexadecimalDigits() {
        Version version = new Version(0x0123456789abcdefL, -2);
        assertThat(version.text()).isEqualTo("0123456789abcdeffffffffffffffffe");
        assertThat(Version.parse(version.text())).contains(version);
    }

    @Test
    void isOrderedByItsTimestampAndThenByItsUnsignedWriter() {
        assertThat(new Version(1, -1)).isGreaterThan(new Version(1, 1)).isLessThan(new Version(2, 0));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "00", "/", ":", "`", "g", "A"})
    void noOtherLengthAndNoOtherCharacterIsRead(String end) {
        assertThat(Version.parse("0".repeat(31) + end)).isEmpty();
    }
}
