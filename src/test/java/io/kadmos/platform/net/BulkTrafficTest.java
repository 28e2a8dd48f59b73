package io.kadmos.platform.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests which traffic turns on segmentation offload. */
final class BulkTrafficTest {

    private final BulkTraffic traffic = new BulkTraffic();

    @Test
    void occasionalLargeMessagesAreNoBulkTransfer() {
        for (int message = 0; message < 100; message++) {
            assertThat(detections(50, Duration.ofSeconds(10L * message))).isZero();
        }
        assertThat(detections(BulkTraffic.PARTS, Duration.ofHours(1))).isOne();
    }

    @Test
    void onlyTheFirstTransferIsReported() {
        assertThat(detections(1_000, Duration.ZERO)).isOne();
        assertThat(detections(1_000, Duration.ofHours(1))).isZero();
    }

    private long detections(int parts, Duration start) {
        return IntStream.range(0, parts).filter(i -> traffic.count(start.plusMillis(10L * i).toNanos())).count();
    }
}
