package io.kadmos.http;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;

/**
 * A buffer for a request body that grows in proportion to the bytes received, so a large Content-Length alone takes
 * only {@value #FIRST_BYTES} bytes. A small buffer is part of its connection's memory until the body is complete. A
 * larger buffer is reserved before it is allocated. Not thread-safe.
 */
public final class ArrivingBytes {

    /** The initial capacity: enough for a small body, and cheap even if a thousand bodies never arrive. */
    private static final int FIRST_BYTES = 1024;
    /** The factor by which a full buffer grows. */
    private static final int GROWTH = 4;

    private final int most;
    private final Admission budget;
    private byte[] bytes = {};
    private int length;
    private int reserved;

    /** An empty buffer with a maximum size. */
    public ArrivingBytes(int most, Admission budget) {
        this.most = most;
        this.budget = budget;
    }

    /** How many have arrived. */
    public int length() {
        return length;
    }

    /**
     * Grows the buffer if needed, which may wait for memory, and returns whether more bytes fit.
     *
     * @throws io.kadmos.http.problem.Problem if the memory budget is exhausted
     */
    public boolean ensureCapacity() {
        if (length == bytes.length && length < most) {
            int wanted = Math.min(most, Math.max(FIRST_BYTES, GROWTH * length));
            if (wanted > Admission.SMALL_BYTES) {
                reserved = budget.grow(reserved, wanted, most);
            }
            bytes = Arrays.copyOf(bytes, Math.max(wanted, reserved));
        }
        return length < bytes.length;
    }

    /** Reads once into the free space. Returns -1 at the end of the stream. */
    public int readFrom(InputStream in) throws IOException {
        int read = in.read(bytes, length, bytes.length - length);
        length += Math.max(0, read);
        return read;
    }

    /** The bytes received. The caller must release their reservation. */
    public byte[] complete() {
        if (length < bytes.length) {
            bytes = Arrays.copyOf(bytes, length);
        }
        if (reserved == 0) {
            budget.single().reserve(length);
        } else if (reserved > length) {
            budget.release(reserved - length);
        }
        reserved = length;
        return bytes;
    }

    /** Discards the bytes and releases their reservation. */
    public void discard() {
        budget.release(reserved);
        reserved = 0;
        bytes = new byte[0];
        length = 0;
    }
}
