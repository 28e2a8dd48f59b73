package io.kadmos.dht.register.coordinator.listing;

import java.util.function.Consumer;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.coordinator.round.GatewayContext;

/** What the listings of a gateway share. Event loop only. */
public final class RangeContext {

    private final GatewayContext gateway;
    private final Reader reader;
    private final Consumer<Member> comparison;
    private final OmittedMembers omitted;

    /** @param comparison fetches newer configurations from a member */
    public RangeContext(GatewayContext gateway, Reader reader, Consumer<Member> comparison) {
        this.gateway = gateway;
        this.reader = reader;
        this.comparison = comparison;
        this.omitted = new OmittedMembers(gateway);
    }

    public GatewayContext gateway() {
        return gateway;
    }

    Reader reader() {
        return reader;
    }

    Consumer<Member> comparison() {
        return comparison;
    }

    OmittedMembers omitted() {
        return omitted;
    }

    /** Reads a key, linearizably. */
    @FunctionalInterface
    public interface Reader {

        void read(Key key, Deadline deadline, Consumer<ReadOutcome> done);
    }
}
