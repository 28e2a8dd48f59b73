package io.kadmos.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.Written;
import io.kadmos.service.api.Requester;
import io.kadmos.service.store.KeyOperations;
import io.kadmos.testing.FaultyProxy.Exchange;

/** A mirror beside a value that its event omits, and that a GET cannot read. */
final class UnreadableValueIT extends ClientScenario {

    private static final String LARGE = "x".repeat(3 << 20);

    @BeforeEach
    void shortenRetries() {
        client.close();
        client = KadmosClient.builder(proxy.url()).retryFor(Duration.ofSeconds(1))
                .build(() -> Instant.now().plus(jump));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void aValueThatHasLostAChunkIsReportedAndStopsNoOtherKey(int chunk) {
        String etag = other.put("corrupt/a", LARGE);
        other.put("corrupt/b", "intact");
        loseChunk("corrupt/a", chunk);
        try (Mirror mirror = client.mirror("corrupt/")) {
            Entry corrupt = mirror.get("corrupt/a").orElseThrow();
            assertThat(corrupt.hasValue()).isFalse();
            assertThat(corrupt.etag()).isEqualTo(etag);
            assertThat(failureOf(corrupt::text)).hasMessageContaining("the value of corrupt/a cannot be read");

            jump = HOUR;
            other.put("corrupt/b", "later");
            await().atMost(TIMEOUT).until(() -> mirror.get("corrupt/b").orElseThrow().text().equals("later"));
            other.delete("corrupt/a");
            await().atMost(TIMEOUT).until(() -> mirror.get("corrupt/a").isEmpty());
        }
    }

    @Test
    void aValueArrivesWithoutAnotherWriteWhenItBecomesReadable() {
        other.put("healed/a", "old");
        try (Mirror mirror = client.mirror("healed/")) {
            List<Boolean> heard = new CopyOnWriteArrayList<>();
            mirror.onChange((key, entry) -> {
                if (key.equals("healed/a")) {
                    heard.add(entry.orElseThrow().hasValue());
                }
            });
            refuse("GET /kv/healed/a", 503);
            other.put("healed/a", LARGE);
            await().atMost(TIMEOUT).until(() -> heard.contains(false));

            proxy.use(Exchange::forward);
            jump = HOUR;
            other.put("healed/b", "an event before the next heartbeat");
            await().atMost(TIMEOUT).until(heard::getLast);
            assertThat(mirror.get("healed/a").orElseThrow().bytes()).hasSize(LARGE.length());
        }
    }

    @Test
    void aMirrorThatLoadsAllKeysAgainKeepsAnUnchangedValueThatHasBecomeUnreadable() {
        other.put("kept/a", LARGE);
        try (Mirror mirror = client.mirror("kept/")) {
            loseChunk("kept/a", 0);
            proxy.use(exchange -> exchange.replace("(?i)(Last-Event-ID: 2-)\\w{16}", "$1" + "0".repeat(15) + "1")
                    .forward());
            proxy.disconnect();
            other.put("kept/b", "later");
            await().atMost(TIMEOUT).until(() -> mirror.get("kept/b").isPresent());
            assertThat(mirror.get("kept/a").orElseThrow().bytes()).hasSize(LARGE.length());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {401, 503})
    void aMirrorKeepsItsContentsWhileEveryRequestFails(int status) {
        other.put("outage/a", "old");
        try (Mirror mirror = client.mirror("outage/")) {
            refuse("/kv/", status);
            other.put("outage/a", LARGE);
            await().atMost(TIMEOUT).until(() -> !mirror.isSynced());
            assertThat(mirror.get("outage/a").orElseThrow().text()).isEqualTo("old");

            proxy.use(Exchange::forward);
            await().atMost(TIMEOUT).until(() -> mirror.get("outage/a").orElseThrow().text().equals(LARGE));
        }
    }

    private void refuse(String text, int status) {
        proxy.use(exchange -> {
            if (exchange.is(text)) {
                exchange.respond(status, "text/html", "");
            } else {
                exchange.forward();
            }
        });
    }

    private void loseChunk(String key, int chunk) {
        KeyOperations operations = gateway.bean(KeyOperations.class);
        Read stored = (Read) operations.readUnlimited(Requester.NODE, Key.of(key));
        Manifest manifest = Manifest.of(stored.value().orElseThrow().body()).orElseThrow();
        assertThat(operations.writeUnlimited(Requester.NODE, manifest.upload().chunkKey(chunk),
                new Mutation(OpId.once(1), Conditions.NONE, new Mutation.Effect.Delete()))).isInstanceOf(Written.class);
    }
}
