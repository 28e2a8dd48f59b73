package io.kadmos.dht.channel;

import java.nio.ByteBuffer;

import io.kadmos.dht.id.Contact;

/** Buffers the frames of the next datagram to one peer. */
final class Outbox {

    private final ByteBuffer frames;
    private Contact to;
    /** The position after the latest ACK, and its message. */
    private int ackEnd = -1;
    private long ackedMessage;

    Outbox(Contact to, int capacityBytes) {
        this.to = to;
        this.frames = ByteBuffer.allocate(capacityBytes);
    }

    /** Uses this empty outbox for another peer. */
    Outbox reuseFor(Contact other) {
        to = other;
        return this;
    }

    Contact to() {
        return to;
    }

    boolean isEmpty() {
        return frames.position() == 0;
    }

    /** Whether a frame of this many bytes fits. */
    boolean hasCapacity(int frameBytes) {
        return frames.remaining() >= frameBytes;
    }

    /** The buffer to append frames to. */
    ByteBuffer frames() {
        return frames;
    }

    /** Appends an ACK. It replaces the last frame if that is an ACK of the same message, which says less. */
    void add(Frame.Ack ack) {
        if (ackEnd == frames.position() && ackedMessage == ack.messageId()) {
            frames.position(ackEnd - Frame.ACK_BYTES);
        }
        ack.writeTo(frames);
        ackEnd = frames.position();
        ackedMessage = ack.messageId();
    }

    /** The frames gathered so far, for reading. */
    ByteBuffer gathered() {
        return frames.flip();
    }

    void clear() {
        frames.clear();
        ackEnd = -1;
    }
}
