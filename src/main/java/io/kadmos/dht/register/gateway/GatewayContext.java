package io.kadmos.dht.register.gateway;

import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.TrustedTime;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.runtime.EventLoop;
import io.kadmos.dht.slot.SlotTable;

/**
 * What the operations of a gateway share. Event loop only.
 *
 * @param locator looks for the present members of a slot when the members of the known configuration do not answer
 * @param members how the gateway reaches members
 * @param rounds follows the rounds of all operations
 * @param proposer a random number that this process drew at its start, part of its ballots and versions; see
 *     protocol.md R1
 * @param permits what operations acquire before they ask for values of any size
 * @param time the time by which this node decides what has expired
 */
public record GatewayContext(SlotTable table, Consumer<Slot> locator, PreferredMembers members, HybridClock clock,
        EventLoop loop, RandomGenerator random, RoundTrace rounds, long proposer, AsyncSemaphore permits,
        Supplier<TrustedTime> time, Consumer<NodeEvent> events) {

    /** The same gateway for an operation whose rounds another trace follows. */
    GatewayContext tracedBy(RoundTrace trace) {
        return new GatewayContext(table, locator, members, clock, loop, random, trace, proposer, permits, time,
                events);
    }

    /** The time by which every operation, and whatever else this node does, decides what has expired. */
    public TrustedTime trustedTime() {
        return time.get();
    }

    /** The version of a write that this node takes now. */
    Version version() {
        return trustedTime().instant().isPresent()
                ? new Version(tick(), proposer())
                : Version.undated(tick(), proposer());
    }

    /** A reading of the clock, which gives each reading once (protocol.md R1). */
    long tick() {
        return clock.tick(loop.wallTime());
    }
}
