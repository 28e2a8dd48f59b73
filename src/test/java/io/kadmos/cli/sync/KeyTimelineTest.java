package io.kadmos.cli.sync;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.cli.sync.KeyTimeline.Write;
import io.kadmos.format.Json;

/**
 * A write is its time in seconds, what it has replaced ({@code +} for nothing, {@code ?} if unknown), and one of
 * {@code copy:TIME}, {@code deletion}, {@code current} and {@code trim}. The prefix {@code u} marks an undated version.
 */
final class KeyTimelineTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            replaced                        | 10 + copy:19, 20 10 current                  | 19 | 10
            not yet created                 | 10 + copy:19, 20 10 current                  | 9  | absent
            deleted later                   | 10 + copy:19, 20 10 deletion                 | 15 | 10
            between a deletion and a put    | 10 + copy:19, 20 10 deletion, 21 + current   | 20 | absent
            copy trimmed                    | 20 10 deletion, 30 + current                 | 15 | unknown
            before a trimmed copy           | 20 10 deletion, 30 + current                 | 5  | unknown
            a creation inside a trim        | 20 + copy:29, 30 20 current, 30 ? trim       | 15 | unknown
            a late copy inside a trim       | 20 + copy:29, 30 20 current, 30 ? trim       | 25 | 20
            a deletion after a trim         | 20 ? trim, 20 + copy:29, 30 20 deletion      | 35 | absent
            copy expired before             | 20 10 copy:29, 30 20 deletion                | 25 | 20
            gap after the time              | 10 + copy:19, 20 10 copy:29, 40 30 current   | 15 | 10
            gap directly after a copy       | 10 + copy:19, 40 30 current                  | 15 | unknown
            old copy before a linked write  | 10 ? copy:19, 20 10 current                  | 15 | 10
            old copies without links        | 10 ? copy:19, 20 ? copy:29, 30 20 current    | 15 | unknown
            before an old copy              | 10 ? copy:19, 20 10 current                  | 5  | unknown
            unrecorded deletion may follow  | 10 + copy:19                                 | 25 | unknown
            unrecorded deletion is past     | 10 + copy:19                                 | 80 | absent
            restored copy                   | 10 + copy:500, 500 + current                 | 80 | unknown
            undated value                   | u10 + copy:19, 20 10 current                 | 15 | unknown
            undated replacement             | 10 + copy:19, u20 10 current                 | 15 | unknown
            dated after an undated value    | u1 + copy:9, 10 1 copy:19, 20 10 current     | 15 | 10
            a link that skips a write       | 1 + copy:9, 10 1 copy:19, 20 1 copy:29       | 15 | unknown
            a clock that was behind         | 10 + copy:11, 8 10 copy:19, 20 8 current     | 15 | 8
            two clusters                    | 10 + copy:19, 20 10 deletion, 30 12 current  | 15 | unknown
            """)
    void provesAStateOrReportsItAsUnknown(String name, String writes, int time, String expected) {
        KeyTimeline timeline = new KeyTimeline(null);
        for (String write : writes.split(", ", -1)) {
            if (write.endsWith("trim")) {
                timeline.addTrim(parse(write).version());
            } else {
                timeline.add(parse(write));
            }
        }

        assertThat(describe(timeline.at(Instant.ofEpochSecond(time)))).as(name).isEqualTo(expected);
    }

    @Test
    void keepsFewWritesAroundItsFocus() {
        KeyTimeline timeline = new KeyTimeline(Instant.ofEpochSecond(505));
        IntStream.range(2, 100).forEach(i -> timeline.add(parse(10 * i + " " + 10 * (i - 1) + " copy:" + 10 * i)));

        assertThat(timeline.writes()).hasSize(16);
        assertThat(describe(timeline.at(Instant.ofEpochSecond(505)))).isEqualTo("500");
    }

    @Test
    void aTimeCanSeparateTwoWritesOfOneMillisecond() {
        Instant first = VersionTimes.of("0000000003e80000");
        Instant second = VersionTimes.of("0000000003e80001");

        assertThat(VersionTimes.text(VersionTimes.before(first, Instant.EPOCH))).isEqualTo("1970-01-01T00:00:00.999Z");
        assertThat(Instant.parse(VersionTimes.text(VersionTimes.before(second, first)))).isEqualTo(first);
        assertThat(second).isAfter(first).isBefore(Instant.ofEpochSecond(1));
    }

    private static Write parse(String text) {
        String[] parts = text.split("[ :]", -1);
        String previous = switch (parts[1]) {
            case "+" -> KeyTimeline.CREATED;
            case "?" -> "";
            default -> version(parts[1]).substring(0, VersionTimes.DIGITS);
        };
        return new Write(version(parts[0]), previous, parts[2].equals("deletion"), parts[2].equals("copy")
                ? new ArchivedCopy("", version(parts[0]), new Json().put("etag", version(parts[3])))
                : null);
    }

    private static String version(String seconds) {
        return "%012x0000%016x".formatted(1_000 * Long.parseLong(seconds.replace("u", "")),
                seconds.startsWith("u") ? 0 : 1);
    }

    private static String describe(KeyTimeline.Past past) {
        return switch (past) {
            case KeyTimeline.Value(var copy) ->
                "" + Instant.parse(VersionTimes.textOf(copy.version())).getEpochSecond();
            case KeyTimeline.Absent() -> "absent";
            case KeyTimeline.Unknown _ -> "unknown";
        };
    }
}
