package io.kadmos.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.cli.common.Terminal;
import io.kadmos.http.RunningGateway;
import io.kadmos.testing.FaultyProxy;

/** Tests how delete, list, watch, usage and restore treat a prefix and its bounds, against one node. */
final class PrefixCommandsIT {

    private static final int EVENTS = 10;

    @AutoClose
    private static RunningGateway node;

    @BeforeAll
    static void start() {
        node = RunningGateway.start("--kadmos.http.request-deadline=9s");
    }

    private static Invocation run(String... arguments) {
        return Invocation.of(Map.of("KADMOS_URL", "http://127.0.0.1:" + node.port("local.server.port")), arguments);
    }

    @Test
    void deletesOnlyTheKeysBetweenTheBounds() {
        List.of("1", "2", "3", "4").forEach(name -> node.put("/kv/logs/" + name, "x"));
        for (String mistake : List.of("--before=", "--after=", "--before=lugs/2", "--after=2")) {
            assertThat(run("delete", "--prefix=logs/", "--yes", mistake).exitCode()).as(mistake).isEqualTo(2);
        }
        assertThat(run("delete", "logs/1", "--before=logs/0").exitCode()).isEqualTo(2);
        assertThat(run("delete", "--prefix=logs/", "--after=logs/1", "--before=logs/4", "--yes").succeeded())
                .contains("Deleted 2 keys");
        assertThat(run("list", "--prefix", "logs/").succeeded()).isEqualTo("logs/1\nlogs/4\n");
    }

    @ParameterizedTest
    @CsvSource({"200, text/html, <p>app</p>", "200, application/json, {}", "302, text/plain, login",
            "401, text/plain, login", "404, text/plain, none"})
    void deletesAPrefixBehindAProxyThatPublishesOnlyTheKeys(int status, String type, String body) throws IOException {
        node.put("/kv/proxied/1", "x");
        try (FaultyProxy proxy = new FaultyProxy(node.port("local.server.port"))) {
            proxy.use(exchange -> {
                if (exchange.is("GET /auth/")) {
                    exchange.respond(status, type, body);
                } else {
                    exchange.forward();
                }
            });
            assertThat(run("delete", "--prefix=proxied/", "--yes", "--url", proxy.url()).succeeded())
                    .isEqualTo("Deleted 1 key\n");
        }
    }

    @Test
    void listsASnapshotBetweenBoundsAndRejectsOptionsThatWouldSplitIt() {
        List.of("1", "2", "3").forEach(name -> node.put("/kv/whole/" + name, "x"));
        assertThat(run("list", "whole/", "--snapshot").succeeded()).isEqualTo("whole/1\nwhole/2\nwhole/3\n");
        assertThat(run("list", "whole/", "--snapshot", "--after=whole/1", "--before=whole/3", "--json", "--values")
                .json().text("value")).isEqualTo("eA==");
        for (String option : List.of("--limit=1", "--delimiter=/")) {
            assertThat(run("list", "--snapshot", option).exitCode()).as(option).isEqualTo(2);
        }
    }

    /** The proxy also cuts a stream after its last event, and ends the command with a 403. */
    @Test
    void aWatchLoadsAndCatchesUpAlthoughAProxyCutsEachStream() throws IOException {
        List<String> keys = IntStream.range(100, 130).mapToObj(i -> "cut/" + i).toList();
        keys.forEach(key -> node.put("/kv/" + key, "x"));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        AtomicBoolean areDeleted = new AtomicBoolean();
        AtomicInteger streams = new AtomicInteger();
        try (FaultyProxy proxy = new FaultyProxy(node.port("local.server.port"))) {
            proxy.use(exchange -> {
                List<String> lines = out.toString(UTF_8).lines().toList();
                if (lines.contains("synced") && !areDeleted.getAndSet(true)) {
                    run("delete", "--prefix=cut/", "--yes").succeeded();
                    streams.set(0);
                }
                int missing = 2 * keys.size() + 1 - Set.copyOf(lines).size() - (areDeleted.get() ? 0 : keys.size());
                if (missing == 0 || streams.incrementAndGet() > 2 * keys.size() / EVENTS + 5) {
                    exchange.respond(403, "text/plain", "");
                } else {
                    exchange.forwardEvents(Math.min(EVENTS, missing));
                }
            });
            Cli.run(List.of("watch", "cut/", "--initial", "--url", proxy.url()),
                    new Terminal(InputStream.nullInputStream(), out, OutputStream.nullOutputStream(), Map.of(), false));
        }
        assertThat(out.toString(UTF_8).lines()).containsSubsequence("put cut/100", "put cut/129", "synced")
                .containsAll(keys.stream().map(key -> "delete " + key).toList());
    }

    @Test
    void countsTheKeysAndBytesOfEachFolderWithoutAPolicy() {
        List.of("a/1", "a/b/2", "b", "c/").forEach(name -> node.put("/kv/sizes/" + name, "abc"));
        assertThat(run("usage", "--prefix=sizes/", "--json").succeeded()).isEqualTo("""
                {"prefix":"sizes/a/","keys":2,"bytes":6}
                {"prefix":"sizes/c/","keys":1,"bytes":3}
                {"prefix":"sizes/","keys":4,"bytes":12}
                """);
        assertThat(run("usage", "--prefix=").succeeded()).containsPattern("4 keys .* sizes/\n").endsWith("(total)\n");
    }

    @Test
    void aDryRunOfARestoreChecksOnlyTheSelectedKeysAndNeedsNoCluster(@TempDir Path directory)
            throws IOException {
        node.send("LOCK", "/kv/locks/permanent?lease", "a");
        node.send("LOCK", "/kv/locks/timed?ttl=1h", "a");
        String backup = node.get("/cluster/export?prefix=locks/").body();
        Path file = Files.writeString(directory.resolve("backup"), backup);
        Map<String, String> noCluster = Map.of("KADMOS_URL", "no URL");
        Invocation verified = Invocation.of(noCluster, "restore", file.toString(), "--dry-run");
        assertThat(verified.succeeded()).contains("2 keys");
        assertThat(verified.err()).contains("locks/permanent").doesNotContain("locks/timed", "--prefix");
        assertThat(run("restore", file.toString(), "--dry-run", "--prefix=locks/t").succeeded()).contains("1 key");
        assertThat(run("restore", file.toString(), "--dry-run", "--prefix=a/", "--json").out()).contains("\"keys\":0");
        assertThat(run("restore", file.toString(), "--prefix=").exitCode()).isEqualTo(2);
        assertThat(run("restore", file.toString(), "--prefix=a/").err()).contains("no key").doesNotContain("locks/");
        Files.writeString(file, backup.substring(0, backup.length() - 5));
        assertThat(Invocation.of(noCluster, "restore", file.toString(), "--dry-run").exitCode()).isOne();
    }
}
