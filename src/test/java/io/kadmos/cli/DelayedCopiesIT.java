package io.kadmos.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.format.Json;
import io.kadmos.http.RunningGateway;
import io.kadmos.http.TokenFile;
import io.kadmos.testing.DelayedCopies;
import io.kadmos.testing.FaultyProxy;

/** The abandoned attempts of a command arrive after it has succeeded and after a later write, and change nothing. */
@Tag("long")
final class DelayedCopiesIT {

    private static final TokenFile TOKENS = TokenFile.create();
    private static final String POLICIES = "policies: [{prefix: kept/, history: {prefix: archive/, keep: 1d}}]";
    private static RunningGateway node;

    private final DelayedCopies copies = new DelayedCopies();
    private FaultyProxy proxy;

    @TempDir
    private Path directory;

    @BeforeAll
    static void start() {
        TOKENS.write("");
        node = RunningGateway.start("--kadmos.http.auth.mode=token", "--kadmos.http.request-deadline=9s",
                "--kadmos.http.auth.tokens-file=" + TOKENS.path());
        storePolicies(POLICIES);
    }

    @AfterAll
    static void stop() {
        node.close();
        TOKENS.delete();
    }

    @BeforeEach
    void startProxy() throws IOException {
        proxy = new FaultyProxy(node.port("local.server.port"));
        proxy.use(copies);
    }

    @AfterEach
    void stopProxy() throws IOException {
        proxy.close();
    }

    @Test
    void aDeleteOfAPrefixSparesLaterValues() throws IOException {
        List<String> keys = List.of("cleared/a", "cleared/b");
        keys.forEach(key -> put(key, "old"));
        assertThat(run("delete", "--prefix=cleared/", "--yes", "--json").json().number("deleted")).isEqualTo(2);
        keys.forEach(key -> put(key, "new"));

        copies.deliver();

        assertThat(keys).map(DelayedCopiesIT::value).containsOnly("new");
    }

    /** The batch ends without a result, so its key gets a request of its own. That key is already absent. */
    @Test
    void aDeleteOfAPrefixSparesALaterValueOfAKeyThatItHasDeletedSeparately() throws IOException {
        put("single/a", "old");
        AtomicBoolean isHeld = new AtomicBoolean();
        proxy.use(exchange -> {
            if (exchange.is("POST") && isHeld.getAndSet(true)) {
                delete("single/a");
                exchange.respond(200, "application/x-ndjson", "");
            } else {
                copies.handle(exchange);
            }
        });
        run("delete", "--prefix=single/", "--yes").succeeded();
        put("single/a", "new");

        copies.deliver();

        assertThat(value("single/a")).isEqualTo("new");
    }

    @Test
    void aWriteOfOneKeySparesALaterValue() throws IOException {
        String transaction = file("{\"then\":[{\"put\":\"kept/k\",\"text\":\"2\"}]}");
        String first = Json.parse(run("put", "kept/k", "1", "--json").succeeded()).orElseThrow().text("etag");
        run("delete", "kept/k").succeeded();
        run("revert", "kept/k", first).succeeded();
        run("txn", transaction).succeeded();
        put("kept/k", "new");

        copies.deliver();

        assertThat(value("kept/k")).isEqualTo("new");
    }

    @Test
    void anImportBringsBackNoDeletedKey() throws IOException {
        put("imported/same", "v");
        put("imported/other", "old");
        String lines = line("imported/new", "v") + line("imported/same", "v") + line("imported/other", "v")
                + line("imported/large", "v".repeat(300_000));
        assertThat(run("import", file(lines), "--overwrite").succeeded()).contains("Imported 3 keys; 1 already");
        List.of("new", "same", "other", "large").forEach(name -> delete("imported/" + name));

        copies.deliver();

        assertThat(run("list", "imported/").succeeded()).isEmpty();
    }

    @Test
    void anImportOverwritesAKeyThatChangesAfterItsComparison() throws IOException {
        put("raced", "old");
        AtomicBoolean hasChanged = new AtomicBoolean();
        proxy.use(exchange -> {
            if (exchange.is("PUT /kv/raced") && !hasChanged.getAndSet(true)) {
                put("raced", "meanwhile");
            }
            exchange.forward();
        });

        assertThat(run("import", file(line("raced", "v")), "--overwrite").succeeded()).contains("Imported 1 key");

        assertThat(hasChanged).isTrue();
        assertThat(value("raced")).isEqualTo("v");
    }

    @Test
    void anImportSkipsAKeyThatChangesAfterEveryComparison() throws IOException {
        put("hot", "old");
        AtomicInteger changes = new AtomicInteger();
        proxy.use(exchange -> {
            if (exchange.is("PUT /kv/hot") && changes.incrementAndGet() < 100) { // lets an endless import end
                put("hot", "meanwhile");
            }
            exchange.forward();
        });

        Invocation result = run("import", file(line("hot", "v") + line("calm", "v")), "--overwrite", "--skip");

        assertThat(result.succeeded()).contains("Imported 1 key", "skipped 1");
        assertThat(result.err()).contains("\"hot\": other clients keep changing it");
    }

    @Test
    void aRestoreSparesALaterValue() throws IOException {
        put("saved/k", "old");
        String backup = directory.resolve("backup.ndjson").toString();
        run("backup", "--prefix=saved/", backup).succeeded();
        run("restore", backup, "--yes").succeeded();
        put("saved/k", "new");

        copies.deliver();

        assertThat(value("saved/k")).isEqualTo("new");
    }

    /** The correction restores the earlier text, and with it the earlier ETag. */
    @Test
    void correctedPoliciesStay() throws IOException {
        run("policy", "apply", "--prune", file("policies: [{prefix: mistake/}]")).succeeded();
        run("policy", "reset", "--prune").succeeded();
        storePolicies(POLICIES);

        copies.deliver();

        assertThat(run("policy", "get").succeeded()).isEqualTo(POLICIES);
    }

    @Test
    void anIdempotencyKeyThatIsReusedForOtherPoliciesLosesNoChange() {
        storePolicies(POLICIES + " # other", "Idempotency-Key: reused");
        storePolicies(POLICIES, "Idempotency-Key: reused");

        assertThat(run("policy", "get").succeeded()).isEqualTo(POLICIES);
    }

    @Test
    void aTokenKeepsItsNarrowedRules() throws IOException {
        Json added = run("token", "add", "narrowed", "--prefix=wide/", "--json").json();
        String entry = added.object("entry").toString().replace("wide/", "narrow/");
        assertThat(node.put("/cluster/tokens/narrowed", entry, TokenFile.ADMIN).statusCode()).isEqualTo(200);

        copies.deliver();

        assertThat(statusOfRead("wide/k", added.text("token"))).isEqualTo(403);
    }

    @Test
    void aRevocationSparesTheNextTokenWithItsName() throws IOException {
        proxy.use(FaultyProxy.Exchange::forward);
        String first = run("token", "add", "rotated", "--all-keys").succeeded().strip();
        proxy.use(copies);
        run("token", "revoke", "rotated").succeeded();
        proxy.use(FaultyProxy.Exchange::forward);
        String second = run("token", "add", "rotated", "--all-keys").succeeded().strip();

        copies.deliver();

        assertThat(List.of(first, second)).map(token -> statusOfRead("none", token)).containsExactly(401, 404);
        assertThat(run("token", "revoke", "rotated", "--json").json().list("revoked", Json.class)).hasSize(2);
    }

    private Invocation run(String... arguments) {
        return Invocation.of(Map.of("KADMOS_URL", proxy.url(), "KADMOS_TOKEN", "the-token-of-admin"), arguments);
    }

    private String file(String content) throws IOException {
        return Files.writeString(directory.resolve("input"), content).toString();
    }

    private static String line(String key, String text) {
        return new Json().put("put", key).put("text", text) + "\n";
    }

    private static void storePolicies(String yaml) {
        storePolicies(yaml, "Accept: */*");
    }

    private static void storePolicies(String yaml, String header) {
        assertThat(node.put("/cluster/policies?prune", yaml, TokenFile.ADMIN, header).statusCode()).isEqualTo(200);
    }

    private static void put(String key, String value) {
        assertThat(node.put("/kv/" + key, value, TokenFile.ADMIN).statusCode()).isIn(201, 204);
    }

    private static void delete(String key) {
        assertThat(node.send("DELETE", "/kv/" + key, "", TokenFile.ADMIN).statusCode()).isEqualTo(204);
    }

    private static String value(String key) {
        return node.get("/kv/" + key, TokenFile.ADMIN).body();
    }

    private static int statusOfRead(String key, String token) {
        return node.get("/kv/" + key, "Authorization: Bearer " + token).statusCode();
    }
}
