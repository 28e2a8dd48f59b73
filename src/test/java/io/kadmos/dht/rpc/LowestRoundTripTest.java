package io.kadmos.dht.rpc;

import static io.kadmos.dht.rpc.LowestRoundTrip.PERIOD_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class LowestRoundTripTest {

    @Test
    void ignoresLongerRoundTripsForAtLeastOnePeriodAndThenFollowsThem() {
        LowestRoundTrip lowest = new LowestRoundTrip();
        assertThat(lowest.nanos()).isZero();
        lowest.sample(10, PERIOD_NANOS - 1);
        lowest.sample(500, PERIOD_NANOS);
        lowest.sample(400, 2 * PERIOD_NANOS - 1);
        assertThat(lowest.nanos()).isEqualTo(10);
        lowest.sample(600, 2 * PERIOD_NANOS);
        assertThat(lowest.nanos()).isEqualTo(400);
    }
}
