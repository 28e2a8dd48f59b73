package io.kadmos.http.tomcat;

import java.time.Duration;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the connections of clients that take too long in all, however regularly a byte comes or goes: 30 s for the body
 * of a request, 30 s for its answer, and for its head what {@code server.tomcat.connection-timeout} says, 10 s unless
 * it is set. The web server itself bounds the time between two bytes alone. It looks twice a second, on a thread of its
 * own.
 */
final class ConnectionWatch {

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionWatch.class);
    /** Two seconds behind the bound: who reads a body for a client tells it at the bound why the request fails. */
    private static final long BODY_NANOS = Duration.ofSeconds(32).toNanos();
    private static final long ANSWER_NANOS = Duration.ofSeconds(30).toNanos();
    private static final Duration PERIOD = Duration.ofMillis(500);

    private final ClientEndpoint endpoint;
    private final Thread thread = Thread.ofPlatform().name("connection-watch").daemon().unstarted(this::watch);
    private volatile boolean closed;

    ConnectionWatch(ClientEndpoint endpoint) {
        this.endpoint = endpoint;
    }

    void start() {
        thread.start();
    }

    void close() {
        closed = true;
        thread.interrupt();
    }

    void began(SocketWrapperBase<?> connection, WatchedConnection served) {
        endpoint.serving().put(connection, served);
    }

    void ended(SocketWrapperBase<?> connection) {
        endpoint.serving().remove(connection);
    }

    void becameEventStream(SocketWrapperBase<?> connection) {
        endpoint.countAsEventStream(connection);
    }

    private void watch() {
        while (!closed) {
            try {
                Thread.sleep(PERIOD);
                look(System.nanoTime());
            } catch (InterruptedException e) {
                return; // closed
            } catch (RuntimeException e) { // the edge of the thread: the watch must go on
                LOG.error("connection timeout check failed", e);
            }
        }
    }

    private void look(long nowNanos) {
        endpoint.endLate(nowNanos, Duration.ofMillis(endpoint.getConnectionTimeout()).toNanos());
        for (WatchedConnection each : endpoint.serving().values()) {
            if (each.isBodyOlderThan(nowNanos, BODY_NANOS) || each.isAnswerOlderThan(nowNanos, ANSWER_NANOS)) {
                LOG.debug("connection closed because the request body or the response timed out");
                each.cut();
            }
        }
    }
}
