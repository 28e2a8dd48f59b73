package io.kadmos.http.listing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.http.RunningGateway;
import io.kadmos.service.limits.Admission;

/** Pages wait while the memory for clients is short. */
@Tag("long")
@Isolated("saturates the machine, and allows no request to fail")
final class ListingMemoryIT {

    private static final int BUDGET = 8 << 20;
    private static final Admission MEMORY = new Admission(1_024, BUDGET);
    private static final String VALUE = "x".repeat(500);

    private static RunningGateway node;

    @BeforeAll
    static void start() {
        node = RunningGateway.startWith(Admission.class, MEMORY);
        fill("short/");
        fill("long/" + "k".repeat(400));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @AfterEach
    void allMemoryIsReleased() {
        await().atMost(Duration.ofMinutes(1)).until(() -> MEMORY.bytes() == 0);
    }

    /** A page of long keys needs twice the memory that its limit suggests. */
    @ParameterizedTest
    @ValueSource(strings = {"short/", "long/"})
    void concurrentPagesThatExceedTheBudgetAllSucceed(String prefix) {
        List<CompletableFuture<HttpResponse<String>>> pages = IntStream.range(0, 30)
                .mapToObj(_ -> inBackground("/kv/?limit=1000&values&prefix=" + prefix)).toList();

        assertThat(pages.stream().map(page -> page.join().statusCode())).containsOnly(200);
        String encoded = Base64.getEncoder().encodeToString(VALUE.getBytes(StandardCharsets.UTF_8));
        assertThat(pages).allSatisfy(page -> assertThat(JsonMapper.shared().readTree(page.join().body()).path("keys"))
                .hasSize(1_000).allMatch(key -> key.path("value").asString().equals(encoded)));
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 1_000})
    void aPageWaitsForMemoryAndOtherWorkPassesIt(int limit) {
        CompletableFuture<HttpResponse<String>> page;
        try (var _ = MEMORY.hold(true, BUDGET / 8 * 7)) {
            page = inBackground("/kv/?prefix=short/&limit=" + limit);
            await().atMost(Duration.ofMinutes(1)).until(() -> page.isDone() || waiting() == 1);

            assertThat(node.get("/kv/short/1").statusCode()).isEqualTo(200);
            assertThat(node.get("/kv/?prefix=short/999&limit=1000").statusCode()).isEqualTo(200);
            assertThat(put("other/", 20).statusCode()).isEqualTo(200);
            assertThat(page).isNotDone();
        }
        assertThat(page.join().statusCode()).isEqualTo(200);
    }

    @Test
    void aPageIsRejectedIfMemoryStaysShortForTheLimitOfTheQueue() {
        Admission memory = new Admission(1_024, BUDGET);
        try (RunningGateway hurried = RunningGateway.startWith(Admission.class, memory,
                "--kadmos.http.request-deadline=1s")) {
            IntStream.range(0, 40).forEach(i -> hurried.put("/kv/" + i, "v"));
            memory.reserve(BUDGET / 8 * 7);

            await().atMost(Duration.ofMinutes(1)).untilAsserted(
                    () -> assertThat(hurried.get("/kv/?limit=1000").body()).contains("waited too long for memory"));
            assertThat(hurried.bean(MeterRegistry.class).get("kadmos.queue.length").gauge().value()).isZero();
        }
    }

    private static double waiting() {
        return node.bean(MeterRegistry.class).get("kadmos.queue.length").gauge().value();
    }

    private static void fill(String prefix) {
        assertThat(put(prefix, 1_000).body()).doesNotContain("not-applied");
    }

    private static HttpResponse<String> put(String prefix, int keys) {
        return node.send("POST", "/kv/", IntStream.range(0, keys)
                .mapToObj(i -> "{\"put\":\"" + prefix + i + "\",\"text\":\"" + VALUE + "\"}")
                .collect(Collectors.joining("\n")), "Content-Type: application/x-ndjson");
    }

    private static CompletableFuture<HttpResponse<String>> inBackground(String path) {
        return CompletableFuture.supplyAsync(() -> node.get(path), Thread::startVirtualThread);
    }
}
