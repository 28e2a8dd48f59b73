package io.kadmos.cli;

import static io.kadmos.cli.SyncFixture.moment;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code kadmos revert --prefix} on three nodes. {@code -Drevert.seeds} sets the number of random histories. */
@Tag("long")
final class RevertModelIT {

    private static final int SEEDS = Integer.getInteger("revert.seeds", 3);

    @TempDir
    private Path directory;

    @Test
    void randomHistoriesRevertToAStateOfThatTime() {
        Map<String, Integer> seen = new TreeMap<>();
        try (HistoryCluster cluster = new HistoryCluster(Duration.ZERO)) {
            LongStream.range(0, SEEDS)
                    .forEach(seed -> new RevertModel(cluster, Duration.ZERO, seed, directory, seen).run());
        }
        assertThat(seen).containsKeys("exact", "unknown", "gap", "inside a write");
    }

    @Test
    void aClockThatIsAheadShiftsTheTimeByAtMostItsOffset() {
        Duration offset = Duration.ofMillis(200);
        Map<String, Integer> seen = new TreeMap<>();
        try (HistoryCluster cluster = new HistoryCluster(offset)) {
            LongStream.range(0, SEEDS).forEach(seed -> new RevertModel(cluster, offset, seed, directory, seen).run());
        }
        assertThat(seen).containsKey("exact");
    }

    @Test
    void aNodeWithoutATrustedTimeStillRecordsDeletionsAndTrims() {
        try (HistoryCluster cluster = new HistoryCluster(Duration.ZERO)) {
            cluster.keepHistory("cfg/", "keep: 1d, max-size: 50kB");
            cluster.loseTrustedTime();
            cluster.node(0).put("/kv/cfg/a", "x".repeat(60_000));
            cluster.node(0).send("DELETE", "/kv/cfg/a", "");
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> cluster.node(0).get("/kv/?history=old/cfg/").body().contains("/deleted-"));

            await().atMost(Duration.ofMinutes(1)).until(() -> {
                cluster.node(0).put("/kv/cfg/a", "later");
                return !cluster.node(0).get("/kv/?history=old/cfg/a/").body().contains("\"bytes\":60000,");
            });
        }
    }

    @Test
    void neitherAClockThatIsSecondsAheadNorASlowWriteMisleadsARevert() throws InterruptedException {
        Duration offset = Duration.ofSeconds(3);
        try (HistoryCluster cluster = new HistoryCluster(offset)) {
            cluster.keepHistory("cfg/", "keep: 30d");
            cluster.node(2).put("/kv/cfg/old", "1");
            Thread.sleep(offset);
            Instant before = moment();
            cluster.node(2).put("/kv/cfg/new", "1");
            cluster.node(0).put("/kv/cfg/old", "2");

            Invocation revert = cluster.run(0, "revert", "--prefix=cfg/", "--to", before, "--yes", "--delete");

            assertThat(revert.succeeded()).as(revert.err()).isEqualTo("removed new\nchanged old\n");
            String undo = revert.err().strip().replaceFirst("(?s).* ", "");
            assertThat(cluster.run(1, "revert", "--prefix=cfg/", "--to", undo, "--yes", "--delete").succeeded())
                    .isEqualTo("added new\nchanged old\n");

            cluster.disturbed(Duration.ofSeconds(1), Integer.MAX_VALUE,
                    () -> cluster.node(2).put("/kv/cfg/old", "3".repeat(500_000)));
            String version = cluster.node(0).get("/kv/cfg/old").headers().firstValue("Kadmos-Version").orElseThrow();
            Instant inside = Instant.ofEpochMilli(Long.parseLong(version.substring(0, 12), 16) - 500);

            assertThat(cluster.run(0, "revert", "--prefix=cfg/", "--to", inside, "--yes", "--delete").succeeded())
                    .isEqualTo("changed old\n");
        }
    }
}
