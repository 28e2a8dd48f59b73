package io.kadmos.dht.slot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SlotSettingsTest {

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4})
    void everyIntervalIsPositive(int which) {
        List<Duration> intervals = new ArrayList<>(Collections.nCopies(5, Duration.ofNanos(1)));
        assertThatNoException().isThrownBy(() -> settings(intervals));
        intervals.set(which, Duration.ZERO);
        assertThatIllegalArgumentException().isThrownBy(() -> settings(intervals));
    }

    @Test
    void replaceAfterIsSetAlone() {
        List<Duration> intervals = new ArrayList<>(Stream.of(1, 2, 3, 4, 5).map(Duration::ofSeconds).toList());
        SlotSettings before = settings(intervals);
        intervals.set(1, Duration.ofHours(1));
        assertThat(before.replacingAfter(Duration.ofHours(1))).isEqualTo(settings(intervals));
    }

    private static SlotSettings settings(List<Duration> intervals) {
        return new SlotSettings(intervals.get(0), intervals.get(1), intervals.get(2), intervals.get(3), 1_000,
                intervals.get(4));
    }
}
