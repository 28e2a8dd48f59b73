package io.kadmos.cli.common;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

import io.kadmos.client.internal.Request;

/**
 * Standard input as a request body that can be sent again. Small input is kept in memory, and a redirected file is read
 * in place. A pipe is copied to a temporary file, which on Unix has no name and so cannot outlive the process.
 */
public final class StandardInput implements Closeable {

    public static final int IN_MEMORY_BYTES = 1 << 20;

    private static final long MAX_VALUE_BYTES = 1 << 30;

    private final Terminal terminal;
    private final long maxBytes;
    private @Nullable FileChannel copy;

    /** The input as one value. */
    public StandardInput(Terminal terminal) {
        this(terminal, MAX_VALUE_BYTES);
    }

    private StandardInput(Terminal terminal, long maxBytes) {
        this.terminal = terminal;
        this.maxBytes = maxBytes;
    }

    /** Input that may be larger than a value. */
    public static StandardInput withoutLimit(Terminal terminal) {
        return new StandardInput(terminal, Long.MAX_VALUE);
    }

    /** Consumes the input. The body is valid until this object is closed. */
    public Request.Body read() throws IOException {
        if (isClosed(terminal)) {
            throw Failure.usage("VALUE is required, because standard input is closed");
        }
        if (terminal.in() instanceof FileInputStream file && isLargeFile(file.getChannel())) {
            return rest(file.getChannel());
        }
        InputStream in = new BufferedInputStream(terminal.in());
        byte[] start = in.readNBytes(IN_MEMORY_BYTES);
        return start.length < IN_MEMORY_BYTES ? Request.Body.of(start) : copy(start, in);
    }

    /** Whether the input is a redirected file, and not a pipe, a terminal or the null device of a background job. */
    public boolean isFile() {
        try {
            return terminal.in() instanceof FileInputStream file && file.getChannel().position() >= 0
                    && !terminal.isInput(Path.of("/dev/null"));
        } catch (IOException _) { // a pipe has no position
            return false;
        }
    }

    /** If the process starts without standard input, the first file that the JVM opens takes its place. */
    public static boolean isClosed(Terminal terminal) {
        return terminal.isInput(Path.of(System.getProperty("java.home"), "lib", "modules"));
    }

    private static boolean isLargeFile(FileChannel input) {
        try {
            return input.size() - input.position() > IN_MEMORY_BYTES;
        } catch (IOException _) { // a pipe has no position
            return false;
        }
    }

    private Request.Body copy(byte[] start, InputStream in) {
        try {
            FileChannel file = FileChannel.open(Files.createTempFile("kadmos-", ".value"), StandardOpenOption.READ,
                    StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
            copy = file;
            OutputStream out = Channels.newOutputStream(file);
            for (byte[] block = start; block.length > 0; block = in.readNBytes(IN_MEMORY_BYTES)) {
                requireAllowed(file.position() + block.length);
                out.write(block);
            }
            return rest(file.position(0));
        } catch (IOException e) {
            throw Failure.cannot("copy standard input to " + System.getProperty("java.io.tmpdir"), e);
        }
    }

    private Request.Body rest(FileChannel file) throws IOException {
        long start = file.position();
        long end = file.size();
        requireAllowed(end - start);
        file.position(end);
        return new Request.Body(() -> new Range(file, start, end), end - start);
    }

    private void requireAllowed(long length) {
        if (length > maxBytes) {
            throw new Failure("a value must be at most 1 GiB");
        }
    }

    @Override
    public void close() throws IOException {
        if (copy != null) {
            copy.close();
        }
    }

    /** A part of a file with a position of its own, because a failed attempt may still be reading. */
    private static final class Range extends InputStream {

        private final FileChannel file;
        private final long end;
        private long position;

        Range(FileChannel file, long start, long end) {
            this.file = file;
            this.position = start;
            this.end = end;
        }

        @Override
        public int read() {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] into, int offset, int length) {
            if (position == end) {
                return -1;
            }
            try {
                int count = file.read(ByteBuffer.wrap(into, offset, (int) Math.min(length, end - position)), position);
                if (count < 0) {
                    throw new Failure("the file on standard input became shorter while it was sent");
                }
                position += count;
                return count;
            } catch (IOException e) {
                throw Failure.cannot("read standard input", e);
            }
        }
    }
}
