package io.kadmos.dht.register.large;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.register.Read;

/**
 * The register that protects the chunks of one upload from collection (protocol.md L2). Its body is the ordinal of the
 * state in one byte, followed by the client's key. Immutable and thread-safe.
 */
record UploadRecord(State state, Key owner) {

    /** The states in the order in which an upload passes them. A record never returns to an earlier state. */
    enum State {
        /** Chunks are being written, and the manifest may be proposed. */
        OPEN,
        /** No further round proposes the manifest. It may have been chosen. */
        CLOSED,
        /** The key does not name the upload, and never will. Downloads may still be reading the chunks. */
        DEAD
    }

    static UploadRecord of(Body body) {
        byte[] bytes = body.value().array();
        return new UploadRecord(State.values()[bytes[0]], Key.ofUtf8(Arrays.copyOfRange(bytes, 1, bytes.length)));
    }

    /** The record that a read returned; empty if there is none. */
    static Optional<UploadRecord> of(Read read) {
        return read.value().map(value -> of(value.body()));
    }

    @SuppressWarnings("EnumOrdinal") // the order of the states is part of the disk format
    Body body() {
        ByteBuffer out = ByteBuffer.allocate(1 + owner.length()).put((byte) state.ordinal());
        owner.writeTo(out);
        return new Body("", Bytes.wrap(out.array()));
    }

    /** This record in the given state, unless it is already in a later one. */
    UploadRecord advancedTo(State next) {
        return next.compareTo(state) > 0 ? new UploadRecord(next, owner) : this;
    }
}
