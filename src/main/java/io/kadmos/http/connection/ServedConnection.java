package io.kadmos.http.connection;

import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.apache.coyote.Adapter;
import org.apache.coyote.Request;
import org.apache.coyote.UpgradeToken;
import org.apache.coyote.http11.AbstractHttp11Protocol;
import org.apache.coyote.http11.Http11Processor;
import org.apache.tomcat.util.net.AbstractEndpoint.Handler.SocketState;
import org.apache.tomcat.util.net.NioChannel;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the requests of one connection after the other, and tells {@link ConnectionWatch} while it does. Its thread
 * may change at every request; the watch reads from its own thread.
 */
public class ServedConnection extends Http11Processor {

    private static final Logger LOG = LoggerFactory.getLogger(ServedConnection.class);
    /** Handlers find the connection of a request under this name; the web server hands on such names only. */
    private static final String ATTRIBUTE = "org.apache.tomcat." + ServedConnection.class.getName();
    private static final long NEVER = -1;
    private static final int NO_TIMEOUT = -1;
    private static final long TO_TAKE_ANSWER_NANOS = Duration.ofSeconds(1).toNanos();
    /** Room for the head of an answer, as long as it usually is. */
    private static final int HEAD_BYTES = 1 << 10;
    /** Longer writes to a socket save next to nothing. */
    private static final int WIDEST_BYTES = 64 << 10;
    /** Half a mebibyte in the whole process. An answer that its client takes at once has one for microseconds. */
    private static final Semaphore WIDE_BUFFERS = new Semaphore(8);

    private final AbstractHttp11Protocol<?> protocol;
    private final ConnectionWatch watch;
    private volatile long servingSinceNanos;
    private volatile @Nullable Thread thread;
    private volatile boolean streams;
    /** Takes back the wide buffer of this connection; null while it has none. */
    private @Nullable Runnable narrowing;

    /** A connection that the watch may cut. */
    protected ServedConnection(AbstractHttp11Protocol<?> protocol, Adapter adapter, ConnectionWatch watch) {
        super(protocol, adapter);
        this.protocol = protocol;
        this.watch = watch;
    }

    /**
     * Sets whether the request takes as long as its client likes from now on. The caller bounds the number of such
     * requests, and each of their reads and writes. Otherwise the client has 30 s for the rest of the body, and 30 s to
     * take the answer.
     */
    public static void markStream(HttpServletRequest request, boolean streams) {
        if (request.getAttribute(ATTRIBUTE) instanceof ServedConnection served) {
            served.servingSinceNanos = System.nanoTime();
            served.setStreams(streams);
        }
    }

    /**
     * Gives the client of a request that goes on its time anew, whenever it runs: 30 s for the next part of the body,
     * and 30 s to take the next part of the answer. Callable from any thread until the request has ended.
     */
    public static Runnable renewal(HttpServletRequest request) {
        return request.getAttribute(ATTRIBUTE) instanceof ServedConnection served
                ? () -> served.servingSinceNanos = System.nanoTime()
                : () -> {};
    }

    /**
     * Closes the connection of a request at once. A thread that reads or writes there and is interrupted afterwards
     * finds it closed.
     */
    public static void close(HttpServletRequest request) {
        if (request.getAttribute(ATTRIBUTE) instanceof ServedConnection served && served.socketWrapper != null) {
            served.socketWrapper.close();
        }
    }

    /**
     * A body of so many bytes is about to be written at once. The buffer of a connection is small, and each filling is
     * a call of the system; so a long answer gets a wider one, unless slow clients have all of those. Only the thread
     * of the request may tell.
     */
    public static void expectAnswer(HttpServletRequest request, int bytes) {
        if (bytes > HEAD_BYTES && request.getAttribute(ATTRIBUTE) instanceof ServedConnection served) {
            served.widen(HEAD_BYTES + Math.min(bytes, WIDEST_BYTES));
        }
    }

    private void widen(int bytes) {
        if (narrowing == null && socketWrapper.getSocketBufferHandler() instanceof ClientBuffers buffers
                && buffers.isWriteBufferEmpty() && WIDE_BUFFERS.tryAcquire()) {
            narrowing = buffers.widen(bytes);
        }
    }

    /** The answer has been written, or never will be. */
    private void narrow() {
        if (narrowing != null) {
            narrowing.run();
            narrowing = null;
            WIDE_BUFFERS.release();
        }
    }

    /**
     * Whether the client of a request without a body has closed its connection. Only the thread of the request may ask.
     */
    public static boolean hasLeft(HttpServletRequest request) {
        return request.getAttribute(ATTRIBUTE) instanceof ServedConnection served && served.hasLeft();
    }

    private boolean hasLeft() {
        ByteBuffer next = ByteBuffer.allocate(1);
        try {
            if (socketWrapper.read(false, next) > 0) {
                socketWrapper.unRead(next.flip()); // of the next request
            }
            return false;
        } catch (IOException _) {
            return true;
        }
    }

    /** The head of the next request has been read. */
    protected final void began(Request head) {
        narrow();
        setStreams(false);
        head.setAttribute(ATTRIBUTE, this);
    }

    /** The watch bounds the time for an answer, and leaves streams alone: there each write has a bound. */
    private void setStreams(boolean value) {
        streams = value;
        socketWrapper.setWriteTimeout(value ? protocol.getConnectionTimeout() : NO_TIMEOUT);
    }

    @Override
    public SocketState service(SocketWrapperBase<?> connection) throws IOException {
        servingSinceNanos = System.nanoTime();
        thread = Thread.currentThread();
        watch.began(connection, this);
        SocketState state = SocketState.CLOSED;
        try {
            state = super.service(connection);
            return state;
        } finally {
            narrow();
            watch.ended(connection);
            thread = null;
            handOver(connection, state);
        }
    }

    /** Lets an {@link OpenAnswer} go on, or tells it that it cannot, which the web server does not. */
    private void handOver(SocketWrapperBase<?> connection, SocketState state) {
        UpgradeToken token = getUpgradeToken();
        if (token != null && state == SocketState.UPGRADING) {
            watch.handedOver(connection);
        } else if (token != null) {
            token.httpUpgradeHandler().destroy();
        }
    }

    /** Whether the first byte of a head came longer ago, while the processor waits for more of it. */
    boolean isHeadOlderThan(long nowNanos, long nanos) {
        long start = request.getStartTimeNanos();
        return start != NEVER && nowNanos - start > nanos;
    }

    /**
     * Whether the body of the request that is being served has been on its way for longer. If the answer came before
     * the end of the body, the client has a second to take it: the web server would read on to the end.
     */
    boolean isBodyOlderThan(long nowNanos, long nanos) {
        long start = request.getStartTimeNanos();
        return start != NEVER && nowNanos - start > nanos && nowNanos - servingSinceNanos > nanos
                && !isAnsweredWithin(nowNanos, TO_TAKE_ANSWER_NANOS) && !isRequestBodyFullyRead() && !streams;
    }

    private boolean isAnsweredWithin(long nowNanos, long nanos) {
        return response.isCommitted() && nowNanos - response.getCommitTimeNanos() <= nanos;
    }

    /** Whether the answer to the request that is being served has been on its way for longer. */
    boolean isAnswerOlderThan(long nowNanos, long nanos) {
        long committed = response.getCommitTimeNanos();
        return response.isCommitted() && committed != NEVER && nowNanos - committed > nanos
                && nowNanos - servingSinceNanos > nanos && !streams;
    }

    /** Whether the request that is being served needs bytes of its client, or its answer needs the client to read. */
    boolean isWaitingForClient() {
        return !streams && (response.isCommitted() || !isRequestBodyFullyRead());
    }

    /** Closes the connection, drops what the client has not taken, and wakes the thread that waits for it. */
    void cut() {
        SocketWrapperBase<?> connection = socketWrapper;
        if (connection != null) {
            dropUnsent(connection);
            connection.close();
        }
        Thread waiting = thread;
        if (waiting != null) {
            waiting.interrupt();
        }
    }

    /** Without this the system would go on sending to a slow client for minutes after the connection is closed. */
    static void dropUnsent(SocketWrapperBase<?> connection) {
        SocketChannel channel = ((NioChannel) connection.getSocket()).getIOChannel();
        try {
            if (channel != null) {
                channel.setOption(StandardSocketOptions.SO_LINGER, 0);
            }
        } catch (IOException e) {
            LOG.debug("a connection was closed before it was cut: {}", e.getMessage());
        }
    }
}
