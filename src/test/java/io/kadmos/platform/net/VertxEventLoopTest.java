package io.kadmos.platform.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class VertxEventLoopTest {

    @Test
    void countsTheTimeOfATaskAsBusyAndIdleTimeNot() throws InterruptedException {
        Duration length = Duration.ofMillis(50);
        try (VertxEventLoop loop = VertxEventLoop.start(_ -> {})) {
            Thread.sleep(length);
            assertThat(loop.busyTime()).isZero();

            CompletableFuture<Duration> afterwards = new CompletableFuture<>();
            loop.execute(() -> {
                Duration end = loop.uptime().plus(length);
                while (loop.uptime().compareTo(end) < 0) {
                    Thread.onSpinWait();
                }
            });
            loop.execute(() -> afterwards.complete(loop.busyTime()));

            assertThat(afterwards.join()).isGreaterThanOrEqualTo(length);
        }
    }
}
