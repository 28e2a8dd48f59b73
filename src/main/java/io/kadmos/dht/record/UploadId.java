package io.kadmos.dht.record;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Optional;

import io.kadmos.dht.id.IdPrefix;
import io.kadmos.dht.id.Key;

/**
 * Identifies one upload of a large value, and names its registers (protocol.md L1). The key of the upload record is a
 * zero byte, {@code u} and the ID in 40 hexadecimal digits. The key of a chunk appends the chunk's index in 8 digits,
 * so the keys of an upload are adjacent in byte order. Immutable and thread-safe.
 *
 * @param version unique among all uploads (protocol.md R1)
 * @param number the first number that places the upload record in the slot of the client's key
 */
public record UploadId(Version version, int number) {

    /** The encoded size. */
    static final int BYTES = RecordCodec.VERSION_BYTES + Integer.BYTES;

    private static final HexFormat HEX = HexFormat.of();
    private static final int VERSION_END = Key.UPLOAD_PREFIX.length() + 2 * RecordCodec.VERSION_BYTES;
    private static final int END = VERSION_END + 2 * Integer.BYTES;

    /** The ID with this version whose upload record is in a slot. */
    public static UploadId of(Version version, IdPrefix slot) {
        return of(Key.withSuffix(Key.UPLOAD_PREFIX + version.text(), slot)).orElseThrow();
    }

    /** The upload to which a key belongs; empty unless it is the key of an upload record or a chunk. */
    public static Optional<UploadId> of(Key key) {
        if (!key.isOfUpload() || (key.length() != END && !key.isChunk())) {
            return Optional.empty();
        }
        String text = key.text();
        if (!text.chars().skip(VERSION_END).allMatch(HexFormat::isHexDigit)) {
            return Optional.empty();
        }
        return Version.parse(text.substring(Key.UPLOAD_PREFIX.length(), VERSION_END))
                .map(version -> new UploadId(version, HexFormat.fromHexDigits(text, VERSION_END, END)));
    }

    /** The key of the upload record. */
    public Key recordKey() {
        return Key.of(Key.UPLOAD_PREFIX + this);
    }

    /** The key of a chunk. */
    public Key chunkKey(int index) {
        return Key.of(Key.UPLOAD_PREFIX + this + HEX.toHexDigits(index));
    }

    void writeTo(ByteBuffer out) {
        RecordCodec.write(version, out);
        out.putInt(number);
    }

    static UploadId read(ByteBuffer in) {
        return new UploadId(RecordCodec.readVersion(in), in.getInt());
    }

    @Override
    public String toString() {
        return version.text() + HEX.toHexDigits(number);
    }
}
