package io.kadmos.http.common;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.http.connection.ServedConnection;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * Sends streamed responses so that a client can detect truncation. HTTP/1.1 marks the end with a last chunk. HTTP/1.0
 * only closes the connection, exactly as a killed node does, so there the body is first spooled to a temporary file and
 * then sent with a Content-Length. Callable from any thread; blocks.
 */
public final class Spools {

    /** For all spools of a node together, without the margin of a {@link SharedPool}. */
    public static final long MAX_BYTES = 256L << 20;
    /** Each file takes a descriptor. */
    static final int MAX_FILES = 32;
    /** A body up to this size needs no file. */
    static final int MEMORY_BYTES = 16 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(Spools.class);
    /** The database needs the same volume, so spools get at most a tenth of its free space. */
    private static final int SHARE_OF_FREE_SPACE = 10;
    private static final String REMEDY = "; use HTTP/1.1 (in nginx: proxy_http_version 1.1)";

    private final Path directory;
    private final long maxBytes;
    private final LongSupplier bytesUntilReserve;
    private final SharedPool bytes = new SharedPool();
    private final SharedPool files = new SharedPool();

    /** Spools at most {@code maxBytes} at once into files in a directory, and leaves the volume's reserve free. */
    public Spools(Path directory, long maxBytes, LongSupplier bytesUntilReserve) {
        this.bytesUntilReserve = bytesUntilReserve;
        this.directory = directory;
        this.maxBytes = maxBytes;
    }

    /** Produces the body of a response. */
    @FunctionalInterface
    public interface Source {

        /** Writes the body without closing the stream, and returns whether the transfer should succeed. */
        boolean writeTo(OutputStream out) throws IOException;
    }

    /** Whether the response to a request is spooled. */
    public static boolean isNeeded(HttpServletRequest request) {
        return "HTTP/1.0".equals(request.getProtocol());
    }

    /**
     * Sends the body of a source.
     *
     * @return the result of the source; after false the caller must flush the response and cut the connection
     * @throws Problem if the body cannot be spooled; nothing was sent
     */
    public boolean send(HttpServletRequest request, HttpServletResponse response, Source source) throws IOException {
        if (!isNeeded(request)) {
            return source.writeTo(response.getOutputStream());
        }
        try (Spool spool = new Spool(request)) {
            boolean isComplete = source.writeTo(spool);
            InputStream body = spool.contents();
            response.setContentLengthLong(isComplete ? spool.size : spool.size + 1);
            Runnable renewal = ServedConnection.renewal(request);
            byte[] buffer = new byte[MEMORY_BYTES];
            for (int read = body.read(buffer); read >= 0; read = body.read(buffer)) {
                response.getOutputStream().write(buffer, 0, read);
                renewal.run();
            }
            return isComplete;
        } catch (SpoolException e) {
            throw e.problem;
        }
    }

    /** Carries a problem through the streams and serializers of a source. */
    private static final class SpoolException extends IOException {

        private final Problem problem;

        SpoolException(Problem problem) {
            super(problem.getMessage());
            this.problem = problem;
        }
    }

    private static SpoolException unavailable(String cause) {
        return new SpoolException(
                new Problem(Kind.NOT_APPLIED, "cannot spool this HTTP/1.0 response: " + cause + REMEDY)
                        .withHeader("Retry-After", "10"));
    }

    private static SpoolException failed(IOException cause) {
        LOG.warn("cannot spool an HTTP/1.0 response: {}", cause.toString());
        return unavailable("the temporary file cannot be written");
    }

    /** One body, in memory or in a file that is deleted on closing or when the process exits. For one thread. */
    private final class Spool extends OutputStream {

        private final ByteArrayOutputStream memory = new ByteArrayOutputStream();
        private final SharedPool.Claim ownFile;
        private final SharedPool.Claim ownBytes;
        private OutputStream target = memory;
        private @Nullable FileChannel file;
        private long limit = maxBytes;
        private final long available = bytesUntilReserve.getAsLong();
        private long size;
        private long reserved;

        Spool(HttpServletRequest request) {
            ownFile = files.claim(request);
            ownBytes = bytes.claim(request);
        }

        @Override
        public void write(int one) throws IOException {
            write(new byte[]{(byte) one}, 0, 1);
        }

        @Override
        public void write(byte[] from, int offset, int length) throws SpoolException {
            size += length;
            try {
                if (size > MEMORY_BYTES) {
                    reserve();
                }
                target.write(from, offset, length);
            } catch (SpoolException e) {
                throw e;
            } catch (IOException e) {
                throw failed(e);
            }
        }

        private void reserve() throws IOException {
            if (file == null) {
                open();
            }
            if (size > limit) {
                throw new SpoolException(new Problem(Kind.HTTP_VERSION, "this response exceeds the " + limit
                        + " bytes that the node spools for HTTP/1.0" + REMEDY).with("limit", limit));
            }
            if (!ownBytes.tryAdd(size - reserved, limit)) {
                throw unavailable("other responses use the spool space");
            }
            reserved = size;
            if (bytes.used() > available || bytesUntilReserve.getAsLong() == 0) {
                throw unavailable("the volume is full");
            }
        }

        private void open() throws IOException {
            if (!ownFile.tryAdd(1, MAX_FILES)) {
                throw unavailable(MAX_FILES + " responses are being spooled");
            }
            limit = Math.min(maxBytes, Files.getFileStore(directory).getUsableSpace() / SHARE_OF_FREE_SPACE);
            file = FileChannel.open(Files.createTempFile(directory, "spool-", ".tmp"), StandardOpenOption.READ,
                    StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
            target = new BufferedOutputStream(Channels.newOutputStream(file), MEMORY_BYTES);
            memory.writeTo(target);
        }

        InputStream contents() throws SpoolException {
            try {
                target.flush();
                return file == null
                        ? new ByteArrayInputStream(memory.toByteArray())
                        : Channels.newInputStream(file.position(0));
            } catch (IOException e) {
                throw failed(e);
            }
        }

        @Override
        public void close() throws IOException {
            ownBytes.close();
            ownFile.close();
            if (file != null) {
                file.close();
            }
        }
    }
}
