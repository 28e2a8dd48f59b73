package io.kadmos.cli;

import static io.kadmos.cli.SyncFixture.assertFails;
import static io.kadmos.cli.SyncFixture.files;
import static io.kadmos.cli.SyncFixture.write;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.cli.common.Terminal;
import io.kadmos.testing.FaultyProxy;

/** {@code kadmos sync} with the files of a directory, and with {@code --follow}. */
@Tag("long")
@EnabledOnOs({OS.LINUX, OS.MAC})
final class SyncDirectoryIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @AutoClose
    private static SyncFixture node;

    @TempDir
    private Path directory;

    @BeforeAll
    static void start() {
        node = new SyncFixture();
    }

    private String mode(String name) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(directory.resolve(name)));
    }

    @Test
    void replacesAFileByARenameAndKeepsItsMode() throws IOException {
        Files.setPosixFilePermissions(write(directory, "run", "old"), PosixFilePermissions.fromString("rwxr-x---"));
        node.put("modes/run", "new");
        node.put("modes/private/a", "1");
        try (InputStream open = Files.newInputStream(directory.resolve("run"))) {
            node.run("sync", "kv:modes/", directory).succeeded();
            assertThat(open).hasContent("old");
        }
        node.put("modes/public/a", "1");
        node.run("sync", "kv:modes/", directory, "--mode", "644").succeeded();

        assertThat(List.of(mode("run"), mode("private"), mode("private/a"), mode("public"), mode("public/a")))
                .containsExactly("rwxr-x---", "rwx------", "rw-------", "rwxr-xr-x", "rw-r--r--");
        assertThat(files(directory)).isEqualTo(node.values("modes/"));
    }

    @Test
    void refusesEveryKeyThatCannotBeAFileBeforeItWrites() throws IOException {
        Path outside = Files.createDirectory(directory.resolve("outside"));
        Path target = Files.createDirectory(directory.resolve("target"));
        Files.createSymbolicLink(target.resolve("folder-link"), outside);
        Files.createSymbolicLink(target.resolve("link"), outside.resolve("file"));
        List<String> refused = List.of("/leading", "x//y", "a", "a/b", "slash/", "folder-link/file", "link",
                "n".repeat(256));
        refused.forEach(name -> node.run("put", "unfit/" + name, "1").succeeded());
        node.put("unfit/fine", "1");

        assertFails(node.run("sync", "kv:unfit/", target, "--delete"), 1,
                refused.stream().map(name -> name + " (").toArray(String[]::new));
        assertThat(files(directory)).isEmpty();
    }

    @Test
    void refusesALinkInASourceUnlessItIsExcluded() throws IOException {
        Files.createSymbolicLink(directory.resolve("link"), write(directory, "file", "1"));
        assertFails(node.run("sync", directory, "kv:links/"), 1, "link (a symbolic link)", "--copy-links");
        assertThat(node.run("sync", directory, "kv:links/", "--exclude=link").succeeded()).isEqualTo("added file\n");
    }

    @Test
    void followsOnlyTheLinksThatStayInsideTheSource() throws IOException {
        Path source = directory.resolve("source");
        write(source, "common/a", "1");
        write(source, ".git/config", "token");
        Files.createSymbolicLink(source.resolve("file"), Path.of("common/a"));
        Files.createSymbolicLink(source.resolve("folder"), Path.of("common"));
        node.run("sync", source, "kv:inside/", "--copy-links").succeeded();
        assertThat(node.values("inside/")).isEqualTo(Map.of("common/a", "1", "file", "1", "folder/a", "1"));

        assertFails(node.run("sync", source, "kv:inside/", "--copy-links", "--exclude=/common/"), 1, "file (a link",
                "folder (a link");

        write(directory, "secret", "2");
        Map<String, String> links = Map.of("out", "../secret", "up", "..", "git", ".git/config", "loop", ".", "gone",
                "x");
        for (String name : links.keySet()) {
            Files.createSymbolicLink(source.resolve(name), Path.of(links.get(name)));
        }
        assertFails(node.run("sync", source, "kv:inside/", "--copy-links"), 1,
                links.keySet().stream().map(name -> name + " (a l").toArray(String[]::new));
    }

    @Test
    void publishesAConfigMapVolumeWithoutItsInternalFolders() throws IOException {
        write(directory, "..2027_01_15/app.yaml", "1");
        Files.createSymbolicLink(directory.resolve("..data"), Path.of("..2027_01_15"));
        Files.createSymbolicLink(directory.resolve("app.yaml"), Path.of("..data/app.yaml"));

        assertFails(node.run("sync", directory, "kv:volume/"), 1, directory.resolve("..data") + " as the source");
        node.run("sync", directory.resolve("..data"), "kv:volume/").succeeded();
        assertThat(node.run("sync", directory, "kv:volume/", "--copy-links").succeeded()).isEmpty();
    }

    @Test
    void writesNamesThatDifferOnlyInCase() throws IOException {
        List.of("App.yaml", "app.yaml", "Conf/a", "conf/a").forEach(name -> node.put("cased/" + name, name));
        assumeTrue(Files.notExists(write(directory, "probe/a", "").resolveSibling("A")), "needs names with a case");
        node.run("sync", "kv:cased/", directory, "--delete").succeeded();
        assertThat(files(directory)).isEqualTo(node.values("cased/"));
    }

    @Test
    void swapsFilesAndFoldersOnlyWithDelete() throws IOException {
        for (String name : List.of("a", "b/c/d", "gone/deep/e", "kept/.git/HEAD")) {
            write(directory, name, "old");
        }
        node.put("swap/a/x", "new");
        node.put("swap/b", "new");
        assertFails(node.run("sync", "kv:swap/", directory), 1, "a/x (", "b (");

        node.run("sync", "kv:swap/", directory, "--delete").succeeded();

        assertThat(files(directory)).isEqualTo(Map.of("a/x", "new", "b", "new", "kept/.git/HEAD", "old"));
        assertThat(directory.resolve("gone")).doesNotExist();
    }

    @Test
    void changesNoFileIfADownloadFails() throws IOException {
        write(directory, "a", "old");
        write(directory, "surplus", "old");
        node.put("broken/a", "new");
        node.put("broken/b", "x".repeat(70_000));
        try (FaultyProxy proxy = node.proxy()) {
            proxy.use(exchange -> {
                if (exchange.is("/kv/broken/b")) {
                    node.put("broken/b", "y");
                }
                exchange.forward();
            });
            assertFails(node.run("sync", "kv:broken/", directory, "--delete", "--url", proxy.url()), 4, "broken/b");
        }
        assertThat(files(directory)).isEqualTo(Map.of("a", "old", "surplus", "old"));
    }

    /** The command records each state, and would record an overlap with itself. */
    @Test
    void followsWholeStatesThroughAnOutageAnEmptyPrefixAndARefusedKey() throws Exception {
        Path log = write(directory, "log", "");
        Path target = directory.resolve("target");
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        try (FaultyProxy proxy = node.proxy()) {
            Thread follower = Thread.ofPlatform().start(() -> Cli.run(
                    List.of("sync", "kv:followed/", target.toString(), "--delete", "--follow", "--url", proxy.url(),
                            "--",
                            "sh", "-c", "cd \"$0\" && { mkdir ../in && cat a && sleep 0.1 && cat b && rmdir ../in;"
                                    + " echo; } >> ../log 2>&1",
                            target.toString()),
                    new Terminal(InputStream.nullInputStream(), OutputStream.nullOutputStream(), err,
                            node.environment("admin"), false)));
            try {
                await().atMost(TIMEOUT).until(() -> err.toString(UTF_8).contains("is empty"));
                for (int i = 1; i <= 5; i++) {
                    publish(i);
                }
                await().atMost(TIMEOUT).until(() -> Files.readString(log).endsWith("55\n"));

                proxy.use(exchange -> exchange.respond(502, "text/html", ""));
                proxy.disconnect();
                publish(6);
                await().atMost(TIMEOUT).until(() -> err.toString(UTF_8).contains("502"));
                assertThat(files(target)).isEqualTo(Map.of("a", "5", "b", "5"));
                proxy.use(FaultyProxy.Exchange::forward);
                await().atMost(TIMEOUT).until(() -> Files.readString(log).endsWith("66\n"));

                node.put("followed/a/b", "1");
                await().atMost(TIMEOUT).until(() -> err.toString(UTF_8).contains("a/b ("));
                publish(7);
                await().atMost(TIMEOUT).until(() -> Files.readString(log).endsWith("77\n"));
            } finally {
                follower.interrupt();
                follower.join();
            }
        }
        assertThat(Files.readAllLines(log)).doesNotHaveDuplicates().allMatch(line -> line.matches("(\\d)\\1"));
    }

    @Test
    void runsTheCommandAtTheStartAndRepeatsItUntilItSucceeds() throws Exception {
        node.put("repeated/a", "1");
        Path target = directory.resolve("target");
        node.run("sync", "kv:repeated/", target).succeeded();
        try (Follower follower = new Follower(node.environment("admin"), "kv:repeated/", target,
                "cat a; echo; [ $(wc -l < ../target.log) -ge 3 ]")) {
            await().atMost(TIMEOUT).until(() -> follower.lines().size() == 3);
            node.put("repeated/a", "2");
            await().atMost(TIMEOUT).until(() -> follower.lines().contains("2"));
            assertThat(follower.lines()).containsExactly("1", "1", "1", "2");
            assertThat(follower.warnings()).contains("again in 1 s", "again in 2 s").doesNotContain("again in 4 s");
        }
    }

    /** The proxy deletes a key before each read, so no pause depends on the speed of the machine. */
    @Test
    void skipsTheStatesOfADeletion() throws Exception {
        Queue<String> doomed = new ConcurrentLinkedQueue<>(List.of("b", "c", "d"));
        List.of("a", "b", "c", "d").forEach(name -> node.put("shrinking/" + name, name));
        try (FaultyProxy proxy = node.proxy()) {
            proxy.use(exchange -> {
                if (exchange.is("snapshot") && !doomed.isEmpty()) {
                    node.delete("shrinking/" + doomed.remove());
                }
                exchange.forward();
            });
            Map<String, String> variables = new HashMap<>(node.environment("admin"));
            variables.put("KADMOS_URL", proxy.url());
            try (Follower follower = new Follower(variables, "kv:shrinking/", directory.resolve("target"),
                    "cat *; echo")) {
                await().atMost(TIMEOUT).until(() -> !follower.lines().isEmpty());
                assertThat(follower.lines()).containsExactly("a");
            }
        }
    }

    private void publish(int state) throws IOException {
        write(directory, "source/a", "" + state);
        write(directory, "source/b", "" + state);
        node.run("sync", directory.resolve("source"), "kv:followed/", "--delete").succeeded();
    }

    @Test
    void stopsFollowingWithAWrongTokenOrCommand() {
        node.put("stopped/a", "1");
        assertFails(node.runAs("nobody", "sync", "kv:stopped/", directory, "--follow"), 1, "authentication failed");
        assertFails(node.run("sync", "kv:stopped/", directory, "--follow", "--", directory.resolve("missing")), 127,
                "did not run");
    }
}
