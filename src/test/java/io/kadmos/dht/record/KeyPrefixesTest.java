package io.kadmos.dht.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Key;

class KeyPrefixesTest {

    @Test
    void fewPrefixesStayAsTheyAre() {
        KeyPrefixes some = covering(Stream.of("users/", "locks/a", "users/4", "z"));
        assertThat(some.prefixes()).containsExactly(bytes("locks/a"), bytes("users/"), bytes("z"));
        assertThat(some.cover(Key.of("users/77"))).isTrue();
        assertThat(some.cover(Key.of("locks/ab"))).isTrue();
        assertThat(some.cover(Key.of("locks/b"))).isFalse();
        assertThat(some.cover(bytes("users"))).isFalse();
        assertThat(some.cover(bytes("users/"))).isTrue();
        assertThat(some.cover(bytes("users/77"))).isTrue();
        assertThat(KeyPrefixes.NONE.cover(Key.of("a"))).isFalse();
    }

    @Test
    void keepsTheMaximumNumberOfPrefixesUnchanged() {
        List<String> most = IntStream.range(0, KeyPrefixes.MAX_PREFIXES).mapToObj(i -> "locks/%02d".formatted(i))
                .toList();
        assertThat(covering(most.stream()).prefixes()).containsExactlyElementsOf(
                most.stream().map(KeyPrefixesTest::bytes).toList());
    }

    @Test
    void manyPrefixesBecomeShorterOnesThatCoverAll() {
        List<String> keys = IntStream.range(0, 10_000).mapToObj(i -> "locks/%04d".formatted(i)).toList();
        KeyPrefixes covering = covering(keys.stream());
        assertThat(covering.prefixes()).hasSize(10).contains(bytes("locks/7"));
        assertThat(keys).allMatch(key -> covering.cover(Key.of(key)));
        assertThat(covering.cover(Key.of("users/1"))).isFalse();
    }

    @Test
    void keysWithNothingInCommonAreCoveredByThePrefixOfAll() {
        KeyPrefixes covering = covering(IntStream.range(0, 100).mapToObj(i -> Character.toString(0x4e00 + 64 * i)));
        assertThat(covering.prefixes()).hasSizeLessThanOrEqualTo(KeyPrefixes.MAX_PREFIXES);
        assertThat(covering.cover(Key.of(Character.toString(0x4e00 + 64 * 99)))).isTrue();
    }

    @Test
    void aMessageMayNotNameMore() {
        List<Bytes> many = IntStream.rangeClosed(0, KeyPrefixes.MAX_PREFIXES).mapToObj(i -> bytes("k" + i)).toList();
        assertThatThrownBy(() -> new KeyPrefixes(many)).isInstanceOf(IllegalArgumentException.class);
    }

    private static KeyPrefixes covering(Stream<String> wanted) {
        return KeyPrefixes.covering(wanted.map(KeyPrefixesTest::bytes).toList());
    }

    private static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(UTF_8));
    }
}
