package io.kadmos.http.connection;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.tomcat.util.net.NioChannel;
import org.apache.tomcat.util.net.NioEndpoint;
import org.apache.tomcat.util.net.SocketBufferHandler;
import org.apache.tomcat.util.net.SocketEvent;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts connections within {@link ConnectionLimits}. Above them a new connection takes the place of the one whose
 * client has been silent for longest while the node waits for it; if there is none, it is refused. The acceptor's
 * thread calls it, and the thread of {@link ConnectionWatch}.
 */
final class ClientEndpoint extends NioEndpoint {

    private static final Logger LOG = LoggerFactory.getLogger(ClientEndpoint.class);
    private static final int PREFIX_BYTES = 8;
    private static final byte[] REFUSAL = refusal();
    /** A client that was heard later than this ago is only slow. */
    private static final long SILENCE_MILLIS = Duration.ofSeconds(1).toMillis();
    /** A search for a silent client looks at every connection. One that found none is not repeated for so long. */
    private static final long SEARCH_PAUSE_NANOS = Duration.ofMillis(50).toNanos();

    private final OpenConnections accepted = new OpenConnections();
    private final Map<SocketWrapperBase<?>, ServedConnection> serving = new ConcurrentHashMap<>();
    private volatile ConnectionLimits limits = ConnectionLimits.NONE;
    /** The last search that found no silent client. Of the acceptor's thread. */
    private @Nullable Search inVain;

    private record Search(ByteBuffer network, long atNanos) {}

    void limit(ConnectionLimits newLimits) {
        limits = newLimits;
    }

    /** The connections that a thread serves now. */
    Map<SocketWrapperBase<?>, ServedConnection> serving() {
        return serving;
    }

    /** Counts a connection no more, and leaves it alone from now on. */
    void release(SocketWrapperBase<?> connection) {
        SocketChannel channel = channelOf(connection);
        if (channel != null) {
            accepted.remove(channel);
        }
    }

    @Override
    protected NioChannel createChannel(SocketBufferHandler buffers) {
        return super.createChannel(isSSLEnabled() ? buffers : new ClientBuffers(buffers));
    }

    @Override
    protected boolean setSocketOptions(SocketChannel socket) {
        ByteBuffer network = networkOf(socket);
        if (isTooMuch(network) && !hasMadeRoom(network)) {
            LOG.debug("a connection was refused: connections={} network={}", accepted.count(), network);
            refuse(socket);
            destroySocket(socket); // the caller closes connections that it knows, and never knew this one
            return false;
        }
        accepted.add(socket, network, System.nanoTime());
        return super.setSocketOptions(socket);
    }

    /** Ends the connections whose clients have taken too long for a handshake or for the head of a request. */
    void endLate(long nowNanos, long headNanos) {
        accepted.forgetClosed();
        accepted.forEach((channel, sinceNanos) -> {
            SocketWrapperBase<NioChannel> connection = connections.get(channel);
            if (connection == null) {
                return; // it is closed at this moment
            }
            boolean isSlowHead = connection.getCurrentProcessor() instanceof ServedConnection waiting
                    && waiting.isHeadOlderThan(nowNanos, headNanos);
            if (isSlowHead || (nowNanos - sinceNanos > headNanos
                    && !connection.getSocket().isHandshakeComplete())) {
                LOG.debug("a connection was closed, its head took too long: {}", connection.getRemoteAddr());
                processSocket(connection, SocketEvent.ERROR, true);
            }
        });
    }

    /** Null for a connection that is closed at this moment: the web server takes its channel away. */
    private static @Nullable SocketChannel channelOf(SocketWrapperBase<?> connection) {
        return ((NioChannel) connection.getSocket()).getIOChannel();
    }

    private boolean isTooMuch(ByteBuffer network) {
        ConnectionLimits bounds = limits;
        if (accepted.count() < Math.min(bounds.most(), bounds.ofOneAddress())) {
            return false; // one address may have them all
        }
        accepted.forgetClosed();
        return accepted.count() >= bounds.most() || isShareTaken(network);
    }

    private boolean isShareTaken(ByteBuffer network) {
        return accepted.countOf(network) >= limits.ofOneAddress();
    }

    /**
     * Closes a connection on which the node waits for a silent client: one of the same network if that has its share,
     * else one of the network that has the most. So a client that lets connections wait displaces its own.
     */
    private boolean hasMadeRoom(ByteBuffer network) {
        ByteBuffer giving = isShareTaken(network) ? network : accepted.largest().orElse(network);
        long nowNanos = System.nanoTime();
        if (inVain != null && inVain.network().equals(giving) && nowNanos - inVain.atNanos() < SEARCH_PAUSE_NANOS) {
            return false;
        }
        long before = System.currentTimeMillis() - SILENCE_MILLIS;
        Optional<? extends SocketWrapperBase<?>> silent = connections.values().stream()
                .filter(each -> lastHeard(each) < before && isOf(giving, each) && isAwaited(each))
                .min(Comparator.comparingLong(ClientEndpoint::lastHeard));
        silent.ifPresent(each -> {
            LOG.debug("a connection gave way to a new one, its client was silent: {}", each.getRemoteAddr());
            close(each);
        });
        inVain = silent.isEmpty() ? new Search(giving, nowNanos) : null;
        return silent.isPresent();
    }

    private boolean isOf(ByteBuffer network, SocketWrapperBase<NioChannel> connection) {
        SocketChannel channel = channelOf(connection);
        return channel != null && accepted.isOf(network, channel);
    }

    private boolean isAwaited(SocketWrapperBase<?> connection) {
        ServedConnection served = serving.get(connection);
        return served == null || served.isWaitingForClient();
    }

    /** When the client last sent something, or took something. */
    private static long lastHeard(SocketWrapperBase<?> connection) {
        return connection instanceof NioSocketWrapper client
                ? Math.max(client.getLastRead(), client.getLastWrite())
                : Long.MAX_VALUE;
    }

    private void close(SocketWrapperBase<?> connection) {
        ServedConnection served = serving.get(connection);
        if (served == null) {
            connection.close();
        } else {
            served.cut();
        }
    }

    private void refuse(SocketChannel socket) {
        if (isSSLEnabled()) {
            return;
        }
        try {
            socket.write(ByteBuffer.wrap(REFUSAL)); // a new connection takes it at once
        } catch (IOException e) {
            LOG.debug("a refused connection has gone", e);
        }
    }

    private static ByteBuffer networkOf(SocketChannel socket) {
        try {
            byte[] address = socket.getRemoteAddress() instanceof InetSocketAddress remote
                    ? remote.getAddress().getAddress()
                    : new byte[0];
            return ByteBuffer.wrap(address, 0, Math.min(address.length, PREFIX_BYTES)).slice();
        } catch (IOException e) {
            return ByteBuffer.allocate(0); // it has gone already
        }
    }

    private static byte[] refusal() {
        String body = "{\"type\":\"/problems/not-applied\",\"title\":\"Nothing was or will be applied\",\"status\":503,"
                + "\"detail\":\"this node has as many connections as it may, or as one address may have;"
                + " see kadmos.http.share-per-address\",\"retryable\":true}";
        return ("HTTP/1.1 503 \r\nRetry-After: 1\r\nConnection: close\r\nContent-Type: application/problem+json\r\n"
                + "Content-Length: " + body.length() + "\r\n\r\n" + body).getBytes(StandardCharsets.US_ASCII);
    }
}
