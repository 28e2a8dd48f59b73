package io.kadmos.dht.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Key;

class KeyRangesTest {

    private static final KeyRange USERS = KeyRange.of("users/", "/");

    @Test
    void aRangeHasTheKeysWithItsPrefixInTheOrderOfTheirBytes() {
        KeyRange range = KeyRange.of("b", "");
        assertThat(Stream.of("a", "b", "b\u0000", "bz", "b\uffff", "c").filter(key -> isIn(range, key)))
                .containsExactly("b", "b\u0000", "bz", "b\uffff");
        assertThat(Stream.of("b", "b0", "b1", "b10", "b2").filter(key -> isIn(range.after("b1"), key)))
                .containsExactly("b10", "b2");
        assertThat(isIn(KeyRange.of("", ""), "\udbff\udfff")).as("the greatest key").isTrue();
    }

    @Test
    void anUpperBoundIsExclusiveAndHoldsInEveryPart() {
        KeyRanges ranges = KeyRanges.of(KeyRange.of("", "").before("b1"), List.of("a", "b", "b2", "c")).after("a0");

        assertThat(Stream.of("a0", "a1", "b", "b0z", "b1", "b10", "b2", "c")
                .filter(key -> ranges.parts().stream().anyMatch(part -> isIn(part, key))))
                .containsExactly("a1", "b", "b0z");
        assertThat(USERS.before("v").end()).isEqualTo(USERS.end());
        assertThat(USERS.before("users/").isEmpty()).isTrue();
    }

    @Test
    void aRangeContinuesAfterAllKeysOfAFolder() {
        KeyRange rest = USERS.after("users/4/");
        assertThat(Stream.of("users/4", "users/4/", "users/4/name", "users/40", "users/5/a")
                .filter(key -> isIn(rest, key))).containsExactly("users/40", "users/5/a");
        assertThat(isIn(USERS.after("users/4/name"), "users/4/zip")).as("a client may begin anywhere").isTrue();
    }

    @Test
    void aFolderEndsWithTheFirstDelimiterAfterThePrefix() {
        assertThat(USERS.folder(Key.of("users/4/address/city"))).isEqualTo(bytes("users/4/"));
        assertThat(USERS.folder(Key.of("users/4"))).isNull();
        assertThat(KeyRange.of("a", "--").folder(Key.of("a-b--c"))).isEqualTo(bytes("a-b--"));
        assertThat(KeyRange.of("users/", "").folder(Key.of("users/4/name"))).isNull();
    }

    @Test
    void aPointIsNamedByWhatLiesBeforeIt() {
        assertThat(KeyRange.lastBefore(KeyRange.justAfter(Key.of("k")))).isEqualTo("k");
        assertThat(KeyRange.lastBefore(KeyRange.afterPrefix(bytes("users/4/")))).isEqualTo("users/4/");
        assertThat(KeyRange.lastBefore(KeyRange.afterPrefix(bytes("caf\u00e9")))).isEqualTo("caf\u00e9");
    }

    @Test
    void aClientListsThePartsThatItMayRead() {
        assertThat(prefixes(USERS, "")).containsExactly("users/");
        assertThat(prefixes(USERS, "users/")).containsExactly("users/");
        assertThat(prefixes(USERS, "users/4", "users/5")).as("one begins where the other ends")
                .containsExactly("users/4", "users/5");
        assertThat(prefixes(USERS, "users/5", "users/4/", "photos/", "users/42", "users/4/name"))
                .containsExactly("users/4/", "users/42", "users/5");
        assertThat(prefixes(USERS, "photos/")).isEmpty();
        String longest = "users/" + "x".repeat(Key.MAX_BYTES - "users/".length());
        assertThat(prefixes(USERS, longest)).containsExactly(longest);
        assertThat(prefixes(USERS, longest + "x")).as("longer than any key").isEmpty();
        assertThat(prefixes(USERS.after("users/42"), "users/4/", "users/5")).as("what is over")
                .containsExactly("users/5");
        assertThat(prefixes(USERS.from(USERS.end()), "")).isEmpty();
    }

    @Test
    void aFolderReachesAcrossTheParts() {
        KeyRanges ranges = KeyRanges.of(USERS, List.of("users/4/a", "users/4/b", "users/5"));
        assertThat(ranges.after("users/4/").parts()).extracting(KeyRange::prefix).containsExactly(bytes("users/5"));
    }

    private static List<String> prefixes(KeyRange range, String... readable) {
        return KeyRanges.of(range, List.of(readable)).parts().stream()
                .map(part -> new String(part.prefix().array(), UTF_8)).toList();
    }

    private static boolean isIn(KeyRange range, String key) {
        return KeyRange.compare(bytes(key), range.from()) >= 0 && KeyRange.compare(bytes(key), range.end()) < 0;
    }

    private static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(UTF_8));
    }
}
