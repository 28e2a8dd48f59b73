package io.kadmos.client;

import static io.kadmos.client.ClientScenario.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import io.kadmos.testing.FaultyProxy;

/** The limit of a whole call. Without it, each of these calls would last nine minutes. */
@Timeout(120)
final class CallTimeoutTest {

    @AutoClose
    private final FaultyProxy node;
    @AutoClose
    private final KadmosClient client;

    CallTimeoutTest() throws IOException {
        node = new FaultyProxy(0); // no script forwards a request
        client = KadmosClient.builder(node.url()).retryFor(Duration.ofMinutes(9)).callTimeout(Duration.ofMillis(300))
                .build();
    }

    @Test
    void endsEveryKindOfCallWhileTheNodeIsSilent() {
        node.use(FaultyProxy.Exchange::staySilent);
        assertThat(failureOf(() -> client.get("k")).isOutcomeUnknown()).isFalse();
        assertThat(failureOf(() -> client.add("k", 1)).isOutcomeUnknown()).isTrue();
        assertThat(failureOf(() -> client.keys("").forEach(client::delete)).status()).isZero();
        assertThat(failureOf(() -> client.download("k", OutputStream.nullOutputStream())).status()).isZero();
        assertThat(client.batch(List.of(Operation.get("k"))).getFirst().failure()).isPresent();
    }

    @Test
    void endsAnUpdateWhoseRequestsAllGetAResponse() {
        node.use(exchange -> exchange.respond(exchange.is("GET") ? 200 : 412, "text/plain\r\nKadmos-Version: 1", ""));
        assertThat(failureOf(() -> client.update("k", _ -> "v")).status()).isZero();
    }

    @Test
    void doesNotEndTheWaitForALock() {
        node.use(exchange -> {
            Thread.sleep(600);
            exchange.respond(423, "text/plain\r\nKadmos-Ticket: 7", "another holder");
        });
        assertThat(client.tryLock("k", Duration.ofHours(1), Duration.ofSeconds(1))).isEmpty();
    }

    @Test
    @Tag("long")
    void isNotUsedUpByTheShortAttemptOfEveryCall() {
        node.use(exchange -> {
            Thread.sleep(1_500);
            exchange.respond(200, "text/plain\r\nKadmos-Version: 1", "slow");
        });
        try (KadmosClient limited = KadmosClient.builder(node.url()).callTimeout(Duration.ofMillis(2_400)).build()) {
            await().atMost(Duration.ofMinutes(1)).ignoreException(KadmosException.class)
                    .until(() -> limited.get("k").isPresent());
        }
    }

    @Test
    void mustBePositive() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> KadmosClient.builder(node.url()).callTimeout(Duration.ZERO));
    }
}
