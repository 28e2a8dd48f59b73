package io.kadmos.dht.register.coordinator;

import java.util.function.Consumer;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.register.ReadOutcome;

/**
 * What the listings of a gateway share. Event loop only.
 *
 * @param reader reads a key, linearizably
 * @param comparison asks a node that knows newer configurations than this one for them
 */
record RangeContext(GatewayContext gateway, Reader reader, Consumer<Member> comparison) {

    /** Reads a key, linearizably. */
    @FunctionalInterface
    interface Reader {

        void read(Key key, Deadline deadline, Consumer<ReadOutcome> done);
    }
}
