package io.kadmos.config.limits;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ClientLimitsTest {

    private static final long MIB = 1 << 20;

    private static final OpenFiles MANY_FILES = new OpenFiles(1 << 20);

    @Test
    void fiveGibibytesAreEnoughForTenThousandSubscribers() {
        assertThat(places(10_000, 5_120, MANY_FILES).streams()).isEqualTo(10_000);
        assertThat(HeapShares.of(1_024 * MIB).followers(true)).isBetween(1_200, 1_250);
        assertThat(HeapShares.of(HeapShares.MIN_BYTES).followers(false)).isGreaterThan(60);
    }

    @Test
    void theScarcestResourceSetsTheLimits() {
        assertThat(places(10_000, 1_024, MANY_FILES)).isEqualTo(new ClientLimits(4_232, 5_290, 2_204, 2_116));
        assertThat(places(10_000, 1_024, new OpenFiles(1_024))).isEqualTo(new ClientLimits(96, 5_290, 320, 48));
        assertThat(places(1, 1_024, MANY_FILES)).isEqualTo(new ClientLimits(4_232, 5_290, 1, 1));
    }

    @Test
    void subscribersLeaveConnectionsForOtherRequests() {
        for (int heapMib : new int[]{60, 128, 1_024, 65_536}) {
            ClientLimits places = places(1_000_000, heapMib, MANY_FILES);
            assertThat(places.streams() + places.waits()).isLessThan(places.withStreams() * 19 / 20);
        }
    }

    private static ClientLimits places(int maxFollowers, long heapMib, OpenFiles files) {
        return ClientLimits.of(maxFollowers, HeapShares.of(heapMib * MIB), false, files);
    }
}
