package io.kadmos.dht.register.coordinator.listing;

import java.util.function.Consumer;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.coordinator.round.GatewayContext;

/**
 * What the listings of a gateway share. Event loop only.
 *
 * @param reader reads a key, linearizably
 * @param comparison fetches newer configurations from a member
 */
public record RangeContext(GatewayContext gateway, Reader reader, Consumer<Member> comparison) {

    /** Reads a key, linearizably. */
    @FunctionalInterface
    public interface Reader {

        void read(Key key, Deadline deadline, Consumer<ReadOutcome> done);
    }
}
