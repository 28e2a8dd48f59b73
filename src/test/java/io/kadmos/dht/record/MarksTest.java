package io.kadmos.dht.record;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.dht.record.Marks.CacheEntry;

final class MarksTest {

    private static final String LEASE = "0123456789abcdef";
    private static final List<String> PARTS = List.of("", " ", ";", "; ", ";x=1", ";kadmos-mtime=5",
            ";kadmos-mtime=-007", ";kadmos-mtime=", ";kadmos-cache=1", ";kadmos-lock=1", ";kadmos-lease=" + LEASE,
            ";kadmos-lease=1", ";kadmos-prev=none");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a/b;x=1                                           | a/b;x=1            |    | Plain[]
            a/b;kadmos-mtime=-5                               | a/b                | -5 | Plain[]
            a/b;kadmos-mtime=x                                | a/b;kadmos-mtime=x |    | Plain[]
            a/b;kadmos-cache=1                                | a/b                |    | CacheEntry[hasOwnTtl=false]
            a/b; ;kadmos-cache=1                              | a/b                |    | CacheEntry[hasOwnTtl=true]
            a/b;kadmos-mtime=5; ;kadmos-cache=1               | a/b                | 5  | CacheEntry[hasOwnTtl=true]
            a/b;kadmos-lock=1                                 | a/b                |    | Lock[lease=null]
            a/b;kadmos-lease=0123456789abcdef;kadmos-lock=1   | a/b                |    | Lock[lease=0123456789abcdef]
            a/b;kadmos-lease=1;kadmos-lock=1                  | a/b;kadmos-lease=1 |    | Lock[lease=null]
            """)
    void parsesEachStoredForm(String stored, String mediaType, Long seconds, String role) {
        Marks marks = Marks.parse(stored);
        assertThat(marks.mediaType()).isEqualTo(mediaType);
        assertThat(marks.fileTime().map(Instant::getEpochSecond).orElse(null)).isEqualTo(seconds);
        assertThat(marks.role()).hasToString(role);
        assertThat(marks.visible()).isEqualTo(role.startsWith("Lock") ? stored : mediaType);
        assertThat(marks.holdsLease(LEASE)).isEqualTo(role.contains(LEASE));
        assertThat(marks.holdsLease("f".repeat(16))).isFalse();
    }

    @Test
    void everySequenceOfMarksPrintsBackUnchanged() {
        assertThat(sequences()).allMatch(stored -> Marks.parse(stored).stored().equals(stored));
    }

    @Test
    void neitherAClientNorACopyStoresARole() {
        for (String stored : sequences()) {
            String sent = Marks.removeAll(stored);
            assertThat(Marks.parse(sent)).isEqualTo(new Marks(sent, null, null, new Marks.Plain()));
            assertThat(Marks.parse(Marks.parse(stored).asPlain().stored()).role()).isEqualTo(new Marks.Plain());
        }
    }

    @Test
    void aLinkIsInvisibleIsLeftOutWithoutSpaceAndIsNotCopied() {
        Marks linked = Marks.parse(Marks.parse("a/b;kadmos-mtime=5").after(LEASE).stored());

        assertThat(linked.previous()).isEqualTo(LEASE);
        assertThat(linked.visible()).isEqualTo("a/b");
        assertThat(linked.asPlain().stored()).isEqualTo("a/b;kadmos-mtime=5");
        assertThat(Marks.parse("a/" + "b".repeat(96)).after(LEASE).previous()).isEqualTo(LEASE);
        assertThat(Marks.parse("a/" + "b".repeat(97)).after(LEASE).previous()).isNull();
    }

    @Test
    void aMediaTypeThatEndsWithAnEmptyParameterDoesNotClaimAnOwnTtl() {
        assertThat(Marks.parse(Marks.parse("a/b; ").asCacheEntry(new CacheEntry(false)).stored()).hasCacheExpiry())
                .isTrue();
    }

    @Test
    void eachMarkShortensTheLongestMediaType() {
        Marks plain = Marks.parse("a/b");
        assertThat(List.of(plain, plain.withFileTime(5), plain.asCacheEntry(new CacheEntry(false)), plain.asLock(null),
                plain.asLock(LEASE))).map(Marks::maxMediaTypeLength).containsExactly(127, 112, 112, 112, 82);
    }

    @Test
    void aCacheEntryRecordsAnOwnTtlOnlyIfThatFits() {
        assertThat(List.of(110, 111, 112, 113))
                .map(length -> Marks.parse("a".repeat(length)).asCacheEntry(new CacheEntry(true)))
                .map(marks -> marks.hasCacheExpiry() + " " + marks.fits())
                .containsExactly("false true", "true true", "true true", "true false");
    }

    private static List<String> sequences() {
        List<String> all = List.of("a/b");
        for (int i = 0; i < 4; i++) {
            all = all.stream().flatMap(start -> PARTS.stream().map(start::concat)).toList();
        }
        return all;
    }
}
