package io.kadmos.http.common;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PercentEncodingTest {

    @ParameterizedTest
    @ValueSource(strings = {"", "/kv/a", "key=%C3%BC&x=%f0%9f%98%80", "100%", "a=%zz", "%", "%c", "%00"})
    void takesText(String raw) {
        assertThat(PercentEncoding.isUtf8(raw)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"%ff", "a%C3", "%C3%", "%C3a", "/cluster/%ff", "k=%c0%af", "k=%ed%a0%80", "k=%f4%90%80%80",
            "k=\u00ff"})
    void refusesOtherBytes(String raw) {
        assertThat(PercentEncoding.isUtf8(raw)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"%", "/a%", "/a%c", "/;b=%zz", "/%%41", "/%4g"})
    void findsBrokenEscapes(String raw) {
        assertThat(PercentEncoding.isBroken(raw)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/a", "/%41", "/%25zz", "/%ff"})
    void findsNoBrokenEscapeInValidText(String raw) {
        assertThat(PercentEncoding.isBroken(raw)).isFalse();
    }

    @Test
    void acceptsEmptyInput() {
        assertThat(PercentEncoding.isUtf8(null)).isTrue();
    }
}
