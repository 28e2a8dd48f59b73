package io.kadmos.dht.runtime;

import io.kadmos.dht.id.Endpoint;

/**
 * Sends and receives datagrams. The network may lose, repeat, reorder and alter them. No method blocks, or throws
 * because of the network. Event loop only.
 */
public interface Transport {

    /** Sends one datagram. The transport owns the array from here on. */
    void send(Endpoint to, byte[] datagram);

    /** Like {@link #send}, but the datagram is lost if it exceeds the MTU of its path, instead of being fragmented. */
    default void sendUnfragmented(Endpoint to, byte[] datagram) {
        send(to, datagram);
    }

    /** Whether consecutive unfragmented datagrams of one size and destination leave in one batch. */
    default boolean sendsBatches() {
        return false;
    }

    /** Sends every datagram alone from now on, because the path to a peer loses batches (protocol.md W17). */
    default void stopBatches(Endpoint peer) {}

    /** Sets the receiver, which runs on the event loop. Called once, before the first datagram arrives. */
    void onReceive(Receiver receiver);

    /** Receives incoming datagrams. The receiver owns the array. */
    @FunctionalInterface
    interface Receiver {

        /** Handles a datagram. The source endpoint may be forged. */
        void receive(Endpoint from, byte[] datagram);
    }
}
