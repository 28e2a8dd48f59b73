package io.kadmos.dht.register.coordinator.round;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.runtime.FakeLoop;

/** Tests deadlines on an event loop whose uptime stays at zero. */
class DeadlineTest {

    @Test
    void noTimeIsLeftOnceItHasPassed() {
        Deadline ahead = new Deadline(new FakeLoop(), Duration.ofMillis(20), null);
        assertThat(ahead.remaining()).isEqualTo(Duration.ofMillis(20));
        assertThat(ahead.hasPassed()).isFalse();
        Deadline behind = new Deadline(new FakeLoop(), Duration.ofMillis(-20), null);
        assertThat(behind.remaining()).isZero();
        assertThat(behind.hasPassed()).isTrue();
    }
}
