package io.kadmos.http.connection;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.tomcat.util.net.SocketBufferHandler;
import org.jspecify.annotations.Nullable;

/**
 * The buffers of a connection, which can be exchanged for others while they are empty: a connection on which hardly
 * anything happens needs none that are worth mentioning, and a long answer a wide one. As little thread-safe as those
 * of the web server.
 */
final class ClientBuffers extends SocketBufferHandler {

    private final int readBytes;
    private final int writeBytes;
    private volatile SocketBufferHandler buffers;
    /** Takes what is written instead of the usual buffer, if there is one. */
    private final AtomicReference<@Nullable SocketBufferHandler> wide = new AtomicReference<>();

    /** Begins, and begins anew for each further connection, with buffers as large as these. */
    ClientBuffers(SocketBufferHandler usual) {
        super(0, 0, false);
        readBytes = usual.getReadBuffer().capacity();
        writeBytes = usual.getWriteBuffer().capacity();
        buffers = usual;
    }

    /** Takes buffers of other sizes, in bytes, at least 1. */
    void exchange(int toRead, int toWrite) {
        buffers = new SocketBufferHandler(toRead, toWrite, false);
    }

    /**
     * Writes through a buffer of so many bytes from now on; what has been read stays. Returns what takes that back,
     * which does nothing where these buffers serve another connection by then.
     */
    Runnable widen(int toWrite) {
        SocketBufferHandler own = new SocketBufferHandler(1, toWrite, false);
        wide.set(own);
        return () -> wide.compareAndSet(own, null);
    }

    private SocketBufferHandler writing() {
        SocketBufferHandler instead = wide.get();
        return instead == null ? buffers : instead;
    }

    @Override
    public void reset() {
        wide.set(null);
        if (buffers.getReadBuffer().capacity() != readBytes || buffers.getWriteBuffer().capacity() != writeBytes) {
            exchange(readBytes, writeBytes);
        }
        buffers.reset();
    }

    @Override
    public void configureReadBufferForWrite() {
        buffers.configureReadBufferForWrite();
    }

    @Override
    public void configureReadBufferForRead() {
        buffers.configureReadBufferForRead();
    }

    @Override
    public ByteBuffer getReadBuffer() {
        return buffers.getReadBuffer();
    }

    @Override
    public boolean isReadBufferEmpty() {
        return buffers.isReadBufferEmpty();
    }

    @Override
    public void unReadReadBuffer(ByteBuffer returned) {
        buffers.unReadReadBuffer(returned);
    }

    @Override
    public void configureWriteBufferForWrite() {
        writing().configureWriteBufferForWrite();
    }

    @Override
    public void configureWriteBufferForRead() {
        writing().configureWriteBufferForRead();
    }

    @Override
    public boolean isWriteBufferWritable() {
        return writing().isWriteBufferWritable();
    }

    @Override
    public ByteBuffer getWriteBuffer() {
        return writing().getWriteBuffer();
    }

    @Override
    public boolean isWriteBufferEmpty() {
        return writing().isWriteBufferEmpty();
    }

    @Override
    public void expand(int bytes) {
        buffers.expand(bytes);
    }

    @Override
    public void free() {
        buffers.free();
    }
}
