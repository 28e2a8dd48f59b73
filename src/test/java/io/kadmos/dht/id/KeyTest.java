package io.kadmos.dht.id;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeyTest {

    @Test
    void comparesByteByByte() {
        assertThat(Key.of("Ä")).isEqualTo(Key.ofUtf8(new byte[]{(byte) 0xc3, (byte) 0x84}));
        assertThat(Key.of("a")).isNotEqualTo(Key.of("A"));
        assertThat(Key.of("a")).isLessThan(Key.of("ä"));
    }

    @Test
    void takesOneTo512BytesOfUtf8() {
        assertThat(Key.of("x".repeat(512)).length()).isEqualTo(512);
        assertThatThrownBy(() -> Key.of("x".repeat(513))).hasMessageContaining("1 to 512 bytes, not 513");
        assertThatThrownBy(() -> Key.of("")).hasMessageContaining("not 0");
        assertThatThrownBy(() -> Key.ofUtf8(new byte[]{(byte) 0xff})).hasMessageContaining("UTF-8");
    }

    @Test
    void anIdempotencyRecordKeyLiesInTheRequestedSlot() {
        Key idempotencyRecord = Key.searchIdempotencyRecord("b", new IdPrefix(12, 5));
        assertThat(idempotencyRecord.id().high() >>> 52).isEqualTo(5);
        assertThat(idempotencyRecord).isEqualTo(Key.searchIdempotencyRecord("b", new IdPrefix(12, 5)))
                .isNotEqualTo(Key.searchIdempotencyRecord("c", new IdPrefix(12, 5)));
        assertThat(idempotencyRecord.isInternal()).isTrue();
        assertThat(Key.of("a").isInternal()).isFalse();
    }

    /** Older versions place every key by its SHA-1 hash, and do not serve a key that is placed elsewhere. */
    @Test
    void anIdempotencyRecordKeyIsPlacedLikeAnyOther() throws NoSuchAlgorithmException {
        Key idempotencyRecord = Key.searchIdempotencyRecord("b", new IdPrefix(1, 1));
        assertThat(idempotencyRecord.id().toBytes())
                .isEqualTo(MessageDigest.getInstance("SHA-1")
                        .digest(idempotencyRecord.text().getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void searchesForTheSameKeyAsOlderVersions() {
        assertThat(Key.searchIdempotencyRecord("b", new IdPrefix(12, 5)).text()).isEqualTo("\0b0000012e");
    }

    @Test
    void takesTheSlotFromTheTextAndTheRestOfTheIdFromTheHash() {
        Key key = Key.idempotencyRecord("b", new IdPrefix(12, 0xabc));
        assertThat(key.text()).isEqualTo("\0ib0abcb");
        assertThat(key.id().hex()).isEqualTo("abc" + Id.ofKey(key.utf8()).hex().substring(3));
        for (int bits = 1; bits <= 16; bits++) {
            for (int slot : List.of(0, 1, (1 << bits) - 1)) {
                assertThat(Key.idempotencyRecord("b", new IdPrefix(bits, slot)).id().high() >>> (64 - bits))
                        .isEqualTo(slot);
            }
        }
    }

    @Test
    void placesAKeyThatNamesNoSlotByItsHash() {
        assertThat(Stream.of("iib0abcb", "\0", "\0i", "\0ib0ab", "\0ib0aäb", "\0ub0abcb", "\0tb0abcb", "\0rb0abcb")
                .map(Key::of)).allMatch(key -> key.id().equals(Id.ofKey(key.utf8())));
    }

    @Test
    void doesNotShowItselfInLogs() {
        assertThat(Key.of("secret")).asString().doesNotContain("secret").contains(Key.of("secret").id().shortHex());
    }
}
