package io.kadmos.client;

import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

import io.kadmos.client.internal.ClientFailure;
import io.kadmos.client.internal.Deadline;
import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.Request;

/**
 * The body of an upload. A node cannot tell a truncated value from a short one, so this class never reports the end of
 * a stream that is incomplete.
 *
 * <ul>
 * <li>A source may return a used stream again, or a new wrapper around it. Before a retry, the first stream is
 * therefore read to its end. That exhausts a shared stream, and gives the length that each later stream must reach.
 * <li>A stream that fails ends the upload with an unchecked exception, because an {@code IOException} would look like a
 * broken connection, or to some JDKs like the end of the value.
 * </ul>
 */
final class Upload implements AutoCloseable {

    private static final Duration STALL_LIMIT = Duration.ofSeconds(60);
    private static final int CHECK_INTERVAL_MILLIS = 250;
    private static final int BLOCK_BYTES = 64 << 10;

    private final Nodes nodes;
    private final KadmosClient.Source source;
    /** Guards the fields below, because the HTTP client may still be reading for an attempt that has ended. */
    private final ReentrantLock reading = new ReentrantLock();
    private volatile @Nullable InputStream stream;
    private int attempts;
    private long position;
    private boolean hasEnded;
    /** The length of the first stream that has ended, or -1. */
    private long length = -1;

    Upload(Nodes nodes, KadmosClient.Source source) {
        this.nodes = nodes;
        this.source = source;
    }

    /** Takes the stream from the previous attempt, and replaces it unless it is still unread. */
    Request.Body nextAttempt() {
        awaitLastRead();
        try {
            if (position > 0) {
                byte[] block = new byte[BLOCK_BYTES];
                while (length < 0) {
                    nodes.requireActive();
                    read(block, 0, block.length);
                }
                close();
            }
            if (stream == null) {
                stream = source.open();
                position = 0;
                hasEnded = false;
            }
            InputStream body = new AttemptStream(++attempts);
            return new Request.Body(() -> body, -1);
        } catch (IOException e) {
            throw unreadable(e);
        } finally {
            reading.unlock();
        }
    }

    @Override
    public void close() {
        InputStream latest = stream;
        stream = null;
        try {
            if (latest != null) {
                latest.close();
            }
        } catch (IOException e) { // must not hide the outcome of the write
            KadmosClient.LOG.log(Level.WARNING, "Cannot close the source of an upload", e);
        }
    }

    /** Returns with the lock {@link #reading}. */
    private void awaitLastRead() {
        Deadline deadline = Deadline.after(STALL_LIMIT);
        try {
            while (!reading.tryLock(CHECK_INTERVAL_MILLIS, TimeUnit.MILLISECONDS)) {
                nodes.requireActive();
                if (deadline.hasPassed()) {
                    throw new ClientFailure("cannot read the value to upload: its stream is blocked");
                }
            }
        } catch (InterruptedException e) {
            throw ClientFailure.interrupted();
        }
    }

    private int read(byte[] into, int offset, int limit) {
        InputStream in = stream;
        int count;
        try {
            if (in == null) {
                throw new IOException("the source has no open stream");
            }
            count = hasEnded ? -1 : in.read(into, offset, limit);
        } catch (IOException | RuntimeException e) {
            throw unreadable(e);
        }
        if (count >= 0) {
            position += count;
        } else if (position < length) {
            throw new ClientFailure("the source of an upload must return a new stream with the same bytes each time,"
                    + " but the stream for a retry has " + position + " of " + length + " bytes");
        } else {
            hasEnded = true;
            length = position;
        }
        return count;
    }

    private static ClientFailure unreadable(Exception cause) {
        return new ClientFailure("cannot read the value to upload: " + cause, cause);
    }

    /** The stream as one attempt sees it. */
    private final class AttemptStream extends InputStream {

        private final int attempt;

        AttemptStream(int attempt) {
            this.attempt = attempt;
        }

        @Override
        public int read() {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] into, int offset, int limit) {
            reading.lock();
            try {
                if (attempt != attempts) {
                    throw new ClientFailure("the attempt has ended");
                }
                return Upload.this.read(into, offset, limit);
            } finally {
                reading.unlock();
            }
        }
    }
}
