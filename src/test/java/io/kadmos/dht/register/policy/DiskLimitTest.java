package io.kadmos.dht.register.policy;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

import io.kadmos.LogLines;

/** Tests the common limit of all caches (protocol.md P3). */
@Isolated("captures the log")
class DiskLimitTest {

    private final DiskLimit limit = new DiskLimit();

    @Test
    void fallsByATenthEveryTenSecondsUntilTheDiskHasSpace() {
        assertThat(limit.update(1_001, true, ofSeconds(0))).isEqualTo(1_000);
        assertThat(limit.update(950, true, ofSeconds(9))).isEqualTo(1_000);
        assertThat(limit.update(950, true, ofSeconds(10))).isEqualTo(900);
        assertThat(limit.update(810, false, ofSeconds(20))).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void isReportedUntilADayAfterTheLastShortageAndLoggedOnceADay() {
        List<String> warnings = LogLines.warnings(DiskLimit.class.getName(), () -> {
            for (int hour = 0; hour <= 30; hour++) {
                limit.update(1_000, true, ofHours(hour));
                limit.update(900, false, ofHours(hour).plusMinutes(1));
            }
        });

        assertThat(warnings).hasSize(2).allMatch(line -> line.startsWith("the disk limits the caches"));
        assertThat(limit.wasExceededRecently(ofHours(53))).isTrue();
        assertThat(limit.wasExceededRecently(ofHours(54))).isFalse();
    }

    @Test
    void isNotReportedForEmptyCaches() {
        limit.update(0, true, ofSeconds(0));

        assertThat(limit.wasExceededRecently(ofSeconds(1))).isFalse();
    }
}
