package io.kadmos.dht.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Response;

class ClusterTimeTest {

    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    private final ClusterTime time = new ClusterTime(new AddressBook(), () -> new Moment(Duration.ZERO, NOW));

    /** The others may be set right a moment later, and what this node promises by their time binds it. */
    @Test
    void aNodeKeepsAskingWhileItCountsOnAnotherTimeThanItsOwn() {
        Instant far = NOW.plus(Duration.ofDays(200));
        bothOthersTell(far);
        assertThat(time.time()).contains(far);
        assertThat(time.isInDoubt()).isTrue();

        bothOthersTell(NOW);
        assertThat(time.time()).contains(NOW);
        assertThat(time.isInDoubt()).isFalse();
    }

    private void bothOthersTell(Instant theirs) {
        Response.Pong pong = new Response.Pong(theirs.toEpochMilli(), theirs.toEpochMilli());
        List.of("one", "other").forEach(name -> time.told(Key.of(name).id(), pong, Duration.ZERO));
    }
}
