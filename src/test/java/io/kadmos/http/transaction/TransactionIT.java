package io.kadmos.http.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.access.AuditLog;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.transaction.Transaction;
import io.kadmos.http.RunningGateway;
import io.kadmos.http.TokenFile;
import io.kadmos.service.policy.PolicyEnforcer;

/** Tests {@code POST /txn} on a real node: its form, its limits, retries, permissions and policies. */
final class TransactionIT {

    private static final String ADMIN = "Authorization: Bearer the-token-of-admin";
    private static final String WRITER = "Authorization: Bearer the-token-of-writer";
    private static final Queue<String> AUDIT = new ConcurrentLinkedQueue<>();
    private static RunningGateway node;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        Path tokens = Files.writeString(directory.resolve("tokens.yaml"), "tokens:\n"
                + TokenFile.token("admin", "", "read, write, delete, admin")
                + TokenFile.token("writer", "team/", "write"));
        Path policies = Files.writeString(directory.resolve("policies.yaml"), """
                policies:
                  - {prefix: quota/, quota: 1KB}
                  - {prefix: cached/, cache-size: 2MB}
                  - {prefix: kept/, history: {prefix: history/, keep: 90d}}
                  - {prefix: trimmed/, history: {prefix: short-history/, keep: 90d, max-size: 4KB}}
                """);
        node = RunningGateway.startWith(AuditLog.class, new AuditLog(AuditLog.Level.WRITES, "alone", AUDIT::add),
                "--kadmos.http.auth.mode=token", "--kadmos.http.auth.tokens-file=" + tokens,
                "--kadmos.policies.file=" + policies);
        await().atMost(Duration.ofMinutes(1))
                .until(() -> node.get("/cluster/usage", ADMIN).body().contains("\"keys\""));
    }

    @AfterAll
    static void stop() {
        try (RunningGateway stopping = node) {
            await().atMost(Duration.ofMinutes(1)).until(() -> stopping.admission().bytes() == 0);
        }
    }

    @Test
    void runsThenIfAllConditionsHoldAndElseOtherwise() {
        String etag = node.put("/kv/a", "100", ADMIN, "Content-Type: text/plain").headers().firstValue("Kadmos-Version")
                .orElseThrow();
        String body = "{'if':[{'key':'a','ifMatch':'" + etag + "'},{'key':'order','ifNoneMatch':'*'}],"
                + "'then':[{'get':'a'},{'put':'a','text':'90'},{'put':'order','text':'paid','ttl':'30d'},"
                + "{'delete':'cart'},{'get':'a'},{'get':'cart'}],'else':[{'get':'a'}]}";

        JsonNode results = json(run(body), 200).path("results");

        assertThat(results.valueStream().map(each -> each.path("status").asInt() + each.path("text").asString("")))
                .containsExactly("200100", "204", "201", "204", "20090", "404");
        assertThat(node.get("/kv/order", ADMIN).headers().map())
                .containsEntry("Kadmos-Version", List.of(results.path(2).path("etag").asString()))
                .containsEntry("Kadmos-Expires-At", List.of(results.path(2).path("expiresAt").asString()));
        assertThat(node.put("/kv/order", "", ADMIN).headers().firstValueAsLong("Kadmos-Fence"))
                .hasValue(results.path(2).path("fence").asLong() + 1);
        JsonNode again = json(run(body), 412);
        assertThat(again.path("failed").findValuesAsString("key")).containsExactly("a", "order");
        assertThat(again.path("results").path(0).path("text").asString()).isEqualTo("90");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'put':'x','text':'1','ifMatch':'*'}      | 400 | an element of
            {'put':'x','text':'1','lease':'0'}        | 400 | an element of
            {'put':'untouched','text':'2'}            | 400 | at most once
            {'put':'x'}                               | 400 | exactly one
            {'put':'x','value':null}                  | 400 | exactly one
            {'put':'x','value':'90'}                  | 400 | plain text belongs in
            {'put':'x','text':'1','ttl':null}         | 400 | must be a string
            {'put':'x','txt':'1'}                     | 400 | unknown field "txt"
            {'put':'x','json':{}}                     | 400 | field "json"; a field must be one of: get, put,
            {'Put':'x'}                               | 400 | unknown field "Put"
            {'get':'a/../b'}                          | 400 | segment
            {'put':'x','text':'1','ttl':'keep'}       | 409 | must exist
            {'put':'kept/x','text':'1','ttl':'1h'}    | 400 | keeps a history
            {'put':'history/x','text':'1'}            | 403 | holds a history
            """)
    void appliesNothingIfAnOperationIsRefusedAndNamesIt(String operation, int status, String cause) {
        JsonNode problem = json(run("{'then':[{'put':'untouched','text':'1'}," + operation + "]}"), status);

        assertThat(problem.path("operation").asString()).isEqualTo("then[1]");
        assertThat(problem.path("detail").asString()).contains(cause);
        assertThat(problem.path("outcome").asString()).isEqualTo("not-applied");
        assertThat(node.get("/kv/untouched", ADMIN).statusCode()).isEqualTo(404);
    }

    @Test
    void namesTheFieldAndTheValueOfAnInvalidCondition() {
        assertThat(json(run("{'if':[{'key':'a','ifMatch':'90'}]}"), 400).path("detail").asString())
                .startsWith("if[0]: invalid value \"90\" for \"ifMatch\"");
        assertThat(json(run("{'if':[{'key':'a','ifmatch':'*'}]}"), 400).path("detail").asString())
                .endsWith("unknown field \"ifmatch\"; a field must be one of: key, ifMatch, ifNoneMatch, lease");
    }

    @Test
    void acceptsANullInAnUnusedFieldOfAnOperationButNotInACondition() {
        String then = "'then':[{'get':null,'put':'nulls','delete':null,'value':null,'text':'1','contentType':null}]}";
        for (String field : List.of("ifMatch", "value")) {
            assertThat(run("{'if':[{'key':'nulls','ifNoneMatch':'*','" + field + "':null}]," + then).statusCode())
                    .as(field).isEqualTo(400);
        }
        assertThat(json(run("{" + then), 200).at("/results/0/status").asInt()).isEqualTo(201);
    }

    @Test
    void acceptsATransactionUpToEachLimit() {
        String value = "v".repeat(64 << 10);

        assertThat(run(list(128, i -> "{'delete':'many/" + i + "'}")).statusCode()).isEqualTo(200);
        assertThat(json(run(list(129, i -> "{'delete':'many/" + i + "'}")), 413).path("operation").asString())
                .isEqualTo("then[128]");
        assertThat(run(list(7, i -> "{'put':'big/" + i + "','text':'" + value + "'}"), "Idempotency-Key: 1")
                .statusCode()).isEqualTo(200);
        assertThat(run(list(7, i -> "{'get':'big/" + i + "'}")).statusCode()).isEqualTo(200);
        assertThat(json(run(list(8, i -> "{'get':'big/" + i % 7 + "'}")), 413).path("operation").asString())
                .isEqualTo("then[7]");
        node.put("/kv/big/large", "v".repeat(2_200_000), ADMIN);
        assertThat(run("{'then':[{'delete':'big/0'},{'get':'big/large'}]}").statusCode()).isEqualTo(413);
        assertThat(node.get("/kv/big/0", ADMIN).body()).isEqualTo(value);
        assertThat(node.get("/kv/big/large", ADMIN).body()).hasSize(2_200_000);
        assertThat(run("{'then':[{'delete':'big/large'}]}").statusCode()).isEqualTo(200);
    }

    @Test
    void limitsASingleValueOnlyByTheTotal() {
        String value = "v".repeat(Transaction.MAX_BYTES - "one".length());
        assertThat(run("{'then':[{'put':'one','text':'v" + value + "'}]}").statusCode()).isEqualTo(413);
        assertThat(run("{'then':[{'put':'one','text':'" + value + "'}]}").statusCode()).isEqualTo(200);
        assertThat(json(run("{'then':[{'get':'one'}]}"), 200).at("/results/0/text").asString()).isEqualTo(value);
        assertThat(json(run("{'then':[{'delete':'two'},{'get':'one'}]}"), 413).path("operation").asString())
                .isEqualTo("then[1]");

        node.put("/kv/one", "w".repeat(500_000), ADMIN, "Content-Type: text/plain");
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThat(json(run("{'then':[{'get':'one'},{'delete':'one'}]}", "Idempotency-Key: pop"), 200)
                    .at("/results/0/text").asString()).hasSize(500_000);
        }
    }

    @Test
    void aRetryReturnsTheFirstResultOnlyToAClientThatMayReadIt() {
        node.put("/kv/team/secret", "hidden", ADMIN, "Content-Type: text/plain");
        String body = "{'then':[{'get':'team/secret'},{'put':'team/secret','text':'new'}]}";
        String first = run(body, "Idempotency-Key: same").body();

        HttpResponse<String> retry = run(body, "Idempotency-Key: same");

        assertThat(retry.body()).isEqualTo(first).contains("hidden");
        assertThat(retry.headers().firstValue("Idempotent-Replayed")).contains("true");
        HttpResponse<String> other = node.send("POST", "/txn", "{\"then\":[{\"put\":\"team/secret\",\"text\":\"\"}]}",
                WRITER, "Idempotency-Key: same");
        assertThat(other.statusCode()).isEqualTo(422);
        assertThat(other.body()).doesNotContain("hidden");
        assertThat(run("{'then':[{'put':'team/other','text':''}]}", "Idempotency-Key: same").headers().map())
                .doesNotContainKey("Idempotent-Replayed");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            get a, get b, put c           | get b, get a, put c           | 200B 200A 201
            get a, put c, delete b        | delete b, get a, put c        | 204 200A 201
            get a, put a, get a, get b    | get b, get a, put a, get a    | 200B 200A 204 200new
            get a, put a, get b           | put a, get a, get b           | 204 409 200B
            put a, get a, get b           | get a, put a, get b           | 409 204 200B
            """)
    void aRetryGetsTheResultsOfItsOwnKeys(String first, String retry, String results) {
        String prefix = "retried/" + (first + retry).hashCode() + "/";
        node.put("/kv/" + prefix + "a", "A", ADMIN, "Content-Type: text/plain");
        node.put("/kv/" + prefix + "b", "B", ADMIN, "Content-Type: text/plain");
        json(run(operations(prefix, first), "Idempotency-Key: same"), 200);
        List<String> written = values(prefix);

        HttpResponse<String> response = run(operations(prefix, retry), "Idempotency-Key: same");

        assertThat(json(response, 200).path("results").valueStream()
                .map(each -> each.path("status").asInt() + each.path("text").asString("")))
                .containsExactly(results.split(" "));
        assertThat(response.headers().firstValue("Idempotent-Replayed")).contains("true");
        assertThat(values(prefix)).isEqualTo(written);
    }

    @Test
    void aRetryGetsTheFirstStatusAndTheIndexesOfItsOwnFailedConditions() {
        String holds = "{'key':'swapped/a','ifNoneMatch':'*'}";
        String fails = "{'key':'swapped/b','ifMatch':'*'}";
        String lists = "],'then':[{'delete':'swapped/a'}],'else':[{'put':'swapped/b','text':''}]}";
        json(run("{'if':[" + holds + "," + fails + lists, "Idempotency-Key: same"), 412);

        JsonNode retry = json(run("{'if':[" + fails + "," + holds + lists, "Idempotency-Key: same"), 412);

        assertThat(retry.path("failed").toString()).isEqualTo("[{\"index\":0,\"key\":\"swapped/b\"}]");
    }

    @ParameterizedTest
    @CsvSource({"lockKey=lock&ID=alice, list \\\"if\\\"", "dryRun=true, dryRun", "unlock=0123456789abcdef, lease"})
    void rejectsAParameterThatItWouldDrop(String query, String advice) {
        HttpResponse<String> refused = node.send("POST", "/txn?" + query, operations("guarded/", "put a"), ADMIN);

        assertThat(refused.statusCode()).isEqualTo(400);
        assertThat(refused.body()).contains(advice, "not-applied");
        assertThat(json(node.send("POST", "/txn", operations("guarded/", "get a"), ADMIN), 200)
                .at("/results/0/status").asInt()).isEqualTo(404);
    }

    @Test
    void needsThePermissionsOfBothListsAndOfComparedKeys() {
        for (String refused : List.of("'else':[{'delete':'team/b'}]", "'if':[{'key':'team/b','ifNoneMatch':'*'}]")) {
            assertThat(node.send("POST", "/txn", ("{'then':[{'put':'team/a','text':''}]," + refused + "}")
                    .replace('\'', '"'), WRITER).statusCode()).isEqualTo(403);
        }
        assertThat(node.get("/kv/team/a", ADMIN).statusCode()).isEqualTo(404);
    }

    @Test
    void aQuotaJudgesTheNetGrowth() {
        String value = "v".repeat(600);
        node.put("/kv/quota/a", value, ADMIN);

        assertThat(run("{'then':[{'put':'quota/b','text':'" + value + "'}]}").statusCode()).isEqualTo(507);
        assertThat(run("{'then':[{'put':'quota/b','text':'" + value + "'},{'delete':'quota/a'}]}").statusCode())
                .isEqualTo(200);
    }

    @Test
    void aHistoryKeepsEveryValueThatTheLargestTransactionReplaces() {
        json(run(list(128, i -> "{'put':'kept/all/" + i + "','text':'" + i + "'}")), 200);

        json(run(list(128, i -> "{'delete':'kept/all/" + i + "'}")), 200);

        assertThat(values("history/all/"))
                .containsExactlyInAnyOrderElementsOf(IntStream.range(0, 128).mapToObj(Integer::toString).toList());
    }

    @Test
    void aFullHistoryKeepsTheLastEarlierValueAfterAFailedWriteAndShrinksOtherKeys() {
        String earlier = "v".repeat(8_000);
        List.of(earlier, "current").forEach(value -> node.put("/kv/trimmed/a", value, ADMIN));
        node.put("/kv/too-large", "v".repeat(600_000), ADMIN);
        json(run("{'then':[{'put':'trimmed/a','text':'failed'},{'get':'too-large'}]}"), 413);

        List.of("1", "2", "3", "4").forEach(value -> node.put("/kv/trimmed/b", value, ADMIN));

        await().atMost(Duration.ofMinutes(1)).until(() -> values("short-history/b/").equals(List.of("3")));
        assertThat(values("short-history/a/")).contains(earlier);
    }

    @Test
    void theAuditLogNamesEachKeyThatAFailedTransactionWouldHaveWritten() {
        json(run("{'if':[{'key':'audited/a','ifMatch':'*'}],'then':[{'delete':'audited/a'}],"
                + "'else':[{'put':'audited/b','text':''}]}"), 412);
        json(run("{'then':[{'get':'audited/b'},{'delete':'audited/c'},{'put':'audited/d','text':'','ttl':'keep'}]}"),
                409);

        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(AUDIT.stream().filter(line -> line.contains("audited/"))
                        .map(JsonMapper.shared()::readTree).map(line -> Stream.of("key", "status", "outcome")
                                .map(name -> line.path(name).asString()).collect(Collectors.joining(" "))))
                        .containsExactlyInAnyOrder("audited/a 412 not-applied", "audited/b 201 applied",
                                "audited/c 409 not-applied", "audited/d 409 not-applied"));
    }

    @Test
    void concurrentTransfersKeepTheirTotalInEveryRead() {
        run(list(3, i -> "{'put':'accounts/" + i + "','text':'100'}"));

        List<Integer> totals = IntStream.range(0, 60).boxed().gather(Gatherers.mapConcurrent(6, i -> {
            while (true) {
                JsonNode read = json(run(list(3, each -> "{'get':'accounts/" + each + "'}")), 200).path("results");
                if (transfer(read, i % 3, (i + 1) % 3)) {
                    return read.valueStream().mapToInt(each -> each.path("text").asInt()).sum();
                }
            }
        })).toList();

        assertThat(totals).containsOnly(300);
        assertThat(IntStream.range(0, 3).mapToObj(i -> node.get("/kv/accounts/" + i, ADMIN).body()))
                .containsOnly("100");
    }

    @Test
    void aGetCountsAsAUseOfACacheEntry() {
        node.put("/kv/cached/a", "x", ADMIN);

        json(run("{'then':[{'get':'cached/a'},{'get':'cached/b'}]}"), 200);

        PolicyEnforcer.CacheReads reads = node.bean(PolicyEnforcer.class).readsOf(
                Objects.requireNonNull(node.bean(PolicyEnforcer.class).policies().of(Key.of("cached/a"))));
        assertThat(List.of(reads.hits().sum(), reads.misses().sum())).containsOnly(1L);
    }

    private static boolean transfer(JsonNode read, int from, int to) {
        return run("{'if':[{'key':'accounts/%d','ifMatch':'%s'},{'key':'accounts/%d','ifMatch':'%s'}],".formatted(from,
                read.path(from).path("etag").asString(), to, read.path(to).path("etag").asString())
                + "'then':[{'put':'accounts/%d','text':'%d'},{'put':'accounts/%d','text':'%d'}]}".formatted(from,
                        read.path(from).path("text").asInt() - 1, to, read.path(to).path("text").asInt() + 1))
                .statusCode() == 200;
    }

    private static List<String> values(String prefix) {
        return json(node.get("/kv/?limit=1000&prefix=" + prefix, ADMIN), 200).path("keys").valueStream()
                .map(entry -> node.get("/kv/" + entry.path("key").asString(), ADMIN).body()).toList();
    }

    /** The transaction for a list such as "get a, put b". */
    private static String operations(String prefix, String list) {
        return Stream.of(list.split(", ")).map(each -> "{'" + each.replace(" ", "':'" + prefix)
                + (each.startsWith("put") ? "','text':'new'}" : "'}"))
                .collect(Collectors.joining(",", "{'then':[", "]}")).replace('\'', '"');
    }

    private static String list(int count, IntFunction<String> operation) {
        return IntStream.range(0, count).mapToObj(operation).collect(Collectors.joining(",", "{'then':[", "]}"));
    }

    private static HttpResponse<String> run(String body, String... headers) {
        return node.send("POST", "/txn", body.replace('\'', '"'),
                Stream.concat(Stream.of(ADMIN), Stream.of(headers)).toArray(String[]::new));
    }

    private static JsonNode json(HttpResponse<String> response, int status) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        return JsonMapper.shared().readTree(response.body());
    }
}
