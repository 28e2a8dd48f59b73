package io.kadmos.dht.membership.peer;

import java.util.random.RandomGenerator;

import io.kadmos.dht.lookup.LookupDriver;
import io.kadmos.dht.rpc.Caller;
import io.kadmos.dht.runtime.EventLoop;
import io.kadmos.dht.runtime.Seeds;
import io.kadmos.dht.storage.NodeMetadata;

/**
 * The things that the classes of this package share.
 *
 * @param network asks other nodes, on the event loop
 * @param metadata the durable facts of this node; they are loaded before membership starts
 * @param datagramMessageBytes the longest message that travels in one datagram, in bytes
 */
public record MembershipContext(LookupDriver.Context network, Seeds seeds, NodeMetadata metadata,
        RandomGenerator random,
        int datagramMessageBytes) {

    public Caller caller() {
        return network.caller();
    }

    public EventLoop loop() {
        return network.loop();
    }

    public Moment now() {
        return new Moment(loop().uptime(), loop().wallTime());
    }
}
