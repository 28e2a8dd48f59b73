package io.kadmos.dht.channel;

import java.nio.ByteBuffer;

import io.kadmos.dht.channel.Frame.Ack;

/** The action that the channel takes after receiving a part of a large message (protocol.md W7). */
sealed interface Arrival {

    /** Does nothing yet. */
    record Kept() implements Arrival {

        static final Kept INSTANCE = new Kept();
    }

    /** Acknowledges the parts received so far. */
    record Acknowledged(Ack ack) implements Arrival {}

    /** Acknowledges all parts and delivers the message. */
    record Completed(Ack ack, ByteBuffer message) implements Arrival {}

    /** Drops the part because the reassembly limits are reached. The sender will retransmit it. */
    record NoCapacity() implements Arrival {

        static final NoCapacity INSTANCE = new NoCapacity();
    }

    /** Drops the part because it is inconsistent with earlier parts. */
    record Contradictory() implements Arrival {

        static final Contradictory INSTANCE = new Contradictory();
    }
}
