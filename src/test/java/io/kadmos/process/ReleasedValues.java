package io.kadmos.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.testing.ProcessNode;

/**
 * Verifies that each kind of value that {@code .ci/release-fixtures} writes has kept its meaning for a client. Equal
 * exports do not show that, because a later version might misread the same stored content type or key.
 */
final class ReleasedValues {

    private static final Pattern HREF = Pattern.compile("href>([^<]+)</");

    private final ProcessNode node;

    ReleasedValues(ProcessNode node) {
        this.node = node;
    }

    /** Changes some of the values. */
    void verify() throws Exception {
        verifyValueFiles();
        verifyCacheEntries();
        verifyHistory();
        verifyFolders();
        verifyFileTimes();
        assertThat(node.put("releases/1.0", "changed")).as("a write-once key").isEqualTo(409);
        assertThat(send("LOCK", "/kv/lock/held", "another holder").statusCode()).isEqualTo(423);
        assertThat(send("UNLOCK", "/kv/lock/held", "{\"ID\":\"holder\"}").statusCode()).isEqualTo(200);
    }

    /** The release was killed while one transaction was open, and another had committed but still held its locks. */
    void verifyUnfinishedTransactions() throws Exception {
        for (int index = 100; index < 200; index++) {
            expectValue("txn/open/" + index, "before");
            expectValue("txn/committed/" + index, "after the commit");
        }
        assertThat(node.get("txn/open/absent").statusCode()).isEqualTo(404);
        assertThat(node.post("/txn", "{\"then\":[{\"delete\":\"txn/open/100\"},{\"delete\":\"txn/committed/100\"}]}")
                .statusCode()).isEqualTo(200);
    }

    /** Retries twelve additions, of which the release had moved four from the history to idempotency records. */
    void verifyIdempotencyRecords() throws Exception {
        for (int index = 1; index <= 12; index++) {
            assertThat(node.send(node.request("/kv/keyed-counter?add=1").header("Idempotency-Key", "addition-" + index)
                    .POST(BodyPublishers.noBody()))).isBetween(200, 204);
        }
        assertThat(node.get("keyed-counter").body().strip()).isEqualTo("12");
    }

    /** The holder can renew and release its lease. */
    void verifyLease(String lease) throws Exception {
        assertThat(send("LOCK", "/kv/lock/leased?lease&ttl=1h", "another holder").statusCode()).isEqualTo(423);
        assertThat(send("POST", "/kv/lock/leased?ttl=1h&renew=" + lease, "").statusCode()).isEqualTo(200);
        assertThat(send("POST", "/kv/lock/leased?unlock=" + lease, "").statusCode()).isEqualTo(200);
        assertThat(node.get("lock/leased").statusCode()).isEqualTo(404);
    }

    /** A restored lock is still held, but its lease has ended. */
    void verifyRestoredLease(String lease) throws Exception {
        assertThat(send("LOCK", "/kv/lock/leased?lease&ttl=1h", "another holder").statusCode()).isEqualTo(423);
        assertThat(send("POST", "/kv/lock/leased?ttl=1h&renew=" + lease, "").statusCode()).isEqualTo(412);
    }

    private void verifyValueFiles() throws Exception {
        expectValue("body/in-blob-file", lines('a', 5_000));
        expectValue("file/in-table", lines('b', 30_000));
        expectValue("file/replaced", lines('e', 31_000));
        expectValue("file/chunks", lines('f', 150_000));
        assertThat(node.get("file/deleted").statusCode()).isEqualTo(404);
        assertThat(node.data().resolve("db/values")).isNotEmptyDirectory();
    }

    private void verifyCacheEntries() throws Exception {
        expectValue("cache/small", "cached");
        expectValue("cache/file", lines('g', 30_000));
        expectValue("cache/earlier", "older than the policy");
        expectValue("yearly/explicit", "has its own TTL");
        assertThat(node.send(node.request("/cluster/export?prefix=cache/"), BodyHandlers.ofString()).body())
                .as("a backup omits evictable values").contains("cache/earlier")
                .doesNotContain("cache/small", "cache/file");
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertThat(node.cluster("/usage").path("prefixes"))
                .filteredOn(usage -> usage.get("prefix").asString().equals("cache/"))
                .map(usage -> usage.get("unevictableBytes").asInt())
                .containsExactly("cache/earlier".length() + "older than the policy".length() + 128));
    }

    private void verifyHistory() throws Exception {
        expectValue("state/prod", "three");
        assertThat(history("state/prod")).containsExactly("one", "two");
        assertThat(node.get("state/removed").statusCode()).isEqualTo(404);
        assertThat(history("state/removed")).containsExactly("last");
        assertThat(node.put("state/prod", "four")).isEqualTo(204);
        assertThat(history("state/prod")).containsExactly("one", "two", "three");
    }

    private void verifyFolders() throws Exception {
        assertThat(children("photos/")).containsExactlyInAnyOrder("/dav/photos/", "/dav/photos/dated.txt",
                "/dav/photos/empty/", "/dav/photos/moved/");
        assertThat(children("photos/empty/")).containsExactly("/dav/photos/empty/");
        assertThat(properties("photos/empty/", 0).body()).contains("collection");
        assertThat(children("photos/moved/")).containsExactly("/dav/photos/moved/", "/dav/photos/moved/large.txt");
        assertThat(properties("drafts/", 0).statusCode()).as("the source of a MOVE").isEqualTo(404);
    }

    private void verifyFileTimes() throws Exception {
        expectValue("photos/dated.txt", "dated");
        assertThat(properties("photos/dated.txt", 0).body()).contains("09 Sep 2001 01:46:40 GMT");
        expectValue("photos/moved/large.txt", lines('h', 30_000));
        assertThat(properties("photos/moved/large.txt", 0).body()).contains("14 Jul 2017 02:40:00 GMT");
    }

    private void expectValue(String key, String value) throws Exception {
        HttpResponse<String> response = node.get(key);
        assertThat(response.statusCode()).as(key).isEqualTo(200);
        assertThat(response.headers().firstValue("Content-Type")).as(key).hasValue("text/plain");
        assertThat(response.body().equals(value)).as("%s has its value", key).isTrue();
    }

    /** The earlier values of a key, oldest first. */
    private List<String> history(String key) throws Exception {
        String prefix = node.get(key).headers().firstValue("Kadmos-History").orElseThrow();
        List<String> values = new ArrayList<>();
        for (JsonNode copy : new JsonMapper().readTree(node.get("?prefix=" + prefix).body()).get("keys")) {
            values.add(node.get(copy.get("key").asString()).body());
        }
        return values;
    }

    private List<String> children(String folder) throws Exception {
        return HREF.matcher(properties(folder, 1).body()).results().map(href -> href.group(1)).toList();
    }

    private HttpResponse<String> properties(String path, int depth) throws Exception {
        return node.send(node.request("/dav/" + path).header("Depth", Integer.toString(depth))
                .method("PROPFIND", BodyPublishers.noBody()), BodyHandlers.ofString());
    }

    private HttpResponse<String> send(String method, String path, String body) throws Exception {
        return node.send(node.request(path).method(method, BodyPublishers.ofString(body)), BodyHandlers.ofString());
    }

    private static String lines(char letter, int count) {
        return IntStream.range(0, count).mapToObj(i -> String.format(Locale.ROOT, "%s %06d\n", letter, i / 1_000))
                .collect(Collectors.joining());
    }
}
