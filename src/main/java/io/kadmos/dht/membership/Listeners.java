package io.kadmos.dht.membership;

import java.util.function.Consumer;

import io.kadmos.dht.membership.peer.Peer;
import io.kadmos.dht.record.BootstrapRecord;

/**
 * Callbacks for membership events. {@link Membership} calls them on the event loop.
 *
 * @param bootstrapped called once, when the bootstrap record is durable on this node, which need not be an initial
 *     member
 * @param conflict called with an explanation for operators on contact with another cluster of the same name
 * @param contested called once, with the other process's location, if another live process has this node's disk
 * @param entered called with a node that was discovered or has changed state
 * @param oldPeersChanged called when {@link Membership#oldPeers} has changed
 */
public record Listeners(Consumer<BootstrapRecord> bootstrapped, Consumer<String> conflict, Consumer<String> contested,
        Consumer<Peer> entered, Runnable oldPeersChanged) {

    /** The listeners of a membership that has not started: they do nothing. */
    static final Listeners NONE = new Listeners(_ -> {}, _ -> {}, _ -> {}, _ -> {}, () -> {});
}
