package io.kadmos.http.tomcat;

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
import org.apache.tomcat.util.net.SocketEvent;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts connections within {@link ConnectionLimits}. At the limit, a new connection evicts the one that has been
 * waiting longest for its client, or is rejected if there is none. Called by the acceptor thread and by
 * {@link ConnectionWatch}.
 */
final class ClientEndpoint extends NioEndpoint {

    private static final Logger LOG = LoggerFactory.getLogger(ClientEndpoint.class);
    private static final int PREFIX_BYTES = 8;
    private static final byte[] REFUSAL = refusal();
    /** The idle time after which a connection can be evicted. */
    private static final long SILENCE_MILLIS = Duration.ofSeconds(1).toMillis();
    /** The pause after a failed search for an idle connection, because a search scans all connections. */
    private static final long SEARCH_PAUSE_NANOS = Duration.ofMillis(50).toNanos();

    private final OpenConnections accepted = new OpenConnections();
    private final Map<SocketWrapperBase<?>, WatchedConnection> serving = new ConcurrentHashMap<>();
    private volatile ConnectionLimits limits = ConnectionLimits.NONE;
    /** The last search that found no silent client. Of the acceptor's thread. */
    private @Nullable Search failedSearch;

    private record Search(ByteBuffer network, boolean reclaims, long atNanos) {}

    void limit(ConnectionLimits newLimits) {
        limits = newLimits;
    }

    /** The connections that a thread serves now. */
    Map<SocketWrapperBase<?>, WatchedConnection> serving() {
        return serving;
    }

    /** Exempts a connection from eviction and from the share of its address. */
    void countAsEventStream(SocketWrapperBase<?> connection) {
        SocketChannel channel = channelOf(connection);
        if (channel != null) {
            accepted.countAsEventStream(channel);
        }
    }

    @Override
    protected boolean setSocketOptions(SocketChannel socket) {
        ByteBuffer network = networkOf(socket);
        if (isFull() && !tryEvict(network)) {
            LOG.debug("connection rejected: connections={} network={}", accepted.count(), network);
            refuse(socket);
            destroySocket(socket); // the caller closes connections that it knows, and never knew this one
            return false;
        }
        accepted.add(socket, network, System.nanoTime());
        return super.setSocketOptions(socket);
    }

    /** Closes connections whose TLS handshake or request headers have timed out. */
    void endLate(long nowNanos, long headNanos) {
        accepted.forgetClosed();
        accepted.forEach((channel, sinceNanos) -> {
            SocketWrapperBase<NioChannel> connection = connections.get(channel);
            if (connection == null) {
                return; // it is closed at this moment
            }
            boolean isSlowHead = connection.getCurrentProcessor() instanceof WatchedConnection waiting
                    && waiting.isHeadOlderThan(nowNanos, headNanos);
            if (isSlowHead || (nowNanos - sinceNanos > headNanos
                    && !connection.getSocket().isHandshakeComplete())) {
                LOG.debug("connection closed because the request headers timed out: address={}",
                        connection.getRemoteAddr());
                processSocket(connection, SocketEvent.ERROR, true);
            }
        });
    }

    /** Null for a connection that is closed at this moment: the web server takes its channel away. */
    private static @Nullable SocketChannel channelOf(SocketWrapperBase<?> connection) {
        return ((NioChannel) connection.getSocket()).getIOChannel();
    }

    private boolean isFull() {
        if (!isAtLimit()) {
            return false;
        }
        accepted.forgetClosed();
        return isAtLimit();
    }

    private boolean isAtLimit() {
        return accepted.count() >= limits.most() || accepted.countWithEventStreams() >= limits.withEventStreams();
    }

    private boolean isShareTaken(ByteBuffer network) {
        return accepted.countOf(network) >= limits.ofOneAddress();
    }

    /**
     * Closes a connection on which the node is waiting for the client: one of the same network if that network has its
     * share, otherwise one of the network that has the most. The connection must have been idle for a second, unless
     * its network exceeds its share and the new client's network does not.
     */
    private boolean tryEvict(ByteBuffer network) {
        ByteBuffer giving = isShareTaken(network) ? network : accepted.largest().orElse(network);
        long nowNanos = System.nanoTime();
        boolean reclaims = !isShareTaken(network) && accepted.countOf(giving) > limits.ofOneAddress();
        if (failedSearch != null && failedSearch.network().equals(giving) && failedSearch.reclaims() == reclaims
                && nowNanos - failedSearch.atNanos() < SEARCH_PAUSE_NANOS) {
            return false;
        }
        long before = reclaims ? Long.MAX_VALUE : System.currentTimeMillis() - SILENCE_MILLIS;
        Optional<? extends SocketWrapperBase<?>> silent = connections.values().stream()
                .filter(each -> lastHeard(each) < before && isOf(giving, each) && isAwaited(each))
                .min(Comparator.comparingLong(ClientEndpoint::lastHeard));
        silent.ifPresent(each -> {
            LOG.debug("idle connection evicted: address={}", each.getRemoteAddr());
            close(each);
        });
        failedSearch = silent.isEmpty() ? new Search(giving, reclaims, nowNanos) : null;
        return silent.isPresent();
    }

    private boolean isOf(ByteBuffer network, SocketWrapperBase<NioChannel> connection) {
        SocketChannel channel = channelOf(connection);
        return channel != null && accepted.isOf(network, channel);
    }

    private boolean isAwaited(SocketWrapperBase<?> connection) {
        WatchedConnection served = serving.get(connection);
        return served == null || served.isWaitingForClient();
    }

    /** When the client last sent something, or took something. */
    private static long lastHeard(SocketWrapperBase<?> connection) {
        return connection instanceof NioSocketWrapper client
                ? Math.max(client.getLastRead(), client.getLastWrite())
                : Long.MAX_VALUE;
    }

    private void close(SocketWrapperBase<?> connection) {
        WatchedConnection served = serving.get(connection);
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
            socket.write(ByteBuffer.wrap(REFUSAL)); // a new socket's send buffer is empty
        } catch (IOException e) {
            LOG.debug("rejected connection was already closed", e);
        }
    }

    private static ByteBuffer networkOf(SocketChannel socket) {
        try {
            byte[] address = socket.getRemoteAddress() instanceof InetSocketAddress remote
                    ? remote.getAddress().getAddress()
                    : new byte[0];
            return ByteBuffer.wrap(address, 0, Math.min(address.length, PREFIX_BYTES)).slice();
        } catch (IOException e) {
            return ByteBuffer.allocate(0); // already closed
        }
    }

    private static byte[] refusal() {
        String body = "{\"type\":\"/problems/not-applied\",\"title\":\"The request was not applied\",\"status\":503,"
                + "\"detail\":\"this node has reached its connection limit; see server.tomcat.max-connections,"
                + " the heap size and kadmos.http.share-per-address\",\"retryable\":true}";
        return ("HTTP/1.1 503 \r\nRetry-After: 1\r\nConnection: close\r\nContent-Type: application/problem+json\r\n"
                + "Content-Length: " + body.length() + "\r\n\r\n" + body).getBytes(StandardCharsets.US_ASCII);
    }
}
