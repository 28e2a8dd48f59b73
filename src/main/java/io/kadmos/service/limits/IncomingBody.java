package io.kadmos.service.limits;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Supplier;

import io.kadmos.dht.record.Bytes;
import io.kadmos.format.BulkInputStream;
import io.kadmos.problem.Problem;

/**
 * A body that arrives within a size limit and the memory budget. Its buffer grows in proportion to the bytes received,
 * so a large announced length alone takes only {@value #FIRST_BYTES} bytes. A small buffer is part of its connection's
 * memory until the body is complete. A larger buffer is reserved before it is allocated. Not thread-safe; blocks.
 */
public final class IncomingBody extends BulkInputStream {

    /** The initial capacity: enough for a small body, and cheap even if a thousand bodies never arrive. */
    private static final int FIRST_BYTES = 1024;
    /** The factor by which a full buffer grows. */
    private static final int GROWTH = 4;

    private final InputStream source;
    private final long announced;
    private final long maxBytes;
    private final Supplier<Problem> tooLarge;
    private final Admission budget;
    /** Bytes that {@link #readIfAtMost} has taken from the source but not returned. */
    private ByteBuffer readAhead = ByteBuffer.allocate(0);
    private long received;
    private int reserved;

    /**
     * The announced length is -1 if unknown. Reads nothing yet.
     *
     * @throws Problem if that length is too large
     */
    public IncomingBody(InputStream source, long announced, long maxBytes, Supplier<Problem> tooLarge,
            Admission budget) {
        if (announced > maxBytes) {
            throw tooLarge.get().with("size", announced);
        }
        this.source = source;
        this.announced = announced;
        this.maxBytes = maxBytes;
        this.tooLarge = tooLarge;
        this.budget = budget;
    }

    /**
     * Returns the whole body if it has at most {@code most} bytes, which stay reserved until this stream is closed.
     * Otherwise this stream still delivers the body from its first byte. May wait for memory.
     */
    public Optional<Bytes> readIfAtMost(int most) throws IOException {
        if (announced > most) {
            return Optional.empty();
        }
        byte[] bytes = fill(announced >= 0 ? (int) announced : most + 1);
        if (reserved == 0) {
            budget.single().reserve(bytes.length);
        } else {
            budget.release(reserved - bytes.length);
        }
        reserved = bytes.length;
        if (bytes.length > most) {
            readAhead = ByteBuffer.wrap(bytes);
            return Optional.empty();
        }
        if (source.read() >= 0) { // a source may verify the body at its end
            throw new IOException("the body is longer than announced");
        }
        return Optional.of(Bytes.wrap(bytes));
    }

    private byte[] fill(int most) throws IOException {
        byte[] bytes = {};
        int length = 0;
        while (length == bytes.length && length < most) {
            int wanted = Math.min(most, Math.max(FIRST_BYTES, GROWTH * length));
            if (wanted > Admission.SMALL_BYTES) {
                reserved = budget.grow(reserved, wanted, most);
            }
            bytes = Arrays.copyOf(bytes, Math.max(wanted, reserved));
            length += readNBytes(bytes, length, bytes.length - length);
        }
        return length < bytes.length ? Arrays.copyOf(bytes, length) : bytes;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (readAhead.hasRemaining()) {
            int count = Math.min(length, readAhead.remaining());
            if (!readAhead.get(into, offset, count).hasRemaining()) {
                close();
            }
            return count;
        }
        int count = source.read(into, offset, length);
        received += Math.max(0, count);
        if (received > maxBytes) {
            throw tooLarge.get();
        }
        return count;
    }

    /** Releases the buffer. The source stays open. */
    @Override
    public void close() {
        budget.release(reserved);
        reserved = 0;
        readAhead = ByteBuffer.allocate(0);
    }
}
