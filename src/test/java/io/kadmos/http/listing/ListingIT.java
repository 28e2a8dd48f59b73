package io.kadmos.http.listing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.register.ListingDetail;
import io.kadmos.http.RunningGateway;
import io.kadmos.service.KeyValueService;
import io.kadmos.service.api.Requester;
import io.kadmos.service.limits.Admission;

/** Tests listing keys with {@code GET /kv/}. */
final class ListingIT {

    private static final String LINES = "Accept: application/x-ndjson";
    private static final int MANY = 2_500;

    private static final JsonMapper JSON = new JsonMapper();
    private static RunningGateway gateway;

    @BeforeAll
    static void start() {
        gateway = RunningGateway.start();
        Stream.of("users/1/name", "users/1/mail", "users/2", "users/10/name", "caf\u00e9")
                .forEach(key -> gateway.put("/kv/" + key.replace("\u00e9", "%C3%A9"), "x".repeat(5),
                        "Content-Type: text/plain"));
        IntStream.range(0, MANY).forEach(i -> gateway.put("/kv/many/" + (10_000 + i), ""));
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    @Test
    void listsMetadataWithoutValues() {
        HttpResponse<String> put = gateway.put("/kv/note?ttl=1h", "one", "Content-Type: text/plain");
        HttpResponse<String> reply = gateway.get("/kv/?prefix=note");
        assertThat(reply.headers().firstValue("Content-Type")).contains("application/json");
        JsonNode note = JSON.readTree(reply.body()).get("keys").get(0);
        assertThat(note.get("key").asString()).isEqualTo("note");
        assertThat(put.headers().firstValue("ETag")).contains('"' + note.get("etag").asString() + '"');
        assertThat(note.get("bytes").asInt()).isEqualTo(3);
        assertThat(note.get("contentType").asString()).isEqualTo("text/plain");
        assertThat(put.headers().firstValue("Kadmos-Expires-At")).contains(note.get("expiresAt").asString());
        gateway.send("DELETE", "/kv/note", "");
        assertThat(gateway.get("/kv/?prefix=note").body()).isEqualTo("{\"keys\":[],\"prefixes\":[]}");
    }

    @Test
    void groupsKeysByDelimiter() {
        JsonNode page = JSON.readTree(gateway.get("/kv/?prefix=users/&delimiter=/").body());
        assertThat(texts(page.get("prefixes"))).containsExactly("users/1/", "users/10/");
        assertThat(texts(page.get("keys").findValues("key"))).containsExactly("users/2");
        assertThat(texts(JSON.readTree(gateway.get("/kv/?delimiter=/").body()).get("prefixes")))
                .containsExactly("many/", "users/");
    }

    @Test
    void goesThroughAllPages() {
        List<String> keys = new ArrayList<>();
        String after = "";
        for (int pages = 0; !after.equals("end"); pages++) {
            JsonNode page = JSON.readTree(gateway.get("/kv/?limit=1000&prefix=many/&after=" + after).body());
            keys.addAll(texts(page.get("keys").findValues("key")));
            after = page.path("next").asString("end");
            assertThat(pages).isLessThan(10);
        }
        assertThat(keys).hasSize(MANY).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void streamsAllPagesToAClientThatTakesLines() {
        HttpResponse<String> reply = gateway.get("/kv/?prefix=many/", LINES);
        assertThat(reply.headers().firstValue("Content-Type")).contains("application/x-ndjson");
        assertThat(reply.body().lines().map(line -> JSON.readTree(line).get("key").asString())).hasSize(MANY)
                .isSorted();
        assertThat(gateway.get("/kv/?prefix=users/&delimiter=/", LINES).body().lines().toList()).hasSize(3)
                .startsWith("{\"prefix\":\"users/1/\"}", "{\"prefix\":\"users/10/\"}");
    }

    @Test
    void listsValuesOfEverySizeInKeyOrder() {
        List<Integer> sizes = IntStream.range(0, 60).mapToObj(i -> List.of(0, 4_096, 4_097, 70_000).get(i % 4))
                .toList();
        IntStream.range(0, sizes.size()).forEach(i -> gateway.put("/kv/sized-" + (10 + i), "x".repeat(sizes.get(i))));

        List<JsonNode> lines = gateway.get("/kv/?prefix=sized-&values=true", LINES).body().lines().map(JSON::readTree)
                .toList();

        assertThat(lines).map(line -> line.get("key").asString()).isSorted();
        assertThat(lines).map(line -> line.has("valueOmitted") ? 70_000 : line.get("value").binaryValue().length)
                .isEqualTo(sizes);
    }

    @Test
    void readsValuesOneByOneWhenThereIsNoSpareMemory() {
        Admission admission = gateway.bean(Admission.class);
        String target = "/kv/?prefix=users/&values=true";
        String expected = gateway.get(target).body();
        await().atMost(Duration.ofMinutes(1)).until(() -> admission.bytes() == 0);
        assertThat(bodiesOfAPage()).isEqualTo(4);

        int taken = 0;
        for (int bytes = 1 << 30; bytes > 0; bytes /= 2) {
            taken += admission.spare().tryReserve(bytes) ? bytes : 0;
        }
        try {
            assertThat(bodiesOfAPage()).isZero();
            assertThat(gateway.get(target).body()).isEqualTo(expected);
        } finally {
            admission.release(taken);
        }
        await().atMost(Duration.ofMinutes(1)).until(() -> admission.bytes() == 0);
    }

    private static long bodiesOfAPage() {
        try (var page = gateway.bean(KeyValueService.class).list(Requester.NODE, KeyRange.of("users/", ""), 10,
                ListingDetail.SMALL_VALUES)) {
            return page.get().keys().stream().filter(key -> key.body() != null).count();
        }
    }

    @Test
    void pagesAndStreamsEndBeforeTheUpperBound() {
        assertThat(gateway.get("/kv/?prefix=many/&after=many/10099&before=many/12200", LINES).body().lines()
                .map(line -> JSON.readTree(line).get("key").asString())).hasSize(2_100).startsWith("many/10100")
                .endsWith("many/12199");
        JsonNode page = JSON.readTree(gateway.get("/kv/?prefix=many/&before=many/10002&limit=2").body());
        assertThat(texts(page.get("keys").findValues("key"))).containsExactly("many/10000", "many/10001");
        assertThat(page.has("next")).isFalse();
        assertThat(gateway.get("/kv/?after=z&before=a").body()).isEqualTo("{\"keys\":[],\"prefixes\":[]}");
    }

    @Test
    void listsAFolderOnlyIfItHasAKeyBeforeTheUpperBound() {
        assertThat(gateway.get("/kv/?prefix=users/&delimiter=/&before=users/10/name", LINES).body().lines())
                .containsExactly("{\"prefix\":\"users/1/\"}");
        assertThat(gateway.get("/kv/?prefix=users/&delimiter=/&before=users/10/z", LINES).body().lines()).hasSize(2);
    }

    @Test
    void headHasNoBody() {
        HttpResponse<String> reply = gateway.send("HEAD", "/kv/", "");
        assertThat(reply.statusCode()).isEqualTo(200);
        assertThat(reply.body()).isEmpty();
    }

    @Test
    void rejectsInvalidArguments() {
        assertThat(gateway.get("/kv/?limit=many").statusCode()).isEqualTo(400);
        assertThat(gateway.get("/kv/?limit=0", LINES).statusCode()).isEqualTo(400);
        assertThat(gateway.send("PUT", "/kv/", "x").body()).contains("bad-key");
    }

    private static List<String> texts(Iterable<JsonNode> nodes) {
        return Stream.of(nodes).flatMap(each -> StreamSupport.stream(each.spliterator(), false))
                .map(JsonNode::asString).toList();
    }
}
