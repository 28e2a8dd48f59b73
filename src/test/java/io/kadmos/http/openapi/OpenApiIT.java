package io.kadmos.http.openapi;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;
import org.springframework.core.io.ClassPathResource;
import tools.jackson.databind.JsonNode;

import io.kadmos.access.TestIssuer;
import io.kadmos.http.RunningGateway;
import io.kadmos.http.TokenFile;
import io.kadmos.http.UnconfirmedWrites;
import io.kadmos.http.openapi.OpenApiDocument.Operation;

/**
 * Tests that the OpenAPI document matches the node: every served route is documented, every documented response is
 * returned by some node, and every returned response is documented.
 */
@Tag("long")
final class OpenApiIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final String NO_ID = "0".repeat(40);
    private static final String NO_BODY = "";
    private static final String KEY = "/kv/{key}";
    private static final String KEYS = "/kv/";
    private static final String EVENTS = "/cluster/events";
    private static final String GIVE_UP = "/cluster/nodes/{id}/give-up";
    private static final String TOKENS = "/cluster/tokens";
    private static final String TOKEN = "/cluster/tokens/{name}";
    private static final String POLICIES = "/cluster/policies";
    private static final String LONG_AGO = "1-0000000000000001";
    private static final String PATCH = "Content-Type: application/merge-patch+json";
    private static final String BROWSER = "Sec-Fetch-Site: same-origin";
    private static final String LINES = "Content-Type: application/x-ndjson";
    /** Requests to a healthy node, each with its expected status. */
    private static final List<Call> CALLS = List.of(
            new Call("put", KEY, "/kv/a", "one", 201),
            new Call("put", KEY, "/kv/a", "two", 204),
            new Call("put", KEY, "/kv/a?ttl=never", "two", 400),
            new Call("put", KEY, "/kv/a", "two", 412).with("If-None-Match: *"),
            new Call("put", KEY, "/kv/keyed", "one", 201).with("Idempotency-Key: a"),
            new Call("put", KEY, "/kv/keyed", "two", 422).with("Idempotency-Key: a"),
            new Call("post", KEY, "/kv/keyed", "two", 422).with("Idempotency-Key: a"),
            new Call("put", KEY, "/kv/big", "x".repeat((1 << 20) + 1), 413),
            new Call("post", KEY, "/kv/n?add=2", NO_BODY, 200),
            new Call("post", KEY, "/kv/log?append", "one", 201),
            new Call("post", KEY, "/kv/n?touch&ttl=1h", NO_BODY, 204),
            new Call("post", KEY, "/kv/n?add=much", NO_BODY, 400),
            new Call("post", KEY, "/kv/nothing?touch&ttl=1h", NO_BODY, 404),
            new Call("post", KEY, "/kv/a?add=1", NO_BODY, 409),
            new Call("post", KEY, "/kv/n?add=1", NO_BODY, 412).with("If-None-Match: *"),
            new Call("post", KEY, "/kv/a?append", "x".repeat(1 << 20), 413),
            new Call("post", KEY, "/kv/lock?lock&lease&ttl=1h", "one", 200),
            new Call("post", KEY, "/kv/lock?lock&ttl=1h&wait=1ms", "two", 423),
            new Call("put", KEY, "/kv/json", "{\"a\":1}", 201),
            new Call("patch", KEY, "/kv/json", "{\"a\":2}", 204).with(PATCH),
            new Call("patch", KEY, "/kv/json", "{\"b\":1}", 204).with(PATCH, "Idempotency-Key: a"),
            new Call("patch", KEY, "/kv/json", "{\"b\":2}", 422).with(PATCH, "Idempotency-Key: a"),
            new Call("patch", KEY, "/kv/json", "{", 400).with(PATCH),
            new Call("patch", KEY, "/kv/nothing", "{}", 404).with(PATCH),
            new Call("patch", KEY, "/kv/a", "{}", 409).with(PATCH),
            new Call("patch", KEY, "/kv/json", "{}", 412).with(PATCH, "If-None-Match: *"),
            new Call("patch", KEY, "/kv/json", " ".repeat((1 << 20) + 1), 413).with(PATCH),
            new Call("patch", KEY, "/kv/json", "{}", 415).with("Content-Type: application/json"),
            new Call("get", KEY, "/kv/a", NO_BODY, 200),
            new Call("get", KEY, "/kv/a", NO_BODY, 206).with("Range: bytes=0-1"),
            new Call("get", KEY, "/kv/a", NO_BODY, 304).with("If-None-Match: *"),
            new Call("get", KEY, "/kv/a?consistency=odd", NO_BODY, 400),
            new Call("get", KEY, "/kv/nothing", NO_BODY, 404),
            new Call("get", KEY, "/kv/a?follow&since=" + LONG_AGO, NO_BODY, 410),
            new Call("get", KEY, "/kv/a", NO_BODY, 412).with("If-Match: \"x\""),
            new Call("get", KEY, "/kv/a", NO_BODY, 416).with("Range: bytes=10-20"),
            new Call("head", KEY, "/kv/a", NO_BODY, 200),
            new Call("head", KEY, "/kv/a", NO_BODY, 304).with("If-None-Match: *"),
            new Call("head", KEY, "/kv/a?consistency=odd", NO_BODY, 400),
            new Call("head", KEY, "/kv/nothing", NO_BODY, 404),
            new Call("head", KEY, "/kv/a", NO_BODY, 412).with("If-Match: \"x\""),
            new Call("delete", KEY, "/kv/a", NO_BODY, 412).with("If-Match: \"x\""),
            new Call("delete", KEY, "/kv/%00", NO_BODY, 400),
            new Call("delete", KEY, "/kv/a", NO_BODY, 204),
            Call.post(KEYS, "", "{\"get\":\"a\"}", 200).with(LINES),
            Call.post(KEYS, "?ttl=1s", "{\"get\":\"a\"}", 400).with(LINES),
            Call.post(KEYS, "", "x".repeat(9 << 20), 413).with(LINES),
            Call.post(KEYS, "", "{\"get\":\"a\"}", 415),
            Call.post("/txn", "", "{\"then\":[{\"put\":\"t\",\"text\":\"1\"},{\"get\":\"t\"},{\"get\":\"u\"}]}", 200),
            Call.post("/txn", "", "{\"if\":[{\"key\":\"t\",\"ifNoneMatch\":\"*\"}]}", 412),
            Call.post("/txn", "", "{\"then\":[{\"delete\":\"v\"}]}", 200).with("Idempotency-Key: a"),
            Call.post("/txn", "", "{\"else\":[{\"delete\":\"v\"}]}", 422).with("Idempotency-Key: a"),
            Call.post("/txn", "", "{\"iff\":[]}", 400),
            Call.post("/txn", "", "{\"then\":[{\"put\":\"u\",\"text\":\"1\",\"ttl\":\"keep\"}]}", 409),
            Call.post("/txn", "", " ".repeat(5 << 20), 413),
            Call.post("/txn", "", "{}", 415).with("Content-Encoding: gzip"),
            Call.get(KEYS, "?delimiter=/", 200),
            Call.get(KEYS, "?consistency=snapshot", 200),
            Call.get(KEYS, "?consistency=snapshot&prefix=none/", 304).with("If-None-Match: *"),
            Call.post(KEYS, "", IntStream.range(0, 65).mapToObj(i -> "{\"put\":\"heavy/" + i + "\",\"text\":\""
                    + "x".repeat(64 << 10) + "\"}\n").collect(Collectors.joining()), 200).with(LINES),
            Call.get(KEYS, "?consistency=snapshot&prefix=heavy/&values", 413),
            Call.get(KEYS, "?limit=0", 400),
            Call.get(KEYS, "?follow&since=" + LONG_AGO, 410),
            Call.get("/cluster", "", 200),
            Call.get("/cluster/nodes", "", 200),
            Call.get("/cluster/routing-table", "", 200),
            Call.get("/cluster/routing-table", "?node=42", 400),
            Call.get("/cluster/routing-table", "?node=" + NO_ID, 404),
            Call.get("/cluster/placement", "?key=a", 200),
            Call.get("/cluster/placement", "", 400),
            Call.get("/cluster/lookup", "?key=a", 200),
            Call.get("/cluster/lookup", "", 400),
            Call.get("/cluster/explain", "?key=a", 200),
            Call.get("/cluster/explain", "", 400),
            Call.get("/cluster/replication", "", 200),
            Call.get("/cluster/replication", "?id=42", 400),
            Call.get("/cluster/stop-check", "", 200),
            Call.get("/cluster/stop-check", "?node=a&node=b", 400),
            Call.get("/cluster/stop-check", "?node=unknown", 404),
            Call.get("/cluster/drain", "", 200),
            Call.get("/cluster/drain", "?node=another", 400),
            Call.get(EVENTS, "", 200),
            Call.get("/cluster/damaged", "", 200),
            Call.get("/cluster/damaged", "?from=-1", 400),
            Call.post("/cluster/damaged", "", "{}", 400),
            Call.post("/cluster/damaged", "", "{}", 415).with("Content-Type: text/plain", BROWSER),
            Call.post("/cluster/damaged", "?confirm=" + NO_ID, "{\"keys\":[\"a\"]}", 409),
            Call.post("/cluster/damaged", "", " ".repeat((64 << 10) + 1), 413),
            Call.post("/cluster/recover", "", "{}", 200),
            Call.post("/cluster/recover", "", "[]", 400),
            Call.post("/cluster/recover", "", "{}", 415).with("Content-Type: text/plain", BROWSER),
            Call.post("/cluster/recover", "?confirm=" + NO_ID,
                    "{\"lost\":[{\"node\":\"" + NO_ID + "\",\"disk\":\"" + "0".repeat(32) + "\"}]}", 409),
            Call.post("/cluster/recover", "", " ".repeat((64 << 10) + 1), 413),
            giveUp("42", "", 400),
            giveUp(NO_ID, "", 200),
            giveUp(NO_ID, "?confirm=" + NO_ID, 409),
            Call.get("/cluster/export", "", 200),
            Call.post("/cluster/import", "", "nonsense", 400),
            Call.post("/cluster/import", "", "nonsense", 415).with("Content-Type: text/plain", BROWSER),
            Call.post("/cluster/import", "", "nonsense", 415).with("Content-Encoding: br"),
            Call.get("/v3/api-docs", "", 200),
            new Call("put", KEY, "/kv/for-the-backup", "one", 201));
    /** Paths that require the {@code key} parameter. */
    private static final Set<String> NEEDS_KEY = Set.of("/cluster/placement", "/cluster/lookup", "/cluster/explain");
    /** Headers that depend on the value or on a parameter. */
    private static final Set<String> SOMETIMES = Set.of("Idempotent-Replayed", "Kadmos-Initial", "Content-Encoding",
            "Kadmos-Content-Encoding", "Kadmos-Expires-At", "Kadmos-Lease", "Kadmos-History", "Kadmos-Consistency",
            "Kadmos-Heartbeat", "Kadmos-History-Limits");

    private final Set<String> seen = ConcurrentHashMap.newKeySet();

    private record Call(String method, String path, String target, String body, int status, List<String> headers) {

        Call(String method, String path, String target, String body, int status) {
            this(method, path, target, body, status, List.of());
        }

        static Call get(String path, String query, int status) {
            return new Call("get", path, path + query, NO_BODY, status);
        }

        static Call post(String path, String query, String body, int status) {
            return new Call("post", path, path + query, body, status);
        }

        /** A well-formed call of an operation, which only the node's state can cause to fail. */
        static Call of(Operation operation, int status) {
            String target = operation.path().replace("{key}", "a").replace("{id}", NO_ID).replace("{name}", "a");
            if (operation.method().equals("patch")) {
                return new Call("patch", operation.path(), target, "{}", status).with(PATCH);
            }
            if (target.equals("/txn")) {
                return post(target, "", "{\"then\":[{\"put\":\"a\",\"text\":\"1\"}]}", status);
            }
            String query = operation.equals(new Operation("post", KEY)) ? "?add=1" : "";
            return new Call(operation.method(), operation.path(),
                    target + (NEEDS_KEY.contains(target) ? "?key=a" : query), NO_BODY, status);
        }

        OpenApiReply sendTo(RunningGateway gateway) {
            return OpenApiReply.of(gateway, method, target, body, headers);
        }

        Call with(String... more) {
            return new Call(method, path, target, body, status,
                    Stream.concat(headers.stream(), Stream.of(more)).toList());
        }
    }

    private static Call giveUp(String node, String query, int status) {
        return new Call("post", GIVE_UP, GIVE_UP.replace("{id}", node) + query, NO_BODY, status);
    }

    @Test
    void responsesMatchTheDocument(@TempDir Path directory) throws IOException, InterruptedException {
        askOneThatWorks();
        askOneThatWantsTokens();
        askOneThatIsAskedTooOften();
        askOneWithoutItsCluster();
        askOneWithAFullDisk(directory.resolve("data"));
        askOneThatLosesConfirmations();
        askOneWithPolicies(directory);
        askOneWithAnIssuer(directory);

        assertThat(seen).hasSameElementsAs(OpenApiDocument.operations().filter(Operation::isStandard)
                .flatMap(each -> each.definition().get("responses").propertyNames().stream()
                        .map(status -> each + " " + status))
                .toList());
    }

    private void askOneThatWorks() throws IOException {
        try (RunningGateway gateway = RunningGateway.start("--kadmos.limits.max-value-bytes=1MB")) {
            assertThat(gateway.get("/v3/api-docs").body())
                    .isEqualTo(new ClassPathResource("openapi.json").getContentAsString(StandardCharsets.UTF_8));
            assertThat(OpenApiDocument.ROOT.get("openapi").asString()).startsWith("3.1");
            Set<String> described = new TreeSet<>(OpenApiDocument.ROOT.get("paths").propertyNames());
            described.removeAll(Set.of(KEY, KEYS)); // served by a servlet, not a controller
            assertThat(described).isEqualTo(new TreeSet<>(gateway.mappedPaths()));
            CALLS.forEach(call -> happens(call, gateway));
            operationsWith(400).stream().filter(each -> each.path().startsWith("/cluster"))
                    .forEach(each -> happens(Call.of(each, 400).with("If-Match: ?"), gateway));
            String backup = gateway.get("/cluster/export").body();
            happens(Call.post("/cluster/import", "", backup, 200), gateway);
            happens(Call.post("/cluster/import", "", backup.replace("\"text/", "\"other/"), 409), gateway);
            String confirm = "?confirm=" + clusterId(gateway);
            happens(Call.post("/cluster/damaged", confirm, "{\"keys\":[\"a\"]}", 200), gateway);
            happens(giveUp(NO_ID, confirm, 404), gateway);
            happens(Call.post("/cluster/drain", "", NO_BODY, 202), gateway);
        }
    }

    private static String clusterId(RunningGateway gateway) {
        return gateway.get("/cluster").body().replaceAll("^.*?\"id\":\"([0-9a-f]{40}).*$", "$1");
    }

    private void askOneThatWantsTokens() {
        TokenFile tokens = TokenFile.create();
        try (RunningGateway gateway = RunningGateway.start("--kadmos.http.auth.mode=token",
                "--kadmos.http.auth.tokens-file=" + tokens.path())) {
            operationsWith(401).forEach(each -> happens(Call.of(each, 401), gateway));
            operationsWith(403).stream().map(each -> each.path().equals(KEYS)
                    ? Call.get(KEYS, "?consistency=snapshot&prefix=other/", 403)
                    : Call.of(each, 403)).forEach(call -> happens(call.with(TokenFile.READER), gateway));
            CompletableFuture<Void> policies = CompletableFuture.runAsync(() -> changePolicies(gateway),
                    Thread::startVirtualThread);
            changeTokens(gateway);
            policies.join();
        } finally {
            tokens.delete();
        }
    }

    private void changeTokens(RunningGateway gateway) {
        String entry = "{\"sha256\":\"" + "a".repeat(64) + "\",\"rules\":[{\"prefix\":\"\",\"allow\":[\"read\"]}]}";
        Stream.of(new Call("put", TOKEN, TOKENS + "/a", entry, 201), new Call("put", TOKEN, TOKENS + "/a", entry, 200),
                new Call("put", TOKEN, TOKENS + "/b", entry, 409),
                new Call("put", TOKEN, TOKENS + "/b", " ".repeat(1 << 20), 413),
                new Call("delete", TOKEN, TOKENS + "/b", NO_BODY, 404),
                new Call("delete", TOKEN, TOKENS + "/admin", NO_BODY, 409),
                new Call("delete", TOKEN, TOKENS + "/reader", NO_BODY, 200), Call.get(TOKENS, "", 200))
                .forEach(call -> happens(call.with(TokenFile.ADMIN), gateway));
    }

    private void changePolicies(RunningGateway gateway) {
        Stream.of(Call.get(POLICIES, "", 404), new Call("put", POLICIES, POLICIES, "policies: [{prefix: a/}]", 200),
                Call.get(POLICIES, "", 200), new Call("put", POLICIES, POLICIES, "policies: []", 409),
                new Call("put", POLICIES, POLICIES, "policies: []", 412).with("If-None-Match: *"),
                new Call("put", POLICIES, POLICIES, " ".repeat(1 << 20), 413),
                new Call("delete", POLICIES, POLICIES, NO_BODY, 409),
                new Call("delete", POLICIES, POLICIES, NO_BODY, 412).with("If-Match: \"x\""),
                new Call("delete", POLICIES, POLICIES + "?prune", NO_BODY, 200))
                .forEach(call -> happens(call.with(TokenFile.ADMIN), gateway));
    }

    /** Each operation uses its own client address, whose rate limit a preceding request has just exhausted. */
    private void askOneThatIsAskedTooOften() {
        try (RunningGateway gateway = RunningGateway.start("--kadmos.http.rate-limit=1",
                "--server.forward-headers-strategy=native")) {
            int client = 0;
            for (Operation operation : operationsWith(429)) {
                client++;
                String address = "X-Forwarded-For: 198.51.100." + client;
                assertThat(gateway.get("/nowhere", address).statusCode()).isEqualTo(404);
                happens(Call.of(operation, 429).with(address), gateway);
            }
        }
    }

    /** The initial members never connect. Then the event loop is blocked, so that the node cannot even report that. */
    private void askOneWithoutItsCluster() {
        try (RunningGateway gateway = RunningGateway.begin("--kadmos.cluster.initial-members=alone,absent",
                "--kadmos.peer.insecure=true", "--kadmos.http.request-deadline=300ms")) {
            List<Operation> operations = operationsWith(503);
            operations.stream().filter(each -> each.path().equals(KEY))
                    .forEach(each -> happens(Call.of(each, 503), gateway));
            for (String method : List.of("post", "patch")) {
                assertThat(Call.of(new Operation(method, KEY), 503).sendTo(gateway).body())
                        .contains("\"outcome\":\"not-applied\"", "\"retryable\":true");
            }
            Runnable release = gateway.holdUpLoop();
            try {
                operations.stream().filter(each -> !List.of(KEY, TOKENS).contains(each.path()))
                        .filter(each -> !each.path().startsWith("/auth/"))
                        .forEach(each -> happens(Call.of(each, 503), gateway));
            } finally {
                release.run();
            }
        }
    }

    /** The node checks its free disk space only periodically. */
    private void askOneWithAFullDisk(Path directory) throws InterruptedException {
        RocksDB.loadLibrary(); // or the node loads it from the directory, which Windows then cannot delete
        try (RunningGateway gateway = RunningGateway.start("--kadmos.storage.engine=rocksdb",
                "--kadmos.node.data-dir=" + directory, "--kadmos.storage.high-watermark=0%")) {
            long deadline = System.nanoTime() + TIMEOUT.toNanos();
            while (gateway.put("/kv/a", "one").statusCode() != 507 && System.nanoTime() < deadline) {
                Thread.sleep(100);
            }
            operationsWith(507).forEach(each -> happens(Call.of(each, 507), gateway));
        }
    }

    private void askOneThatLosesConfirmations() {
        UnconfirmedWrites writes = new UnconfirmedWrites();
        try (RunningGateway gateway = writes.start()) {
            for (Operation operation : operationsWith(520)) {
                gateway.put("/kv/a", "1");
                writes.loseNextConfirmation();
                Call call = Call.of(operation, 520);
                happens(operation.path().equals(KEY) ? call.with("If-Match: *") : call, gateway);
            }
        }
    }

    private void askOneWithPolicies(Path directory) throws IOException {
        Path policies = Files.writeString(directory.resolve("policies.yaml"),
                "policies: [{prefix: once/, write-once: true}, {prefix: cache/, cache-size: 1GB}]");
        try (RunningGateway gateway = RunningGateway.start("--kadmos.policies.file=" + policies)) {
            happens(new Call("put", KEY, "/kv/once/a", "one", 201), gateway);
            happens(new Call("put", KEY, "/kv/once/a", "two", 409), gateway);
            happens(Call.get("/cluster/usage", "", 200), gateway);
            happens(Call.get("/cluster/files", "", 200), gateway);
        }
    }

    private void askOneWithAnIssuer(Path directory) throws IOException {
        TestIssuer issuer = new TestIssuer("one");
        try (RunningGateway gateway = RunningGateway.start("--kadmos.http.auth.mode=token",
                issuer.writeFiles(directory))) {
            String token = "Authorization: Bearer " + issuer.sign(TestIssuer.claims(Instant.now()));
            happens(Call.get("/auth/whoami", "", 200).with(token), gateway);
            happens(Call.post("/auth/session", "", NO_BODY, 200).with(token), gateway);
            Files.delete(directory.resolve("keys.json"));
            String rotated = "Authorization: Bearer " + new TestIssuer("two").sign(TestIssuer.claims(Instant.now()));
            happens(Call.get("/auth/whoami", "", 503).with(rotated), gateway);
            happens(Call.get(TOKENS, "", 503).with(rotated), gateway);
            happens(Call.post("/auth/session", "", NO_BODY, 503).with(rotated), gateway);
        }
    }

    private void happens(Call call, RunningGateway gateway) {
        OpenApiReply reply = call.sendTo(gateway);
        assertThat(reply.status()).as(call.method() + " " + call.target() + ": " + reply.body())
                .isEqualTo(call.status());
        Operation operation = new Operation(call.method(), call.path());
        String what = operation + " " + reply.status();
        JsonNode described = operation.response(reply.status());
        String type = reply.headers().firstValue("Content-Type").orElse("");
        assertThat(OpenApiValidator.violations(operation, reply.status(), type, reply.body())).as(what).isEmpty();
        boolean hasBody = described.has("content") && !call.method().equals("head")
                && reply.headers().firstValue("Kadmos-Lease").isEmpty();
        assertThat(hasBody ? !type.isEmpty() : reply.body().isEmpty()).as(what + " " + reply).isTrue();
        described.path("headers").propertyNames().stream().filter(name -> !SOMETIMES.contains(name))
                .filter(_ -> !call.path().equals(KEYS) || reply.status() != 200 || call.target().contains("snapshot"))
                .forEach(name -> assertThat(reply.headers().firstValue(name)).as(what + " " + name).isPresent());
        seen.add(what);
    }

    private static List<Operation> operationsWith(int status) {
        return OpenApiDocument.operations().filter(Operation::isStandard)
                .filter(each -> !each.response(status).isMissingNode()).toList();
    }
}
