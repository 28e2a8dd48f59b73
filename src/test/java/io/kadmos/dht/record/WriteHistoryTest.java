package io.kadmos.dht.record;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WriteHistoryTest {

    @Test
    void aFenceRisesWithEveryWriteAndNeverFallsWhenAChainBeginsAgain() {
        WriteHistory earlier = WriteHistory.beginningIn(2);
        WriteHistory later = WriteHistory.beginningIn(3);
        assertThat(earlier.fence(1)).isPositive().isLessThan(earlier.fence(2));
        assertThat(earlier.fence(Long.MAX_VALUE)).isGreaterThan(earlier.fence(2)).isLessThan(later.fence(1));
    }
}
