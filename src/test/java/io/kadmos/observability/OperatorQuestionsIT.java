package io.kadmos.observability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.http.RunningGateway;
import io.kadmos.http.TokenFile;
import io.kadmos.service.policy.Policies;
import io.kadmos.service.policy.PolicyEnforcer;

/** Tests that the log and the metrics show why requests fail, who sends them, and when the last backup was. */
@Isolated("reads the log, which every start of Spring resets")
@ExtendWith(OutputCaptureExtension.class)
@Tag("long")
final class OperatorQuestionsIT {

    private static final String SHOP = "Authorization: Bearer the-token-of-shop";
    private static final String NDJSON = "Content-Type: application/x-ndjson";
    private static final String TOO_MUCH = "x".repeat(2_000);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static TokenFile tokens;
    private static RunningGateway gateway;

    @BeforeAll
    static void start() {
        tokens = TokenFile.create();
        tokens.write(TokenFile.token("shop", "s/", "read, write") + TokenFile.token("bulk", "s/", "read"));
        gateway = RunningGateway.start("--kadmos.http.auth.mode=token", "--kadmos.http.max-followers=1",
                "--kadmos.http.auth.tokens-file=" + tokens.path(),
                "--logging.level.io.kadmos.http.Requests=info");
        gateway.bean(PolicyEnforcer.class).replace(Policies.parse("policies: [{prefix: s/full/, quota: 1KB}]"), 0);
    }

    @AfterAll
    static void stop() {
        gateway.close();
        tokens.delete();
    }

    @Test
    void logsAFailedWriteBatchAndTransactionWithoutTheKey(CapturedOutput log) {
        String put = "{\"put\":\"s/full/private\",\"text\":\"" + TOO_MUCH + "\"}";
        gateway.put("/kv/s/full/private", TOO_MUCH, SHOP);
        gateway.send("POST", "/kv/", put + "\n" + put, SHOP, NDJSON);
        gateway.send("POST", "/txn", "{\"then\":[" + put + "]}", SHOP);

        String who = " client=shop slot=" + SlotSpace.DEFAULT.slotOf(Key.of("s/full/private").id()).index();
        awaitLine(log, "request failed: method=PUT route=/kv/{key} status=507" + who + " millis=", "raise the quota");
        awaitLine(log, "request failed: method=POST route=/kv/ status=200" + who, "failures=2", "raise the quota");
        awaitLine(log, "request failed: method=POST route=/txn status=507" + who, "raise the quota");
        assertThat(log.getOut()).doesNotContain("full/private");
    }

    @Test
    void logsTheKeyIfTheSettingAllowsIt(CapturedOutput log) {
        try (RunningGateway open = RunningGateway.start("--kadmos.http.log-keys=true")) {
            open.bean(PolicyEnforcer.class).replace(Policies.parse("policies: [{prefix: s/, quota: 1KB}]"), 0);
            open.put("/kv/s/a%22b", TOO_MUCH);

            awaitLine(log, "request failed: method=PUT", "client=(none)", "key=\"s/a\\\"b\"");
        }
    }

    @Test
    void logsWhyASuccessfulWriteWasSlow(CapturedOutput log) {
        Runnable release = gateway.holdUpLoop();
        String path = "/kv/s/hot?ttl=1h"; // without a TTL, the writes would share a round
        var writes = Stream.of("one", "two").map(value -> CompletableFuture
                .supplyAsync(() -> gateway.put(path, value, SHOP), Thread::startVirtualThread)).toList();
        try {
            await().atMost(TIMEOUT).during(Duration.ofMillis(600)).until(() -> gateway.admission().inFlight() == 2);
        } finally {
            release.run();
        }

        assertThat(writes).map(each -> each.join().statusCode()).containsExactlyInAnyOrder(201, 204);
        awaitLine(log, "request slow: method=PUT route=/kv/{key} status=204 client=shop slot=", "cause=contention");
    }

    @Test
    void countsAndLogsRefusedWatchersEvenIfTheirStatusIs200(CapturedOutput log) {
        try (Stream<String> _ = gateway.lines("/kv/s/watched?follow", SHOP).body()) {
            assertThat(gateway.get("/kv/s/watched?follow", SHOP).statusCode()).isEqualTo(503);
            assertThat(gateway.get("/kv/s/watched?follow", SHOP, "Accept: text/event-stream").statusCode())
                    .isEqualTo(200);
        }

        awaitMetric("kadmos_client_refusals_total{reason=\"not-applied\"}", 2);
        awaitLine(log, "request failed: method=GET", "status=503 client=shop", "too many subscribers");
    }

    @Test
    void countsTheRequestsAndOperationsOfEachToken() {
        gateway.send("POST", "/kv/", "{\"get\":\"s/a\"}\n".repeat(5), "Authorization: Bearer the-token-of-bulk",
                NDJSON);

        awaitMetric("kadmos_client_requests_total{client=\"bulk\"}", 1);
        awaitMetric("kadmos_client_operations_total{client=\"bulk\"}", 5);
    }

    @Test
    void reportsTheTimeOfABackupOfAllKeys() {
        long before = Instant.now().getEpochSecond();
        assertThat(gateway.get("/cluster/export?prefix=s/", TokenFile.ADMIN).statusCode()).isEqualTo(200);
        assertThat(metric("kadmos_backup_last_complete_timestamp_seconds")).isZero();

        boolean isConsistent = gateway.get("/cluster/export?reportConsistency", TokenFile.ADMIN).body()
                .contains("\"consistent\":true");

        double complete = metric("kadmos_backup_last_complete_timestamp_seconds");
        assertThat(complete).isGreaterThanOrEqualTo((double) before);
        assertThat(metric("kadmos_backup_last_consistent_timestamp_seconds")).isEqualTo(isConsistent ? complete : 0);
    }

    private static void awaitLine(CapturedOutput log, String... parts) {
        await().atMost(TIMEOUT).untilAsserted(
                () -> assertThat(log.getOut().lines()).anyMatch(line -> Stream.of(parts).allMatch(line::contains)));
    }

    private static void awaitMetric(String series, double value) {
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(metric(series)).as(series).isEqualTo(value));
    }

    private static double metric(String series) {
        return gateway.management("/actuator/prometheus").body().lines().filter(line -> line.startsWith(series + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length()))).findFirst().orElse(-1);
    }
}
