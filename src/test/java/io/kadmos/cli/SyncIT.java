package io.kadmos.cli;

import static io.kadmos.cli.SyncFixture.assertFails;
import static io.kadmos.cli.SyncFixture.files;
import static io.kadmos.cli.SyncFixture.write;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.format.Json;
import io.kadmos.testing.FaultyProxy;

/** {@code kadmos sync} into a prefix. */
@Tag("long")
final class SyncIT {

    @AutoClose
    private static SyncFixture node;

    @TempDir
    private Path directory;

    @BeforeAll
    static void start() {
        node = new SyncFixture();
    }

    @Test
    void writesOnlyWhatDiffersEvenAtEqualSize() throws IOException {
        write(directory, "a.yaml", "1");
        write(directory, "b.json", "1");
        write(directory, "c/d", "1");
        node.run("sync", directory, "kv:kept/equal/").succeeded();
        List<Json> before = node.list("kept/equal/");
        assertThat(before).map(entry -> entry.text("contentType")).containsExactly("application/yaml",
                "application/json", "application/octet-stream");
        assertThat(node.run("sync", directory, "kv:kept/equal/", "--exit-code").succeeded()).isEmpty();

        write(directory, "b.json", "2");
        Invocation preview = node.run("sync", directory, "kv:kept/equal/", "--dry-run", "--exit-code", "--json");
        assertFails(preview, 4, "1 changed");
        assertThat(preview.out()).isEqualTo("{\"change\":\"changed\",\"name\":\"b.json\"}\n");
        assertThat(node.list("archive/equal/")).isEmpty();

        assertThat(node.run("sync", directory, "kv:kept/equal/").succeeded()).isEqualTo("changed b.json\n");
        assertThat(node.list("kept/equal/").getFirst().text("etag")).isEqualTo(before.getFirst().text("etag"));
        assertThat(node.list("archive/equal/")).hasSize(1);
    }

    @Test
    void deletesOnlyWithTheOptionAndSparesWhatIsLeftOut() throws IOException {
        List.of("old", "folder/", ".git/config", "docs/a.md").forEach(name -> node.put("spared/" + name, ""));
        node.send("LOCK", "/kv/spared/lock?lease", "holder");
        write(directory, "new", "1");
        write(directory, "sub/.git/HEAD", "1");
        write(directory, "b.md", "1");

        assertThat(node.run("sync", directory, "kv:spared/", "--exclude=*.md").succeeded()).isEqualTo("added new\n");
        assertThat(node.run("sync", directory, "kv:spared/", "--exclude=*.md", "--delete").succeeded())
                .isEqualTo("removed old\n");
        assertThat(node.values("spared/")).containsOnlyKeys("new", "folder/", ".git/config", "docs/a.md", "lock");

        write(directory, "lock", "1");
        assertFails(node.run("sync", directory, "kv:spared/"), 1, "lock (it would replace a lock)");
    }

    @ParameterizedTest
    @CsvSource({"*.md, a.md b/a.md b/c/d.md", "/a.md, a.md", "./b/c, b/c/d.md", "c/, b/c/d.md", "b/*.md, b/a.md",
            "b/**/*.md, b/a.md b/c/d.md", "[!a].md, b/c/d.md", "?, b/a.md b/c/d.md c"})
    void excludesAsGitDoes(String pattern, String excluded) throws IOException {
        List<String> names = new ArrayList<>(List.of("a.md", "b/a.md", "b/c/d.md", "c", "other"));
        for (String name : names) {
            write(directory, name, "1");
        }
        names.removeAll(List.of(excluded.split(" ")));
        assertThat(node.run("sync", directory, "kv:patterns/", "--dry-run", "--exclude", pattern).succeeded().lines())
                .map(line -> line.substring("added ".length())).isEqualTo(names);
    }

    @Test
    void keepsAKeyWhoseFileIsInAnExcludedFolder() throws IOException {
        write(directory, "conf/app.yaml", "1");
        write(directory, "top.yaml", "1");
        node.run("sync", directory, "kv:both/").succeeded();
        assertThat(node.run("sync", directory, "kv:both/", "--delete", "--exclude=*[^l]").succeeded()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"sh, text/x-shellscript", "mjs, text/javascript", "woff2, font/woff2", "ico, image/vnd.microsoft.icon",
            "avif, image/avif"})
    void knowsTheTypeOfAnExtension(String extension, String type) throws IOException {
        write(directory, "a." + extension, "1");
        node.run("sync", directory, "kv:" + extension + "/").succeeded();
        assertThat(node.list(extension + "/").getFirst().text("contentType")).isEqualTo(type);
    }

    @Test
    void readsTheTokenFromTheFileInAVariable() throws IOException {
        Map<String, String> variables = new HashMap<>(node.environment("partial"));
        variables.put("KADMOS_TOKEN_FILE", write(directory, "token", "the-token-of-blind\r\n").toString());
        assertThat(Invocation.of(variables, "whoami").succeeded()).contains("partial");
        variables.put("KADMOS_TOKEN", "");
        assertThat(Invocation.of(variables, "whoami").succeeded()).contains("blind");
    }

    @Test
    void refusesAnEmptyMissingOrPartlyReadableSource() throws IOException {
        node.put("partial/a/1", "1");
        node.put("partial/b/1", "1");
        write(directory, ".git/HEAD", "1");
        assertFails(node.run("sync", directory, "kv:partial/", "--delete"), 3, "is empty");
        assertFails(node.run("sync", directory.resolve("missing"), "kv:partial/", "--delete"), 3, "must exist");
        write(directory, "b/1", "1");
        assertFails(node.run("sync", "kv:misspelt/", directory, "--delete"), 3, "is empty");
        assertFails(node.runAs("partial", "sync", "kv:partial/", directory, "--delete"), 1, "read all of partial/");
        assertFails(node.runAs("partial", "sync", "kv:partial/", directory), 0, "may not read all of partial/");
        assertThat(node.values("partial/")).hasSize(2);
        assertThat(files(directory)).containsKeys("a/1", "b/1");
    }

    @Test
    void checksThePermissionBehindAProxyThatHidesTheToken() throws IOException {
        node.put("partial/a/1", "1");
        try (FaultyProxy proxy = node.proxy()) {
            proxy.use(exchange -> {
                if (exchange.is("/auth/")) {
                    exchange.respond(404, "text/html", "");
                } else {
                    exchange.forward();
                }
            });
            assertFails(node.runAs("partial", "sync", "kv:partial/", directory, "--delete", "--url", proxy.url()), 1,
                    "read all of");
            node.runAs("partial", "sync", "kv:partial/a/", directory, "--delete", "--url", proxy.url()).succeeded();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"a|b", "kv:a|b", "kv:|b", "kv:/|b", "kv:a//|b", "kv:a/|", "/|kv:a/|--dry-run", "kv:a/|kv:a/b/",
                    "a|b|kv:a/", "a|kv:a/|--follow", "kv:a/|--follow|--|true|x", "kv:a/|b|--|true", "kv:a/|b|--mode=rw",
                    "kv:a/|b|--exclude=", "kv:a/|b|--exclude=[a", "kv:a/|http://host/kv/copy/", "kv:a/|KV:b/",
                    "host:b|kv:a/", "kv:a/|b|--copy-links", "kv:a/|b|--follow|--dry-run"})
    void rejectsMistakenArguments(String arguments) {
        assertFails(node.run((Object[]) ("sync|" + arguments).split("\\|", -1)), 2, "Error");
    }

    @ParameterizedTest
    @CsvSource({"129, 1, 128 keys", "2, 262130, 512 KiB", "9, 65536, 512 KiB"})
    void needsBatchesBeyondALimitOfATransaction(int count, int bytes, String limit) throws IOException {
        for (int i = 0; i < count; i++) {
            write(directory, "f" + i, "x".repeat(bytes));
        }
        String prefix = "limit" + count + "/";
        assertFails(node.run("sync", directory, "kv:" + prefix), 1, limit, "0 removed", "--no-atomic");
        assertFails(node.run("sync", directory, "kv:" + prefix, "--dry-run"), 1, limit, "--no-atomic");
        assertThat(node.list(prefix)).isEmpty();
        node.run("sync", directory, "kv:" + prefix, "--no-atomic").succeeded();
        assertThat(node.list(prefix)).hasSize(count);
    }

    @ParameterizedTest
    @CsvSource({"1001, 1, 1", "70, 65536, 0"})
    void publishesACommitIntoALargePrefixAndReadsItOnlyAsASnapshot(int count, int bytes, int exitCode)
            throws IOException {
        Path source = directory.resolve("source");
        for (int i = 0; i < count; i++) {
            write(source, "f" + i, "x".repeat(bytes));
        }
        String prefix = "kv:large" + count + "/";
        node.run("sync", source, prefix, "--no-atomic").succeeded();
        write(source, "f1", "y");
        write(source, "f2", "y");
        assertThat(node.run("sync", source, prefix).succeeded()).hasLineCount(2);

        assertFails(node.run("sync", prefix, directory.resolve("copy")), exitCode,
                exitCode == 0 ? count + " added" : "--no-atomic");
        node.run("sync", prefix, directory.resolve("copy"), "--no-atomic").succeeded();
        assertThat(files(directory.resolve("copy"))).isEqualTo(files(source));
    }

    @Test
    void copiesALargeValueInEveryDirectionAndFindsOneChangedByte() throws IOException {
        byte[] bytes = new byte[(9 << 20) + 1];
        new Random(1).nextBytes(bytes);
        Path source = Files.createDirectory(directory.resolve("source"));
        for (int round = 0; round < 2; round++) {
            bytes[bytes.length - 1]++;
            Files.write(source.resolve("large"), bytes);
            assertThat(node.run("sync", source, "kv:big/a/").succeeded()).hasLineCount(1);
            assertThat(node.run("sync", "kv:big/a/", "kv:big/b/").succeeded()).hasLineCount(1);
            assertThat(node.run("sync", "kv:big/b/", directory.resolve("copy")).succeeded()).hasLineCount(1);
            assertThat(directory.resolve("copy/large")).hasBinaryContent(bytes);
        }
        assertThat(node.run("sync", "kv:big/a/", "kv:big/b/").succeeded()).isEmpty();
    }

    @Test
    void copiesTypeEncodingAndExpiryBetweenPrefixes() {
        node.put("meta/a/1?ttl=1h", "x", "Content-Type: a/b", "Content-Encoding: br");
        node.put("meta/a/2", "x".repeat(70_000), "Content-Encoding: br");
        node.put("meta/b/1", "x", "Content-Type: a/b", "Content-Encoding: br");
        node.put("meta/b/2", "x".repeat(70_000));

        assertThat(node.run("sync", "kv:meta/a/", "kv:meta/b/", "--no-atomic").succeeded()).hasLineCount(2);

        Json copy = node.run("get", "meta/b/1", "--json").json();
        assertThat(copy.text("contentType") + " " + copy.text("contentEncoding")).isEqualTo("a/b br");
        assertThat(Instant.parse(copy.text("expiresAt"))).isBetween(Instant.now(), Instant.now().plusSeconds(3_700));
        assertThat(node.run("get", "meta/b/2", "--json").json().text("contentEncoding")).isEqualTo("br");
    }

    @Test
    void keepsTheTypeOfAKeyAndItsEncodingOnlyForGzipData() throws IOException {
        List.of("plain.json", "packed.json")
                .forEach(name -> node.put("typed/" + name, "x", "Content-Type: a/b", "Content-Encoding: gzip"));
        write(directory, "plain.json", "{}");
        new GZIPOutputStream(Files.newOutputStream(directory.resolve("packed.json"))).close();

        node.run("sync", directory, "kv:typed/").succeeded();

        assertThat(node.list("typed/")).map(entry -> entry.text("contentType") + " " + entry.text("contentEncoding"))
                .containsExactly("a/b gzip", "a/b ");
    }

    @Test
    void obeysWriteOnceAndADefaultTtl() throws IOException {
        write(directory, "a", "1");
        node.run("sync", directory, "kv:once/").succeeded();
        node.run("sync", directory, "kv:brief/").succeeded();
        assertThat(node.run("sync", directory, "kv:brief/").succeeded()).isEmpty();
        write(directory, "a", "2");
        write(directory, "b", "2");

        assertFails(node.run("sync", directory, "kv:once/"), 1, "once/a", "write-once");
        assertThat(node.values("once/")).isEqualTo(Map.of("a", "1"));
        write(directory, "b", "2".repeat(600_000));
        assertFails(node.run("sync", directory, "kv:once/", "--no-atomic"), 1, "after 1 of 2", "remove the cause",
                "once/a");
    }

    @Test
    void failsIfAWriteOnceKeyKeepsAnotherContentType() {
        try (SyncFixture own = new SyncFixture()) {
            own.put("typed/a", "1", "Content-Type: a/b");
            own.put("once/a", "1", "Content-Type: c/d");
            assertFails(own.run("sync", "kv:typed/", "kv:once/"), 1, "write-once", "expiry: a");

            own.put("typed/b", "2");
            assertFails(own.run("sync", "kv:typed/", "kv:once/"), 1, "write-once", "expiry: a");
            assertThat(own.values("once/")).isEqualTo(Map.of("a", "1", "b", "2"));
        }
    }

    @Test
    void refusesToRemoveAHistoryInsideTheDestination() throws IOException {
        List.of("1", "2").forEach(value -> node.put("nested/keys/a", value));
        write(directory, "keys/a", "3");

        assertFails(node.run("sync", directory, "kv:nested/", "--delete"), 1, "nothing was changed", "history");
        node.run("sync", directory, "kv:nested/", "--delete", "--exclude=/archive/").succeeded();

        assertThat(node.values("nested/archive/").values()).containsExactly("1", "2");
    }

    @ParameterizedTest
    @CsvSource({"1, a, --delete, another writer has changed", "2, a, --delete, nothing was changed",
            "2, a, --no-atomic, stopped after 0 of 2",
            "130, a, --no-atomic, stopped after 127 of 130", "2, other, --delete, interfered with: other"})
    void reportsAnotherWriterAndKeepsItsValue(int count, String name, String option, String message)
            throws IOException {
        String prefix = "raced/" + count + name + option + "/";
        for (int i = 0; i < count; i++) {
            write(directory, i == 0 ? "a" : "b" + i, "mine");
        }
        try (FaultyProxy proxy = node.proxy()) {
            proxy.use(exchange -> {
                if (!exchange.is("GET /")) {
                    node.put(prefix + name, "theirs");
                }
                exchange.forward();
            });
            assertFails(node.run("sync", directory, "kv:" + prefix, option, "--url", proxy.url()), 4, message);
        }
        assertThat(node.values(prefix)).containsEntry(name, "theirs");
    }

    @ParameterizedTest
    @CsvSource({"1, --delete", "2, --delete", "2, --no-atomic", "130, --no-atomic"})
    void appliesAWriteOnceIfItsResponseIsLostOrItsCopyIsLate(int count, String option) throws IOException {
        String prefix = "lost/" + count + option + "/";
        for (int i = 0; i < count; i++) {
            write(directory, "f" + i, "1");
        }
        AtomicBoolean isFirst = new AtomicBoolean(true);
        List<FaultyProxy.Exchange> lost = new ArrayList<>();
        try (FaultyProxy proxy = node.proxy()) {
            proxy.use(exchange -> {
                if (!exchange.is("GET /") && isFirst.getAndSet(false)) {
                    lost.add(exchange);
                    exchange.deliverAndAwaitEnd();
                } else {
                    exchange.forward();
                }
            });
            node.run("sync", directory, "kv:" + prefix, option, "--url", proxy.url()).succeeded();
            node.run("delete", "--prefix", prefix, "--yes").succeeded();
            lost.getFirst().deliverAndAwaitEnd();
        }
        assertThat(node.values(prefix)).isEmpty();
    }
}
