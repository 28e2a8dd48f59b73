package io.kadmos.http.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.client.KadmosClient;
import io.kadmos.http.RunningGateway;
import io.kadmos.platform.rocksdb.StoredRows;

/** Tests the responses of one node on which a row, a separate value and a chunk are corrupt. */
@SuppressWarnings("NullAway.Init")
@Tag("long")
final class CorruptKeysIT {

    private static final String REMEDY = "POST /cluster/damaged";
    private static final List<String> KEYS = List.of("a", "files/chunked", "files/separate", "rows/corrupt", "z");

    private static RunningGateway node;
    private static String firstExport;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        String[] settings = {"--kadmos.storage.engine=rocksdb", "--kadmos.node.data-dir=" + directory,
                "--kadmos.node.name=alone", "--kadmos.storage.high-watermark=100%"};
        List<String> values = List.of("first", "x".repeat((1 << 20) + 8_000) + "magenta", "x".repeat(8_000) + "crimson",
                "turquoise", "last");
        try (RunningGateway intact = RunningGateway.start(settings)) {
            for (int i = 0; i < KEYS.size(); i++) {
                assertThat(intact.put("/kv/" + KEYS.get(i), values.get(i)).statusCode()).isEqualTo(201);
            }
        }
        StoredRows.corrupt(directory.resolve("db"), "turquoise");
        StoredRows.corruptSeparate(directory.resolve("db"), "crimson");
        StoredRows.corruptSeparate(directory.resolve("db"), "magenta");
        node = RunningGateway.start(settings);
        firstExport = export();
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static String export() {
        return node.get("/cluster/export?partial&reportConsistency").body().lines().toList().getLast();
    }

    @Test
    void theExportThatDiscoversThemAndTheNextOneKeepTheirSnapshots() {
        assertThat(List.of(firstExport, export())).allSatisfy(end -> assertThat(end)
                .contains("\"keys\":2", "\"missing\":3", "\"consistent\":true").contains(KEYS.subList(1, 4)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"rows/corrupt", "files/separate"})
    void readsWritesAndTransactionsNameTheKeyAndTheRemedy(String key) {
        assertNames(key, node.get("/kv/" + key));
        assertNames(key, node.put("/kv/" + key, "other"));
        assertNames(key, node.send("POST", "/txn", "{\"then\":[{\"get\":\"a\"},{\"get\":\"" + key + "\"}]}"));
    }

    @Test
    void theReadOfACorruptChunkNamesTheRemedy() {
        assertThat(node.get("/kv/files/chunked", "Range: bytes=-1").body()).contains("chunk", REMEDY);
    }

    @Test
    void pagesHaveEveryKeyAndMarkTheCorruptRow() {
        List<JsonNode> listed = new ArrayList<>();
        for (String query = ""; query != null;) {
            JsonNode page = JsonMapper.shared().readTree(node.get("/kv/" + query).body());
            page.required("keys").forEach(listed::add);
            query = page.has("next") ? "?after=" + page.required("next").asString() : null;
        }

        assertHasEveryKey(listed);
        assertThat(listed.get(2).required("bytes").asInt()).isEqualTo(8_007);
    }

    @Test
    void aStreamedListingHasEveryKeyAndFolder() {
        String lines = "Accept: application/x-ndjson";

        assertHasEveryKey(node.get("/kv/?values=true", lines).body().lines().map(JsonMapper.shared()::readTree)
                .toList());
        assertThat(node.get("/kv/?delimiter=/", lines).body().lines()).hasSize(4).contains("{\"prefix\":\"rows/\"}");
    }

    @Test
    void aMirrorSynchronizesWithoutTheCorruptValues() {
        try (Stream<String> stream = node.lines("/kv/?follow&initial&values=true").body()) {
            List<JsonNode> events = stream.takeWhile(line -> !line.equals("event: synced"))
                    .filter(line -> line.startsWith("data: "))
                    .map(line -> JsonMapper.shared().readTree(line.substring("data: ".length()))).toList();

            assertHasEveryKey(events);
            assertThat(events).map(event -> event.has("valueOmitted")).containsExactly(false, true, true, true, false);
        }
    }

    @Test
    void theJavaMirrorHasEveryKey() {
        try (KadmosClient client = KadmosClient.builder("http://127.0.0.1:" + node.port("local.server.port"))
                .retryFor(Duration.ofSeconds(2)).build(); var mirror = client.mirror("")) {
            assertThat(KEYS).map(key -> mirror.get(key).orElseThrow().hasValue()).containsExactly(true, false, false,
                    false, true);
        }
    }

    @Test
    void propfindFailsOnlyInTheFolderOfTheCorruptRow() {
        assertThat(node.send("PROPFIND", "/dav/", "", "Depth: 1").body()).contains("/dav/rows/", "/dav/z");
        assertThat(node.send("PROPFIND", "/dav/files/", "", "Depth: 1").body()).contains("separate", ">8007<");
        assertNames("rows/corrupt", node.send("PROPFIND", "/dav/rows/", "", "Depth: 1"));
    }

    @Test
    void theNodeCountsThemAndStaysReady() {
        Awaitility.await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            assertThat(node.get("/cluster/nodes").body()).contains("\"corruptKeys\":3");
            assertThat(node.management("/actuator/prometheus").body())
                    .containsPattern("kadmos_storage_corrupt_keys\\S* 3");
        });
        assertThat(node.management("/actuator/health/readiness").statusCode()).isEqualTo(200);
    }

    private static void assertHasEveryKey(List<JsonNode> listed) {
        assertThat(listed).map(each -> each.required("key").asString()).isEqualTo(KEYS);
        assertThat(listed).map(each -> each.has("corrupt")).containsExactly(false, false, false, true, false);
    }

    private static void assertNames(String key, HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(503);
        JsonNode problem = JsonMapper.shared().readTree(response.body());
        assertThat(problem.required("detail").asString()).contains(key, REMEDY);
        assertThat(problem.required("key").asString()).isEqualTo(key);
        assertThat(problem.required("corrupt").asBoolean()).isTrue();
    }
}
