package io.kadmos.dht.record;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * What the register of a client's key holds in place of a large value: the upload that stored the chunks, and the
 * properties of the value (protocol.md L1). A body is a manifest if its content type is the single character 0x1e,
 * which is not a media type, so no client can store one. Immutable and thread-safe.
 *
 * <pre>
 * manifest  upload ID 20 bytes, length u32, chunk size u32, an empty body with the value's content type and encoding
 * </pre>
 *
 * @param length of the whole value, in bytes
 * @param chunkBytes the length of every chunk except the last
 */
public record Manifest(UploadId upload, int length, int chunkBytes, String contentType, String contentEncoding) {

    /** The largest value, in bytes. */
    public static final int MAX_VALUE_BYTES = 1 << 30;

    private static final String MARKER = "\036";

    /** Checks the bounds. */
    public Manifest {
        contentType = new Body(contentType, contentEncoding, Bytes.EMPTY).contentType();
        if (length < 1 || length > MAX_VALUE_BYTES || chunkBytes < 1 || chunkBytes > Body.MAX_VALUE_BYTES) {
            throw new IllegalArgumentException("invalid manifest: " + length + " bytes in chunks of " + chunkBytes);
        }
    }

    /** Whether a body is a manifest, and not the value itself. */
    public static boolean isIn(Body body) {
        return body.contentType().equals(MARKER);
    }

    /** The manifest in a body; empty if the body is the value itself. */
    public static Optional<Manifest> of(Body body) {
        if (!isIn(body)) {
            return Optional.empty();
        }
        ByteBuffer in = ByteBuffer.wrap(body.value().array());
        UploadId upload = UploadId.read(in);
        int length = in.getInt();
        int chunkBytes = in.getInt();
        Body label = RecordCodec.readBody(in);
        return Optional.of(new Manifest(upload, length, chunkBytes, label.contentType(), label.contentEncoding()));
    }

    /** The body that the register stores. It has at most 225 bytes, so replicas include it in every response. */
    public Body body() {
        Body label = new Body(contentType, contentEncoding, Bytes.EMPTY);
        ByteBuffer out = ByteBuffer.allocate(UploadId.BYTES + 2 * Integer.BYTES + RecordCodec.size(label));
        upload.writeTo(out);
        out.putInt(length).putInt(chunkBytes);
        RecordCodec.write(label, out);
        return new Body(MARKER, Bytes.wrap(out.array()));
    }

    /** The number of chunks. */
    public int chunks() {
        return Math.ceilDiv(length, chunkBytes);
    }

    /** The number of bytes of the value in a chunk. */
    public int lengthOf(int chunk) {
        return Math.min(chunkBytes, length - chunk * chunkBytes);
    }
}
