package io.kadmos.client;

import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

import io.kadmos.http.RunningGateway;
import io.kadmos.testing.FaultyProxy;
import io.kadmos.testing.FaultyProxy.Exchange;
import io.kadmos.testing.FaultyProxy.Script;

/** The Java client against one node, through a proxy that causes one chosen fault. The client's clock can jump. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
@Tag("long")
abstract class ClientScenario {

    static final Duration TIMEOUT = Duration.ofMinutes(1);
    static final Duration HOUR = Duration.ofHours(1);

    RunningGateway gateway;
    /** Reaches the node without the proxy. */
    KadmosClient other;

    FaultyProxy proxy;
    KadmosClient client;
    volatile Duration jump = Duration.ZERO;

    @BeforeAll
    void start() {
        gateway = RunningGateway.start("--kadmos.http.request-deadline=9s", "--kadmos.http.max-batch-operations=100");
        other = KadmosClient.connect("http://127.0.0.1:" + gateway.port("local.server.port"));
    }

    @AfterAll
    void stop() {
        other.close();
        gateway.close();
    }

    @BeforeEach
    void connect() throws IOException {
        jump = Duration.ZERO;
        proxy = new FaultyProxy(gateway.port("local.server.port"));
        client = KadmosClient.builder(proxy.url()).build(() -> Instant.now().plus(jump));
    }

    @AfterEach
    void disconnect() throws IOException {
        client.close();
        proxy.close();
    }

    /** Applies a fault to the next request that contains a text, and counts such requests. */
    AtomicInteger once(String text, Script fault) {
        AtomicInteger requests = new AtomicInteger();
        proxy.use(
                exchange -> (exchange.is(text) && requests.getAndIncrement() == 0 ? fault : (Script) Exchange::forward)
                        .handle(exchange));
        return requests;
    }

    static KadmosException failureOf(ThrowingCallable call) {
        return Optional.ofNullable(catchThrowableOfType(KadmosException.class, call))
                .orElseThrow(() -> new AssertionError("the call has succeeded"));
    }
}
