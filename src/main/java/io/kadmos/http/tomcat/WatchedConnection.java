package io.kadmos.http.tomcat;

import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import org.apache.coyote.ActionCode;
import org.apache.coyote.Adapter;
import org.apache.coyote.Request;
import org.apache.coyote.http11.AbstractHttp11Protocol;
import org.apache.coyote.http11.Http11Processor;
import org.apache.tomcat.util.net.AbstractEndpoint.Handler.SocketState;
import org.apache.tomcat.util.net.NioChannel;
import org.apache.tomcat.util.net.SocketEvent;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.http.connection.ServedConnection;

/**
 * Handles the requests of one connection after the other, and tells {@link ConnectionWatch} while it does. Its thread
 * may change at every request; the watch reads from its own thread.
 */
class WatchedConnection extends Http11Processor implements ServedConnection.Control {

    private static final Logger LOG = LoggerFactory.getLogger(WatchedConnection.class);
    private static final long NEVER = -1;
    private static final int NO_TIMEOUT = -1;
    private static final long TO_TAKE_ANSWER_NANOS = Duration.ofSeconds(1).toNanos();
    /** The write timeout of an event stream: a client that reads nothing for this long is disconnected. */
    private static final Duration EVENT_WRITE_TIMEOUT = Duration.ofMinutes(2);

    private final AbstractHttp11Protocol<?> protocol;
    private final ConnectionWatch watch;
    private volatile long servingSinceNanos;
    private volatile @Nullable Thread thread;
    private volatile boolean streams;

    /** A connection that the watch may cut. */
    WatchedConnection(AbstractHttp11Protocol<?> protocol, Adapter adapter, ConnectionWatch watch) {
        super(protocol, adapter);
        this.protocol = protocol;
        this.watch = watch;
    }

    @Override
    public void markStream(boolean isStream) {
        renew();
        setStreams(isStream);
    }

    @Override
    public Runnable markEventStream() {
        SocketWrapperBase<?> connection = socketWrapper;
        streams = true;
        connection.setWriteTimeout(EVENT_WRITE_TIMEOUT.toMillis());
        watch.becameEventStream(connection);
        return () -> {
            dropUnsent(connection);
            connection.setError(new IOException("the client does not read its event stream"));
            connection.processSocket(SocketEvent.ERROR, true);
        };
    }

    @Override
    public void renew() {
        servingSinceNanos = System.nanoTime();
    }

    @Override
    public void close() {
        SocketWrapperBase<?> connection = socketWrapper;
        if (connection != null) {
            connection.close();
        }
    }

    @Override
    public void abortResponse() {
        action(ActionCode.CLOSE_NOW, null);
    }

    @Override
    public void setExactContentType(String contentType) {
        response.setContentTypeNoCharset(contentType);
    }

    @Override
    public boolean hasLeft() {
        ByteBuffer next = ByteBuffer.allocate(1);
        try {
            int read = socketWrapper.read(false, next);
            if (read > 0) {
                socketWrapper.unRead(next.flip()); // of the next request
            }
            return read < 0;
        } catch (IOException _) {
            return true;
        }
    }

    /** The head of the next request has been read. */
    protected final void began(Request head) {
        setStreams(false);
        head.setAttribute(ServedConnection.ATTRIBUTE, this);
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
        try {
            return super.service(connection);
        } finally {
            watch.ended(connection);
            thread = null;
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
    private static void dropUnsent(SocketWrapperBase<?> connection) {
        SocketChannel channel = ((NioChannel) connection.getSocket()).getIOChannel();
        try {
            if (channel != null) {
                channel.setOption(StandardSocketOptions.SO_LINGER, 0);
            }
        } catch (IOException e) {
            LOG.debug("connection was closed before it could be reset: {}", e.getMessage());
        }
    }
}
