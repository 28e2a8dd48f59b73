package io.kadmos.dht.register.coordinator.round;

import static io.kadmos.dht.register.coordinator.write.Samples.NOW;
import static io.kadmos.dht.register.coordinator.write.Samples.TIME;
import static io.kadmos.dht.register.coordinator.write.Samples.ballot;
import static io.kadmos.dht.register.coordinator.write.Samples.body;
import static io.kadmos.dht.register.coordinator.write.Samples.headerOnly;
import static io.kadmos.dht.register.coordinator.write.Samples.held;
import static io.kadmos.dht.register.coordinator.write.Samples.record;
import static io.kadmos.dht.register.coordinator.write.Samples.tombstone;
import static io.kadmos.dht.register.coordinator.write.Samples.version;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.register.Read;

class ReplicaValueTest {

    @Test
    void aValueIsReadWithItsVersionAndExpiry() {
        Instant end = NOW.plusSeconds(9);
        assertThat(held(record(ballot(3), 3, "ends", end.toEpochMilli())).read())
                .isEqualTo(new Read(Optional.of(new Read.Value(version(3), body("ends"), end))));
        assertThat(held(record(3, "stays")).read())
                .isEqualTo(new Read(Optional.of(new Read.Value(version(3), body("stays"), null))));
    }

    @Test
    void aTombstoneIsReadAsNothing() {
        assertThat(held(tombstone(3)).read()).isEqualTo(ReplicaValue.NOTHING.read())
                .isEqualTo(new Read(Optional.empty()));
    }

    @Test
    void aValueHasItsVersionUntilItExpires() {
        assertThat(headerOnly(record(ballot(3), 3, "there", NOW.toEpochMilli() + 1)).version(TIME))
                .contains(version(3));
        assertThat(headerOnly(record(ballot(3), 3, "ended", NOW.toEpochMilli())).version(TIME)).isEmpty();
    }

    @Test
    void aValueIsNeitherReadNorAcceptedAgainWithoutItsBody() {
        assertThatIllegalStateException().isThrownBy(() -> headerOnly(record(3, "there")).read());
        assertThat(held(record(3, "there")).record(ballot(4))).isEqualTo(record(3, "there").at(ballot(4)));
        assertThatIllegalStateException().isThrownBy(() -> headerOnly(record(3, "there")).record(ballot(4)));
    }
}
