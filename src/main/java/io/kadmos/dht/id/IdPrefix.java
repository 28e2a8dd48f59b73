package io.kadmos.dht.id;

/**
 * The leading bits that all IDs of a slot share.
 *
 * @param bits how many bits, 1 to 16
 * @param value those bits as a number
 */
public record IdPrefix(int bits, int value) {

    /** Checks that the value fits into the bits. */
    public IdPrefix {
        if (bits < 1 || bits > Short.SIZE || value >>> bits != 0) {
            throw new IllegalArgumentException("a prefix must fit into 1 to 16 bits: " + value + " in " + bits);
        }
    }

    /** Whether the bytes of an ID start with this prefix. */
    boolean starts(byte[] id) {
        return (Byte.toUnsignedInt(id[0]) << Byte.SIZE | Byte.toUnsignedInt(id[1])) >>> (Short.SIZE - bits) == value;
    }
}
