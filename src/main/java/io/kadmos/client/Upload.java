package io.kadmos.client;

import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger.Level;
import org.jspecify.annotations.Nullable;

import io.kadmos.client.internal.ClientFailure;
import io.kadmos.client.internal.Request;

/**
 * The body of an upload, with one stream per attempt. A stream that fails ends the upload with an unchecked exception,
 * because an {@code IOException} would look like a broken connection, or to some JDKs like the end of the value.
 */
final class Upload implements AutoCloseable {

    private final KadmosClient.Source source;
    private @Nullable InputStream latest;

    Upload(KadmosClient.Source source) {
        this.source = source;
    }

    /** Closes the stream of the previous attempt, and opens the next one. */
    Request.Body nextAttempt() {
        close();
        try {
            InputStream stream = source.open();
            latest = stream;
            return new Request.Body(() -> new Unchecked(stream), -1);
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    @Override
    public void close() {
        try {
            if (latest != null) {
                latest.close();
            }
        } catch (IOException e) { // must not hide the outcome of the write
            KadmosClient.LOG.log(Level.WARNING, "Cannot close the source of an upload", e);
        }
        latest = null;
    }

    private static ClientFailure unreadable(Exception cause) {
        return new ClientFailure("cannot read the value to upload: " + cause, cause);
    }

    private static final class Unchecked extends InputStream {

        private final InputStream in;

        Unchecked(InputStream in) {
            this.in = in;
        }

        @Override
        public int read() {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] into, int offset, int length) {
            try {
                return in.read(into, offset, length);
            } catch (IOException | RuntimeException e) {
                throw unreadable(e);
            }
        }
    }
}
