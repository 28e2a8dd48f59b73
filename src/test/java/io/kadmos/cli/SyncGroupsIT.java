package io.kadmos.cli;

import static io.kadmos.cli.SyncFixture.assertFails;
import static io.kadmos.cli.SyncFixture.files;
import static io.kadmos.cli.SyncFixture.write;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.testing.FaultyProxy;

/** Which changes of a sync or a revert take effect at once. The keys of one transaction have the same ETag. */
@Tag("long")
final class SyncGroupsIT {

    @AutoClose
    private static SyncFixture node;

    @TempDir
    private Path directory;

    @BeforeAll
    static void start() {
        node = new SyncFixture();
    }

    private void fill(String folder, int count, String text) throws IOException {
        for (int i = 0; i < count; i++) {
            write(directory, folder + i, text);
        }
    }

    private static long countVersions(String prefix) {
        return node.list(prefix).stream().map(entry -> entry.text("etag")).distinct().count();
    }

    @Test
    void publishesAFileOf100KilobytesTogetherWithASmallOne() throws IOException {
        write(directory, "bundle", "x".repeat(100_000));
        write(directory, "small", "1");
        node.run("sync", directory, "kv:together/atomic/").succeeded();
        node.run("sync", directory, "kv:together/fitting/", "--no-atomic").succeeded();
        assertThat(List.of("together/atomic/", "together/fitting/")).map(SyncGroupsIT::countVersions).containsOnly(1L);
    }

    @Test
    void keepsEachFolderThatFitsTogetherInASyncAndInARevert() throws Exception {
        fill("flat/", 130, "1");
        fill("services/a/", 20, "1");
        fill("services/a/deep/", 50, "1");
        fill("services/b/", 70, "1");
        fill("services/own", 3, "1");
        List<String> groups = List.of("kept/all/services/a/", "kept/all/services/b/", "kept/all/services/own");
        node.run("sync", directory, "kv:kept/all/", "--no-atomic").succeeded();
        assertThat(groups).map(SyncGroupsIT::countVersions).containsOnly(1L);

        Instant published = SyncFixture.moment();
        node.run("delete", "--prefix", "kept/all/", "--yes").succeeded();
        node.run("revert", "--prefix", "kept/all/", "--to", published, "--yes", "--no-atomic").succeeded();

        assertThat(groups).map(SyncGroupsIT::countVersions).containsOnly(1L);
        assertThat(node.values("kept/all/")).isEqualTo(files(directory));
    }

    @Test
    void removesNoFileOfAFolderWhoseOtherChangesFail() throws IOException {
        fill("many/", 129, "1");
        write(directory, "app/new", "1");
        node.put("once/app/old", "1");
        node.put("once/app/new", "other");

        assertFails(node.run("sync", directory, "kv:once/", "--delete", "--no-atomic"), 1, "after 129 of 131",
                "once/app/new");
        assertThat(node.values("once/app/")).isEqualTo(Map.of("old", "1", "new", "other"));
    }

    @Test
    void dividesTheChangesIfAProxyRefusesTheirTransaction() throws IOException {
        fill("a/", 64, "1");
        fill("b/", 64, "1");
        fill("c/", 2, "1");
        try (FaultyProxy proxy = node.proxy()) {
            proxy.use(exchange -> {
                if (exchange.is("POST /txn")) {
                    exchange.respond(413, "text/html", "");
                } else {
                    exchange.forward();
                }
            });
            assertFails(node.run("sync", directory, "kv:refused/", "--no-atomic", "--url", proxy.url()), 0,
                    "64 changes one by one");
        }
        assertThat(node.values("refused/")).isEqualTo(files(directory));
    }

    @Test
    void aDryRunWithOnlyReadRefusesTheKeysAndValuesThatAreTooLarge() throws IOException {
        String name = "n".repeat(250) + "/" + "n".repeat(252);
        write(directory, name, "1");
        write(directory, "huge", "x".repeat((32 << 20) + 1));
        assertFails(node.runAs("partial", "sync", directory, "kv:partial/a/", "--dry-run", "--no-atomic"), 1,
                name + " (a key must have at most 512", "huge (a value must have at most 33554432");
    }

    @Test
    void aDryRunKnowsThatAHistoryKeepsALargeValueOutOfATransaction() throws IOException {
        List.of("kept/large/0", "plain/0").forEach(key -> node.put(key, "x".repeat((1 << 20) + 1)));
        fill("", 3, "1");
        assertFails(node.run("sync", directory, "kv:kept/large/", "--dry-run"), 1, "history", "--no-atomic");
        node.run("sync", directory, "kv:kept/large/", "--no-atomic").succeeded();
        node.run("sync", directory, "kv:plain/").succeeded();
        assertThat(node.values("kept/large/")).isEqualTo(node.values("plain/")).isEqualTo(files(directory));
    }
}
