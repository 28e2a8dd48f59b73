package io.kadmos.dht.register.large;

import java.nio.ByteBuffer;
import java.util.Arrays;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.register.ChunkOutcome;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.ReadOutcome;

/**
 * The body of a chunk: a part of the value, the client's key, and the length of that key as a u16. With the key, a
 * collector can check the manifest even if the upload record was lost (protocol.md L6). Stateless.
 */
public final class Chunks {

    private Chunks() {}

    /** The chunk with a copy of the first {@code length} bytes of an array. */
    public static Body of(Key owner, byte[] data, int length) {
        ByteBuffer out = ByteBuffer.allocate(length + owner.length() + Short.BYTES).put(data, 0, length);
        owner.writeTo(out);
        return new Body("", Bytes.wrap(out.putShort((short) owner.length()).array()));
    }

    /** The part of a value that the read of a chunk has found. */
    public static ChunkOutcome outcome(Manifest manifest, int index, ReadOutcome outcome) {
        int length = manifest.lengthOf(index);
        return switch (outcome) {
            case NotApplied notApplied -> notApplied;
            case Read(var value) -> value.map(Read.Value::body).filter(chunk -> length(chunk) == length)
                    .<ChunkOutcome>map(chunk -> new ChunkOutcome.Found(chunk.value(), length))
                    .orElseGet(ChunkOutcome.Missing::new);
        };
    }

    /** The number of bytes of the value in a chunk. */
    static int length(Body chunk) {
        int end = chunk.value().length() - Short.BYTES;
        return end - ByteBuffer.wrap(chunk.value().array()).getShort(end);
    }

    /** The client's key. */
    static Key owner(Body chunk) {
        byte[] bytes = chunk.value().array();
        return Key.ofUtf8(Arrays.copyOfRange(bytes, length(chunk), bytes.length - Short.BYTES));
    }
}
