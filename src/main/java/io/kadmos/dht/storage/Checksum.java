package io.kadmos.dht.storage;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;

/** The CRC-32C in the last four bytes of each row, metadata entry, watermark and slot state on the disk. */
final class Checksum {

    /** The length of a checksum in bytes. */
    static final int BYTES = Integer.BYTES;

    private Checksum() {}

    /** The value followed by its checksum. */
    static byte[] append(byte[] value) {
        return ByteBuffer.allocate(value.length + BYTES).put(value).putInt(of(value, value.length)).array();
    }

    /** Fills in the checksum of an array whose last four bytes are reserved for it. */
    static void seal(byte[] array) {
        int length = array.length - BYTES;
        ByteBuffer.wrap(array).putInt(length, of(array, length));
    }

    /** The value without its checksum; empty if the checksum does not match. */
    static Optional<ByteBuffer> verify(byte[] array) {
        int length = array.length - BYTES;
        if (length < 0 || ByteBuffer.wrap(array).getInt(length) != of(array, length)) {
            return Optional.empty();
        }
        return Optional.of(ByteBuffer.wrap(array, 0, length));
    }

    /** The checksum of a whole array, which is stored elsewhere. */
    static int of(byte[] array) {
        return of(array, array.length);
    }

    private static int of(byte[] array, int length) {
        CRC32C crc = new CRC32C();
        crc.update(array, 0, length);
        return (int) crc.getValue();
    }
}
