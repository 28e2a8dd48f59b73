package io.kadmos.http.listing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.http.RunningGateway;
import io.kadmos.http.TokenFile;
import io.kadmos.service.limits.Admission;

/** {@code GET /kv/?consistency=snapshot} on one node with tokens. */
final class PrefixSnapshotsIT {

    private static final String ADMIN = "Authorization: Bearer the-token-of-admin";
    private static final String READER = "Authorization: Bearer the-token-of-reader";
    private static final String SNAPSHOT = "/kv/?consistency=snapshot&values&prefix=";

    @AutoClose
    private static RunningGateway node;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        Path tokens = Files.writeString(directory.resolve("tokens.yaml"), "tokens:\n"
                + TokenFile.token("admin", "", "read, write, delete") + TokenFile.token("reader", "part/a", "read"));
        node = RunningGateway.start("--kadmos.http.auth.mode=token", "--kadmos.http.auth.tokens-file=" + tokens);
    }

    @Test
    void hasAnETagThatChangesOnlyWithTheKeys() {
        fill("tag/", 2, "one");
        HttpResponse<String> first = node.get(SNAPSHOT + "tag/", ADMIN);
        assertThat(keys(first).findValuesAsString("value")).containsExactly("b25l", "b25l");
        assertThat(first.headers().firstValue("Kadmos-Consistency")).contains("snapshot");

        node.put("/kv/tag/gone", "", ADMIN);
        node.send("DELETE", "/kv/tag/gone", "", ADMIN);
        for (String wait : List.of("", "&wait=0", "&wait=100ms")) {
            HttpResponse<String> same = node.get(SNAPSHOT + "tag/" + wait, ADMIN, known(first));
            assertThat(same.statusCode()).isEqualTo(304);
            assertThat(known(same)).isEqualTo(known(first));
        }

        node.send("DELETE", "/kv/tag/1", "", ADMIN);
        assertThat(keys(node.get(SNAPSHOT + "tag/", ADMIN, known(first)))).hasSize(1);
    }

    @Test
    void wakesAllLongPollsWithTheWholeTransactionAndReleasesTheirMemory() {
        fill("poll/", 3, "old");
        String known = known(node.get(SNAPSHOT + "poll/&wait=5m", ADMIN));
        List<CompletableFuture<HttpResponse<String>>> polls = IntStream.range(0, 20)
                .mapToObj(_ -> CompletableFuture.supplyAsync(() -> node.get(SNAPSHOT + "poll/&wait=50s", ADMIN, known),
                        Executors.newVirtualThreadPerTaskExecutor()))
                .toList();
        await().atMost(Duration.ofMinutes(1)).until(() -> node.followers("wait") == polls.size());

        node.send("POST", "/txn", """
                {"then":[{"put":"poll/0","text":"new"},{"delete":"poll/1"},{"delete":"poll/2"},
                {"put":"poll/3","text":"new"}]}""", ADMIN);

        assertThat(polls).allSatisfy(poll -> {
            assertThat(keys(poll.join()).findValuesAsString("key")).containsExactly("poll/0", "poll/3");
            assertThat(keys(poll.join()).findValuesAsString("value")).containsOnly("bmV3");
        });
        await().until(() -> node.bean(Admission.class).bytes() == 0);
    }

    @Test
    void hasAllValuesUpTo64KiBAndRespectsBounds() {
        node.put("/kv/size/a", "x".repeat(64 << 10), ADMIN);
        node.put("/kv/size/b", "x".repeat((64 << 10) + 1), ADMIN);
        node.put("/kv/size/c", "x", ADMIN);

        assertThat(keys(node.get(SNAPSHOT + "size/", ADMIN))).extracting(key -> key.has("valueOmitted"))
                .containsExactly(false, true, false);
        assertThat(keys(node.get(SNAPSHOT + "size/&after=size/a&before=size/c", ADMIN)).findValuesAsString("key"))
                .containsExactly("size/b");
    }

    @Test
    void showsATokenItsKeysAndRejectsOneWithoutAny() {
        node.put("/kv/part/a", "", ADMIN);
        node.put("/kv/part/b", "", ADMIN);

        assertThat(keys(node.get(SNAPSHOT + "part/", READER)).findValuesAsString("key")).containsExactly("part/a");
        assertThat(node.get(SNAPSHOT + "other/", READER).statusCode()).isEqualTo(403);
    }

    @Test
    void rejectsMoreThanAThousandKeys() {
        fill("many/", 1_000, "");
        assertThat(keys(node.get(SNAPSHOT + "many/", ADMIN))).hasSize(1_000);

        node.put("/kv/many/more", "", ADMIN);
        HttpResponse<String> refused = node.get(SNAPSHOT + "many/", ADMIN);
        assertThat(refused.statusCode()).isEqualTo(413);
        assertThat(refused.body()).contains("at most 1,000 keys", "mirror");
    }

    @Test
    void rejectsMoreThanFourMiBOnlyIfValuesAreRequested() {
        fill("heavy/", 65, "x".repeat(64 << 10));

        assertThat(node.get(SNAPSHOT + "heavy/", ADMIN).statusCode()).isEqualTo(413);
        assertThat(keys(node.get("/kv/?consistency=snapshot&prefix=heavy/", ADMIN))).hasSize(65);
    }

    @ParameterizedTest
    @CsvSource({"/kv/?consistency=snapshot&limit=5, limit", "/kv/?consistency=snapshot&delimiter=/, delimiter",
            "/kv/?consistency=snapshot&follow, wait", "/kv/a?consistency=snapshot, only for a listing",
            "/kv/?wait=1s, consistency=snapshot", "/kv/?consistency=snapshot&wait=soon, a duration"})
    void rejectsWhatItCannotDo(String target, String advice) {
        HttpResponse<String> refused = node.get(target, ADMIN);

        assertThat(refused.statusCode()).isEqualTo(400);
        assertThat(refused.body()).contains(advice);
    }

    private static void fill(String prefix, int keys, String text) {
        node.send("POST", "/kv/", IntStream.range(0, keys)
                .mapToObj(i -> "{\"put\":\"%s%d\",\"text\":\"%s\"}\n".formatted(prefix, i, text))
                .collect(Collectors.joining()), ADMIN, "Content-Type: application/x-ndjson");
    }

    private static String known(HttpResponse<String> snapshot) {
        return "If-None-Match: " + snapshot.headers().firstValue("ETag").orElseThrow();
    }

    private static JsonNode keys(HttpResponse<String> snapshot) {
        assertThat(snapshot.statusCode()).as(snapshot.body()).isEqualTo(200);
        return JsonMapper.shared().readTree(snapshot.body()).required("keys");
    }
}
