package io.kadmos.cli;

import static io.kadmos.cli.SyncFixture.assertFails;
import static io.kadmos.cli.SyncFixture.moment;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.record.PrefixUsage;
import io.kadmos.dht.register.Read;
import io.kadmos.format.Json;
import io.kadmos.http.RunningGateway;
import io.kadmos.testing.FaultyProxy;

/** {@code kadmos revert --prefix} with a history that lacks something. Each test replaces the policies. */
@Tag("long")
final class RevertGapsIT {

    private static final int REMEMBERED_WRITES = 8;
    /** More than a record remembers, so that only the history can show the earlier writes. */
    private static final int MANY_WRITES = REMEMBERED_WRITES + 2;

    @AutoClose
    private static SyncFixture node;

    @TempDir
    private Path directory;

    @BeforeAll
    static void start() {
        node = new SyncFixture();
    }

    private static void keepHistory(String prefix, String limits) {
        assertThat(node.send("PUT", "/cluster/policies?prune",
                "policies: [{prefix: %s, history: {prefix: old/%1$s, %s}}]".formatted(prefix, limits))).isEqualTo(200);
    }

    private static Invocation revert(String prefix, Instant time) {
        return node.run("revert", "--prefix", prefix, "--to", time, "--yes", "--delete", "--no-atomic");
    }

    private static void wipe(String prefix) {
        node.list(prefix).forEach(entry -> node.delete(entry.text("key")));
    }

    @Test
    void failsAndRemovesNothingIfTheHistoryWasTurnedOnAfterTheAccident() throws InterruptedException {
        List.of("overwritten", "deleted", "same").forEach(name -> node.put("late/" + name, "1"));
        Instant before = moment();
        node.put("late/overwritten", "2");
        node.delete("late/deleted");
        keepHistory("late/", "keep: 1d");

        assertFails(revert("late/", before), 4, "was turned on", "late/overwritten");
        assertThat(node.values("late/")).isEqualTo(Map.of("overwritten", "2", "same", "1"));
    }

    @Test
    void failsIfAKeyMayHaveBeenDeletedWhileTheHistoryWasOff() throws InterruptedException {
        keepHistory("paused/", "keep: 1d");
        List.of("deleted", "same").forEach(name -> node.put("paused/" + name, "1"));
        Instant before = moment();
        keepHistory("other/", "keep: 1d");
        node.delete("paused/deleted");
        keepHistory("paused/", "keep: 1d");

        assertFails(revert("paused/", before), 4, "was turned on", "may be missing");
    }

    @Test
    void keepsAKeyWhoseValueHasLostItsCopyAndStillRevertsToAnEarlierOne() throws InterruptedException {
        keepHistory("leak/", "keep: 1d");
        node.put("leak/a", "first");
        Instant first = moment();
        node.put("leak/a", "second");
        node.put("leak/a", "secret");
        Instant leaked = moment();
        IntStream.range(0, MANY_WRITES).forEach(_ -> node.put("leak/a", "later"));
        node.delete(node.list("old/leak/a/").get(2).text("key"));

        Invocation revert = revert("leak/", leaked);

        assertFails(revert, 4, "leak/a", "no copy");
        assertThat(revert.out()).isEqualTo("unknown a\n");
        revert("leak/", first).succeeded();
        assertThat(node.values("leak/")).isEqualTo(Map.of("a", "first"));
    }

    @Test
    void keepsARecreatedKeyWhoseFirstCopyWasTrimmed() throws InterruptedException {
        keepHistory("trim/", "keep: 1d, max-size: 50kB");
        node.put("trim/a", "x".repeat(60_000));
        Instant before = moment();
        node.delete("trim/a");
        await().atMost(Duration.ofMinutes(1)).until(() -> {
            IntStream.range(0, MANY_WRITES).forEach(_ -> node.put("trim/a", "later"));
            return node.list("old/trim/a/").getFirst().number("bytes") < 60_000;
        });

        assertFails(revert("trim/", before), 4, "trim/a", "trimmed");
        assertThat(node.values("trim/")).containsKey("a");
    }

    @Test
    void keepsATrimmedKeyWhoseRecordRemembersOnlyItsSecondCreation() throws InterruptedException {
        keepHistory("twice/", "keep: 1d");
        node.put("twice/a", "first");
        Instant before = moment();
        node.delete("twice/a");
        node.put("twice/a", "x".repeat(60_000));
        node.delete("twice/a");
        IntStream.range(2, REMEMBERED_WRITES).forEach(_ -> node.put("twice/a", "later"));
        keepHistory("twice/", "keep: 1d, max-size: 50kB");
        await().atMost(Duration.ofMinutes(1)).until(() -> {
            node.put("twice/other", "starts a trim");
            return recordsAndCopies("old/twice/a/") < REMEMBERED_WRITES - 1;
        });

        assertFails(revert("twice/", before), 4, "twice/a", "trimmed");
        assertThat(node.values("twice/")).containsKey("a");

        wipe("old/twice/");
        assertThat(node.run("history", "twice/a").succeeded()).isEmpty();
        assertFails(revert("twice/", before), 4, "twice/a", "trimmed");
    }

    @Test
    void doesNotTakeATrimmedKeyForTheFolderMarkerThatItBecame() throws InterruptedException {
        keepHistory("marker/", "keep: 1d, max-size: 4KiB");
        node.put("marker/stays", "1");
        node.put("marker/d/", "x".repeat(5_000));
        Instant before = moment();
        node.put("marker/d/", "");
        node.delete("marker/d/");
        await().atMost(Duration.ofMinutes(1)).until(() -> {
            node.put("marker/other", "starts a trim");
            return node.list("old/marker/d//").size() == 1;
        });

        assertFails(revert("marker/", before), 4, "marker/d/", "trimmed");
    }

    @Test
    void trimsTheDeletionsOfALongKeyByTheirRealSize() {
        keepHistory("long/", "keep: 1d, max-size: 40KiB");
        String key = "long/" + "x".repeat(500);
        for (int i = 0; i < 80; i++) {
            node.put(key, "1");
            node.delete(key);
        }

        await().atMost(Duration.ofMinutes(1)).until(() -> {
            node.put("long/other", "starts a trim");
            return Json.parse(node.get("/kv/?history=old/long/").body()).orElseThrow().list("keys", Json.class).stream()
                    .mapToLong(entry -> PrefixUsage.bytesOf(Key.of(entry.text("key")), entry.number("bytes")))
                    .sum() <= 40 << 10;
        });
    }

    private static int recordsAndCopies(String folder) {
        return Json.parse(node.get("/kv/?history=" + folder).body()).orElseThrow().list("keys", Json.class).size();
    }

    @Test
    void theDeletionsOfABusyKeyPushOutNoCopyOfAQuietOne() throws InterruptedException {
        keepHistory("busy/", "keep: 1d, max-size: 16kB");
        node.put("busy/quiet", "good");
        Instant before = moment();
        List.of("bad", "worse").forEach(value -> node.put("busy/quiet", value));
        for (int i = 0; i < 150; i++) {
            node.put("busy/flag", "1");
            node.delete("busy/flag");
        }
        await().atMost(Duration.ofMinutes(1)).until(() -> {
            node.put("busy/flag", "2");
            return recordsAndCopies("old/busy/") < 90;
        });

        assertFails(revert("busy/", before), 4, "busy/flag");
        assertThat(node.values("busy/")).containsEntry("quiet", "good");
    }

    @Test
    void aRestoreThatWritesNothingLeavesNoGap() throws InterruptedException {
        keepHistory("refused/", "keep: 1d");
        node.put("refused/large", "x".repeat(1_300_000));
        Path backup = directory.resolve("backup.gz");
        node.run("backup", backup, "--prefix=refused/").succeeded();
        Instant before = moment();
        node.put("refused/large", "other");

        assertFails(node.run("restore", backup), 2, "--yes");
        node.run("restore", backup, "--keep-existing").succeeded();

        revert("refused/", before).succeeded();
    }

    @Test
    void aHistoryThatAFileTurnsOnAtARestartIsNoOlderThanThat() throws IOException, InterruptedException {
        Path backup = directory.resolve("backup.gz");
        keepHistory("file/", "keep: 1d");
        List.of("a", "a", "b").forEach(name -> node.put("file/" + name, "1"));
        String copies = node.get("/cluster/export?prefix=old/file/").body();
        node.run("backup", backup, "--prefix=file/").succeeded();
        String[] onDisk = {"--kadmos.storage.engine=rocksdb", "--kadmos.node.data-dir=" + directory.resolve("data"),
                "--kadmos.policies.file=" + Files.writeString(directory.resolve("policies.yaml"), "policies: []")};
        Instant before;
        try (RunningGateway first = RunningGateway.start(onDisk)) {
            assertThat(first.send("POST", "/cluster/import", copies, "Content-Type: application/x-ndjson").statusCode())
                    .isEqualTo(200);
            run(first, "restore", backup.toString()).succeeded();
            await().atMost(Duration.ofMinutes(1)).until(() -> first.bean(Node.class)
                    .get(Key.of("\0h"), Consistency.LINEARIZABLE, Call.within(Duration.ofSeconds(9)))
                    .join() instanceof Read(var register) && register.isPresent());
            before = moment();
            first.send("DELETE", "/kv/file/b", "");
        }
        Files.writeString(directory.resolve("policies.yaml"),
                "policies: [{prefix: file/, history: {prefix: old/file/, keep: 1d}}]");

        try (RunningGateway second = RunningGateway.start(onDisk)) {
            assertFails(run(second, "revert", "--prefix=file/", "--to=" + before, "--yes"), 4, "was turned on");
        }
    }

    private static Invocation run(RunningGateway gateway, String... arguments) {
        return Invocation.of(Map.of("KADMOS_URL", "http://127.0.0.1:" + gateway.port("local.server.port")), arguments);
    }

    @Test
    void refusesARevertWhoseOwnCopiesCouldTrimTheValuesThatItRestores() throws InterruptedException {
        keepHistory("full/", "keep: 1d, max-size: 1320kB");
        List<String> keys = IntStream.range(0, 5).mapToObj(i -> "full/" + i).toList();
        keys.forEach(key -> node.put(key, "1".repeat(110_000))); // too much for one transaction
        Instant first = moment();
        List.of("2", "3").forEach(digit -> keys.forEach(key -> node.put(key, digit.repeat(110_000))));

        assertFails(revert("full/", first), 1, "nothing was changed", "max-size must be at least");
        assertThat(node.list("old/full/")).hasSize(10);

        keepHistory("full/", "keep: 1d, max-size: 2MB");
        revert("full/", first).succeeded();
        assertThat(node.get("/kv/full/4").body()).startsWith("1");
    }

    @Test
    void checksTheSpaceOfTheHistoryBeforeItDividesARefusedTransaction() throws Exception {
        keepHistory("divided/", "keep: 1d, max-size: 1200kB");
        List<String> keys = IntStream.range(0, 5).mapToObj(i -> "divided/" + i).toList();
        keys.forEach(key -> node.put(key, "1".repeat(100_000)));
        Instant first = moment();
        List.of("2", "3").forEach(digit -> keys.forEach(key -> node.put(key, digit.repeat(100_000))));

        try (FaultyProxy proxy = node.proxy()) {
            proxy.use(exchange -> {
                if (exchange.is("POST /txn")) {
                    exchange.respond(413, "text/html", "");
                } else {
                    exchange.forward();
                }
            });
            assertFails(node.run("revert", "--prefix", "divided/", "--to", first, "--yes", "--no-atomic", "--url",
                    proxy.url()), 1, "nothing was changed", "max-size must be at least");
        }
        revert("divided/", first).succeeded();
        assertThat(node.get("/kv/divided/4").body()).startsWith("1");
    }

    @Test
    void usesRestoredCopiesWithTheirOwnTimesAfterKeepWasLowered() throws InterruptedException {
        keepHistory("back/", "keep: 2d");
        List.of("deleted", "changed", "replaced").forEach(name -> node.put("back/" + name, "1"));
        node.delete("back/deleted");
        node.put("back/replaced", "2");
        Instant before = moment();
        List.of("2", "3").forEach(value -> node.put("back/changed", value));
        Path backup = directory.resolve("backup.gz");
        node.run("backup", backup).succeeded();
        keepHistory("other/", "keep: 1d");
        List.of("back/", "old/back/").forEach(RevertGapsIT::wipe);
        node.run("restore", backup, "--yes").succeeded();
        keepHistory("back/", "keep: 1d");

        assertFails(revert("back/", before), 4, "back/replaced");
        assertThat(node.values("back/")).isEqualTo(Map.of("changed", "1", "replaced", "2"));
    }

    @Test
    void removesNoKeyThatARestoreMayHaveCreatedAgain() throws InterruptedException {
        keepHistory("again/", "keep: 1d");
        node.put("again/changed", "1");
        Path backup = directory.resolve("backup.gz");
        node.run("backup", backup, "--prefix=again/").succeeded();
        node.put("again/changed", "2");
        Instant before = moment();
        node.run("restore", backup, "--yes").succeeded();
        Instant after = moment();
        node.put("again/later", "1");

        assertFails(node.run("revert", "--prefix=again/", "--to", before, "--dry-run"), 4, "was restored");
        assertFails(revert("again/", before), 4, "was restored", "again/later");
        assertThat(node.values("again/")).isEqualTo(Map.of("changed", "2", "later", "1"));
        revert("again/", after).succeeded();
        assertThat(node.values("again/")).isEqualTo(Map.of("changed", "1"));
    }

    @Test
    void failsOnlyIfAShorterKeepHasRemovedCopiesOfThatTime() throws InterruptedException {
        keepHistory("raised/", "keep: 30m");
        List.of("deleted", "stays").forEach(name -> node.put("raised/" + name, "1"));
        Instant before = moment();
        node.delete("raised/deleted");
        keepHistory("raised/", "keep: 1d");
        revert("raised/", before).succeeded();
        assertThat(node.values("raised/")).containsKey("deleted");

        keepHistory("raised/", "keep: 1s");
        Instant later = moment();
        node.delete("raised/stays");
        await().atMost(Duration.ofMinutes(1)).until(() -> node.list("old/raised/stays/").isEmpty());
        keepHistory("raised/", "keep: 1d");

        assertFails(revert("raised/", later), 4, "shorter keep");
    }
}
