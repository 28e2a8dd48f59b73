package io.kadmos.platform.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests which losses of free space count. */
final class SettledSpaceTest {

    private final SettledSpace space = new SettledSpace();

    @Test
    void writesAndGainsCountAtOnceButOtherLossesOnlyIfTheyLast() {
        assertThat(space.estimate(100, 0)).isEqualTo(100);
        space.written(10);
        assertThat(space.estimate(50, 1)).isEqualTo(90);
        assertThat(space.estimate(50, SettledSpace.WINDOW_NANOS + 1)).isEqualTo(50);
        assertThat(space.estimate(200, SettledSpace.WINDOW_NANOS + 2)).isEqualTo(200);
    }
}
