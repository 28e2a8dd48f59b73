package io.kadmos.http.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Read;
import io.kadmos.http.RunningGateway;

/** Exports and imports values above 1 MiB. */
final class LargeBackupIT {

    private static final String VALUE = IntStream.range(0, 350_000).mapToObj(Integer::toString)
            .collect(Collectors.joining(" "));
    private static final Call CALL = Call.within(Duration.ofSeconds(20));
    /** The lines of the backup: header, version, key, three chunks and the count. */
    private static final int KEY_LINE = 2;

    private static RunningGateway gateway;
    private List<String> backup;

    @BeforeAll
    static void start() {
        gateway = RunningGateway.start("--kadmos.limits.max-value-bytes=4MB");
    }

    @BeforeEach
    void exportOneLargeValue() {
        assertThat(gateway.put("/kv/large?ttl=1h", VALUE, "Content-Type: text/plain").statusCode()).isIn(201, 204);
        backup = new ArrayList<>(gateway.get("/cluster/export").body().lines().toList());
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    @Test
    void aLargeValueIsRestoredWithItsTypeAndExpiry() {
        assertThat(backup).hasSize(7).endsWith("{\"keys\":1}");
        assertThat(backup.get(1)).isEqualTo("{\"kadmos\":2}");
        Instant expiry = Objects.requireNonNull(stored().expiresAt());
        gateway.put("/kv/large", "small");
        assertThat(restore().body()).contains("\"imported\":1");
        HttpResponse<String> restored = gateway.get("/kv/large");
        assertThat(restored.body().equals(VALUE)).as("the bytes are equal").isTrue();
        assertThat(restored.headers().firstValue("Content-Type")).contains("text/plain");
        assertThat(stored().expiresAt()).isBetween(expiry.minusSeconds(1), expiry.plusSeconds(20));
    }

    @Test
    void aBackupWithoutLargeValuesRemainsInTheFirstVersion() {
        gateway.put("/kv/large", "small");
        assertThat(gateway.get("/cluster/export").body()).startsWith("{\"kadmos\":1,").doesNotContain("\"kadmos\":2");
    }

    @Test
    void aValueThatLacksAChunkLineIsRejectedAndNotStored() {
        backup.remove(KEY_LINE + 2);
        assertRejected("line 6: a chunk must follow");
    }

    @Test
    void aBackupThatEndsInsideAValueIsRejected() {
        backup = backup.subList(0, KEY_LINE + 2);
        assertRejected("truncated inside a large value");
    }

    @Test
    void aValueWithASurplusChunkIsRejectedAndNotStored() {
        backup.add(KEY_LINE + 1, backup.get(KEY_LINE + 1));
        assertRejected("must not exceed");
    }

    @Test
    void aValueAboveTheLimitIsRejectedWithTheSetting() {
        backup.set(KEY_LINE, backup.get(KEY_LINE).replaceFirst("\"length\":\\d+", "\"length\":5000000"));
        assertRejected("kadmos.limits.max-value-bytes");
    }

    @Test
    void anExpiredValueIsSkipped() {
        backup.set(KEY_LINE, backup.get(KEY_LINE).replaceFirst("\"expiresAt\":\"\\d+", "\"expiresAt\":\"2001"));
        gateway.put("/kv/large", "small");
        assertThat(restore().body()).contains("\"skipped\":1");
        assertThat(gateway.get("/kv/large").body()).isEqualTo("small");
    }

    @Test
    void aValueThatHasLostAChunkIsNamedAsMissingAndNotRestored() {
        Key chunk = Manifest.of(stored().body()).orElseThrow().upload().chunkKey(1);
        gateway.bean(Node.class)
                .write(chunk, new Mutation(OpId.once(1), Conditions.NONE, new Mutation.Effect.Delete()), CALL).join();
        backup = gateway.get("/cluster/export?partial&reportConsistency").body().lines().toList();
        assertThat(backup.getLast())
                .isEqualTo("{\"keys\":0,\"missing\":1,\"damaged\":[\"large\"],\"consistent\":false}");
        gateway.put("/kv/large", "small");
        assertThat(restore().body()).contains("\"imported\":0", "\"failed\":0", "\"missing\":1");
        assertThat(gateway.get("/kv/large").body()).isEqualTo("small");
    }

    @Test
    void theLastLineSaysThatTheBackupIsConsistentOnlyOnRequest() {
        assertThat(gateway.get("/cluster/export?reportConsistency").body())
                .endsWith("{\"keys\":1,\"consistent\":true}\n");
        assertThat(gateway.get("/cluster/export?reportConsistency=false").body()).endsWith("{\"keys\":1}\n");
    }

    private void assertRejected(String cause) {
        gateway.put("/kv/large", "small");
        HttpResponse<String> response = restore();
        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains(cause);
        assertThat(gateway.get("/kv/large").body()).isEqualTo("small");
    }

    private HttpResponse<String> restore() {
        return gateway.send("POST", "/cluster/import?existing=replace", String.join("\n", backup) + "\n",
                "Content-Type: application/x-ndjson");
    }

    private static Read.Value stored() {
        return ((Read) gateway.bean(Node.class).get(Key.of("large"), Consistency.LINEARIZABLE, CALL).join()).value()
                .orElseThrow();
    }
}
