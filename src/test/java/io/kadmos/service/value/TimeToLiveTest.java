package io.kadmos.service.value;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.format.Quantities;
import io.kadmos.problem.Problem;

final class TimeToLiveTest {

    @ParameterizedTest
    @CsvSource({"500ms,PT0.5S", "1ms,PT0.001S", "30s,PT30S", "5m,PT5M", "24h,PT24H", "7d,PT168H", "PT30S,PT30S",
            "PT0.5S,PT0.5S", "P1D,PT24H", "30,PT30S", "007,PT7S", "3650d,PT87600H", "315360000,PT87600H"})
    void readsEveryForm(String text, Duration duration) {
        assertThat(TimeToLive.parse(text)).isEqualTo(duration);
    }

    @ParameterizedTest
    @CsvSource({"1m0s,PT1M", "1h30m,PT1H30M", "2w,PT336H", "2 weeks,PT336H", "1y,PT8760H", "30 S,PT30S", "1.5s,PT1.5S",
            "1h0m0.123456789s,PT1H0.123S", "1.234s,PT1.234S", "1.005h,PT1H18S", ".5s,PT0.5S", "2.s,PT2S",
            "1500\u00b5s,PT0.002S", "3000\u03bcs,PT0.003S", "2000us,PT0.002S", "1000000ns,PT0.001S", "pt30s,PT30S"})
    void readsTheSameDurationsAsThePoliciesFile(String text, Duration duration) {
        assertThat(TimeToLive.parse(text)).isEqualTo(duration);
        assertThat(Quantities.duration(text)).contains(duration);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0", "0s", "-1", "-1s", "PT0S", "PT-1S", "1.5", "1h30", "6M", "1.000 days", "s", ".s",
            "ms",
            "PT", "1us", "4000d", "99999999999999999999", "999999999999d", "PT1000000000000H", "1e3", "+5", "٣s"})
    void rejectsInvalidDurations(String text) {
        assertThatThrownBy(() -> TimeToLive.parse(text)).isInstanceOfSatisfying(Problem.class,
                problem -> assertThat(problem.kind()).isEqualTo(Problem.Kind.BAD_TTL));
    }
}
