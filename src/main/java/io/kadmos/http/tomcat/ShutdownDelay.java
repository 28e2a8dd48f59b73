package io.kadmos.http.tomcat;

import jakarta.servlet.ServletException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.catalina.connector.Connector;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ValveBase;
import org.apache.coyote.http11.AbstractHttp11Protocol;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;

/**
 * Drains connections before the gateway closes. Once readiness goes down, every response closes its connection, so that
 * no client reuses a connection that is about to break. The gateway keeps serving until readiness has been down for the
 * delay, which gives load balancers time to notice. Blocks the shutdown thread for at most the delay.
 */
public final class ShutdownDelay
        implements
            WebServerFactoryCustomizer<TomcatServletWebServerFactory>,
            SmartLifecycle,
            ApplicationListener<AvailabilityChangeEvent<ReadinessState>> {

    private static final Logger LOG = LoggerFactory.getLogger(ShutdownDelay.class);
    private static final String CONNECTION = "Connection";
    private static final String CLOSE = "close";

    private final Duration delay;
    private final List<Connector> connectors = new CopyOnWriteArrayList<>();
    private volatile boolean isRunning;
    private volatile boolean hasServed;
    private volatile boolean isEnding;
    private volatile long endingSinceNanos;

    /** Delays the shutdown by this duration. */
    public ShutdownDelay(Duration delay) {
        this.delay = delay;
    }

    @Override
    public void customize(TomcatServletWebServerFactory factory) {
        factory.addConnectorCustomizers(connectors::add);
        factory.addEngineValves(new ClosingValve());
    }

    @Override
    public void onApplicationEvent(AvailabilityChangeEvent<ReadinessState> event) {
        if (event.getState() == ReadinessState.ACCEPTING_TRAFFIC) {
            hasServed = true;
        } else if (hasServed && !isEnding) {
            endingSinceNanos = System.nanoTime();
            isEnding = true;
            connectors.forEach(ShutdownDelay::disableKeepAlive);
        }
    }

    @Override
    public void start() {
        isRunning = true;
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    /** Stops after a pod's drain, which counts towards the delay, and before the web server. */
    @Override
    public int getPhase() {
        return Integer.MAX_VALUE - 1;
    }

    /** Returns when readiness has been down for the delay. A node that never served waits for no client. */
    @Override
    public void stop() {
        isRunning = false;
        if (!isEnding) {
            return;
        }
        Duration left = delay.minusNanos(System.nanoTime() - endingSinceNanos);
        if (left.isPositive()) {
            LOG.info("shutting down: serving requests for another {} ms with \"Connection: close\"", left.toMillis());
            sleep(left);
        }
    }

    private static void sleep(Duration left) {
        try {
            Thread.sleep(left);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Takes effect on open connections too, because Tomcat checks the limit on every request. */
    private static void disableKeepAlive(Connector connector) {
        ((AbstractHttp11Protocol<?>) connector.getProtocolHandler()).setMaxKeepAliveRequests(1);
    }

    /** Closes the connections of requests that were in flight when the shutdown began. */
    private final class ClosingValve extends ValveBase {

        ClosingValve() {
            super(true);
        }

        @Override
        public void invoke(Request request, Response response) throws IOException, ServletException {
            getNext().invoke(request, response);
            if (isEnding && !response.isCommitted()) {
                response.setHeader(CONNECTION, CLOSE);
            }
        }
    }
}
