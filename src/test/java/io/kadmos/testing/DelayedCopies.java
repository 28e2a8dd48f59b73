package io.kadmos.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

import io.kadmos.testing.FaultyProxy.Exchange;

/**
 * A script for a {@link FaultyProxy} that acts like a frozen node. It holds the first attempt of each request that may
 * write, breaks its connection, and forwards the retry. The client must send one request at a time.
 */
public final class DelayedCopies implements FaultyProxy.Script {

    private final List<Exchange> held = new CopyOnWriteArrayList<>();
    private final AtomicBoolean expectsRetry = new AtomicBoolean();

    @Override
    public void handle(Exchange exchange) throws IOException {
        if (Stream.of("GET /", "HEAD /").anyMatch(exchange::is) || expectsRetry.getAndSet(false)) {
            exchange.forward();
        } else {
            held.add(exchange);
            expectsRetry.set(true);
            exchange.hangUp();
        }
    }

    /** Lets the node run the held requests in their order. There must be at least one. */
    public void deliver() throws IOException {
        assertThat(held).as("held requests").isNotEmpty();
        for (Exchange exchange : held) {
            exchange.deliverAndAwaitEnd();
        }
        held.clear();
    }
}
