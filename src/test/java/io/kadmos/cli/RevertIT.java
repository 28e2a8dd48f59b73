package io.kadmos.cli;

import static io.kadmos.cli.SyncFixture.assertFails;
import static io.kadmos.cli.SyncFixture.files;
import static io.kadmos.cli.SyncFixture.moment;
import static io.kadmos.cli.SyncFixture.write;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.format.Json;

/** {@code kadmos revert --prefix} and {@code kadmos history}. */
@Tag("long")
final class RevertIT {

    @AutoClose
    private static SyncFixture node;

    @TempDir
    private Path directory;

    @BeforeAll
    static void start() {
        node = new SyncFixture();
    }

    private static Invocation revert(String prefix, Object time) {
        return node.run("revert", "--prefix", prefix, "--to", time, "--yes", "--delete");
    }

    @Test
    void refusesAMisspeltPrefix() {
        assertFails(revert("kept/misspelt/", "1m"), 3, "must have keys");
        assertFails(node.run("history", "kept/misspelt"), 0, "end it with a slash");
    }

    @Test
    void advisesDeleteToUndoTheReturnOfADeletedKey() throws InterruptedException {
        node.put("kept/advice/a", "1");
        Instant before = moment();
        node.delete("kept/advice/a");

        assertFails(revert("kept/advice/", before), 0, "Reverted 1 key. To undo that, revert with --delete to ");
    }

    @Test
    void putsBackChangedAndDeletedKeysAndCanBeUndone() throws InterruptedException {
        node.put("kept/undo/changed", "1", "Content-Type: a/b", "Content-Encoding: br");
        node.put("kept/undo/sub/deleted", "1");
        Instant before = moment();
        node.put("kept/undo/changed", "2");
        node.delete("kept/undo/sub/deleted");
        node.put("kept/undo/created", "2");
        var _ = moment();

        Invocation unconfirmed = node.run("revert", "--prefix=kept/undo/", "--to", before);
        assertFails(unconfirmed, 2, "--yes", "--delete would remove 1");
        assertThat(unconfirmed.out()).isEqualTo("changed changed\nadded sub/deleted\n");
        node.run("revert", "--prefix=kept/undo/", "--to", before, "--dry-run").succeeded();
        assertThat(node.values("kept/undo/")).isEqualTo(Map.of("changed", "2", "created", "2"));

        String report = revert("kept/undo/", before).err().strip();
        assertThat(node.values("kept/undo/")).isEqualTo(Map.of("changed", "1", "sub/deleted", "1"));
        assertThat(node.list("kept/undo/").getFirst().toString()).contains("a/b", "br").doesNotContain("expiresAt");
        assertThat(revert("kept/undo/", before).succeeded()).isEmpty();

        revert("kept/undo/", report.substring(report.lastIndexOf(' ') + 1)).succeeded();
        assertThat(node.values("kept/undo/")).isEqualTo(Map.of("changed", "2", "created", "2"));
    }

    @Test
    void listsTheCopiesOfAPrefixWithTheTimeOfTheirReplacement() throws InterruptedException {
        List.of("a", "a/b").forEach(name -> node.put("kept/listed/" + name, "1"));
        Instant between = moment();
        List.of("a", "a/b").forEach(name -> node.delete("kept/listed/" + name));

        assertThat(node.run("history", "kept/listed/", "--json").succeeded().lines())
                .map(line -> Json.parse(line).orElseThrow())
                .allSatisfy(copy -> assertThat(between).isBetween(Instant.parse(copy.text("writtenAt")),
                        Instant.parse(copy.text("replacedAt"))))
                .map(copy -> copy.text("originalKey")).containsExactly("kept/listed/a", "kept/listed/a/b");
        assertThat(node.run("history", "kept/listed/a").succeeded()).contains("REPLACED").hasLineCount(2);
        assertThat(node.run("history", "kept/").succeeded()).contains("REVERT TO", "kept/listed/a/b");
    }

    @Test
    void refusesWhatTheHistoryCannotShow() {
        assertFails(revert("plain/", "1m"), 1, "no policy keeps a history");
        assertFails(revert("kept/none/", "25h"), 1, "expired (keep)");
        assertFails(revert("kept/none/", Instant.now().plusSeconds(3_600)), 2, "future");
        assertFails(revert("kept", "1m"), 2, "slash");
        List.of("", "15", "2027-01-15T09:00:00").forEach(time -> assertFails(revert("kept/", time), 2, "--to must"));
        assertFails(node.run("revert", "kept/a", "version", "--dry-run"), 2, "require --prefix");
        assertFails(node.runAs("blind", "revert", "--prefix=kept/", "--to=1m", "--yes"), 1, "cannot read archive/");
    }

    @Test
    void removesNoKeyOfAPrefixThatIsYoungerThanTheTime() {
        node.put("kept/young/a", "1");
        assertFails(revert("kept/young/", "1h"), 4, "kept/young/a");
        assertThat(node.values("kept/young/")).containsKey("a");
    }

    /** The copies of the long key are outside the folder of the prefix, so the key looks newly created. */
    @Test
    void refusesAPrefixWhoseEndAHashCanReplace() throws InterruptedException {
        String prefix = "kept/" + "p".repeat(430) + "/";
        String name = "n".repeat(30);
        List.of("short", name).forEach(each -> node.put(prefix + each, "1"));
        Instant before = moment();
        node.put(prefix + name, "2");

        Invocation revert = revert(prefix, before);

        assertThat(node.values(prefix)).isEqualTo(Map.of("short", "1", name, "2"));
        assertFails(revert, 1, "short enough");
        assertThat(node.run("history", prefix).err()).contains("shorter prefix");
    }

    @Test
    void revertsLongKeysWhoseCopiesHaveAHashInTheirNames() throws InterruptedException {
        String name = "n".repeat(490);
        List.of("1", "2").forEach(end -> node.put("kept/long/" + name + end, "old"));
        Instant before = moment();
        node.put("kept/long/" + name + "1", "new");
        node.delete("kept/long/" + name + "2");

        revert("kept/long/", before).succeeded();
        assertThat(node.values("kept/long/")).isEqualTo(Map.of(name + "1", "old", name + "2", "old"));
    }

    @Test
    void keepsATransactionWholeAtEachTimeThatTheHistoryPrints() {
        List<String> keys = IntStream.range(0, 120).mapToObj(i -> "kept/whole/" + i).toList();
        transact(keys.stream().map(key -> new Json().put("put", key).put("text", "1")).toList());
        transact(keys.stream().map(key -> new Json().put("delete", key)).toList());
        List<String> times = node.run("history", "kept/whole/", "--json").succeeded().lines()
                .map(line -> Json.parse(line).orElseThrow().text("replacedAt")).sorted().toList();

        revert("kept/whole/", times.getLast()).succeeded();

        assertThat(node.values("kept/whole/")).hasSize(120);
        assertThat(times).hasSize(120).containsOnly(times.getLast());
    }

    private static void transact(List<Json> operations) {
        assertThat(node.send("POST", "/txn", new Json().put("then", operations).toString())).isEqualTo(200);
    }

    @Test
    void showsTheChangesOfAPrefixAsALogWhoseTimesUndoThem() {
        List.of("a", "b").forEach(name -> node.put("kept/log/" + name, "1"));
        transact(List.of(new Json().put("put", "kept/log/c").put("text", "2"), new Json().put("delete", "kept/log/b"),
                new Json().put("put", "kept/log/a").put("text", "2")));

        List<String[]> rows = node.run("history", "kept/log/").succeeded().lines().skip(1)
                .map(row -> row.split(" +", -1))
                .toList();

        assertThat(rows).map(row -> row[1] + " " + row[2]).containsExactly("changed kept/log/a", "removed kept/log/b",
                "added kept/log/c", "added kept/log/b", "added kept/log/a");
        assertThat(rows.subList(0, 3)).map(row -> row[0]).containsOnly(rows.getFirst()[0]);
        revert("kept/log/", rows.getFirst()[0]).succeeded();
        assertThat(node.values("kept/log/")).isEqualTo(Map.of("a", "1", "b", "1"));
        revert("kept/log/", rows.get(3)[0]).succeeded();
        assertThat(node.values("kept/log/")).isEqualTo(Map.of("a", "1"));
        node.run("revert", "kept/log/b", rows.get(1)[3]).succeeded();
    }

    @Test
    void undoesTheReturnOfALargeValue() throws InterruptedException {
        node.put("kept/large/a", "x".repeat(1_200_000));
        Instant before = moment();
        node.delete("kept/large/a");
        String report = revert("kept/large/", before).err().strip();

        revert("kept/large/", report.substring(report.lastIndexOf(' ') + 1)).succeeded();

        assertThat(node.list("kept/large/")).isEmpty();
    }

    @Test
    void leavesOutTheKeyThatIsNamedLikeThePrefix() throws InterruptedException {
        List.of("app", "app/port").forEach(name -> node.put("kept/" + name, "1"));
        Instant before = moment();
        List.of("app", "app/port").forEach(name -> node.put("kept/" + name, "2"));

        assertThat(node.run("history", "kept/app/", "--json").succeeded()).hasLineCount(1);
        revert("kept/app/", before).succeeded();

        assertThat(node.values("kept/app")).isEqualTo(Map.of("", "2", "/port", "1"));
    }

    @Test
    void showsProgramsOnlyCopiesWithTheirOwnContentType() {
        node.put("kept/plain/a", "1", "Content-Type: a/b");
        node.delete("kept/plain/a");

        Json copy = node.list("archive/plain/").getFirst();
        assertThat(node.list("archive/plain/")).hasSize(1);
        List.of("", "&consistency=snapshot").forEach(kind -> assertThat(
                node.get("/kv/?prefix=archive/plain/" + kind).body()).doesNotContain("deleted", "kadmos-"));
        assertThat(node.get("/kv/" + copy.text("key")).headers().firstValue("Content-Type")).hasValue("a/b");
        assertThat(node.get("/kv/?history=archive/plain/").body()).contains("/deleted-", "\"previous\":\"none\"");
        assertThat(node.get("/kv/?writes=kept/plain/a").body()).contains("\"deleted\":true");
        node.run("revert", "kept/plain/a", copy.text("key").replaceFirst(".*-", "")).succeeded();
        assertThat(node.get("/cluster/export?prefix=kept/plain/").body()).contains("\"a/b\"");
    }

    @Test
    void revertsNoKeyThatIsALockNow() {
        node.put("kept/locked", "1");
        node.delete("kept/locked");
        node.send("LOCK", "/kv/kept/locked?ttl=1h", "holder");
        String version = node.run("history", "kept/locked", "--json").json().text("version");

        assertFails(node.run("revert", "kept/locked", version), 4, "is a lock");
    }

    /** The model is a map for each moment. Names are files and folders in turn, and values often have equal sizes. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void randomSyncsAndRevertsAgreeWithAModel(long seed) throws IOException, InterruptedException {
        Random random = new Random(seed);
        String prefix = "kept/model" + seed + "/";
        Map<String, String> model = new TreeMap<>();
        List<Map.Entry<Instant, Map<String, String>>> moments = new ArrayList<>();
        for (int step = 0; step < 20; step++) {
            boolean reverts = !moments.isEmpty() && random.nextInt(3) == 0;
            Map<String, String> wanted = new TreeMap<>();
            List<Object> arguments = new ArrayList<>();
            if (reverts) {
                var chosen = moments.get(random.nextInt(moments.size()));
                wanted.putAll(chosen.getValue());
                arguments.addAll(List.of("revert", "--prefix", prefix, "--to", chosen.getKey(), "--yes"));
            } else {
                for (int i = random.nextInt(5); i >= 0; i--) {
                    wanted.put("f" + i + (random.nextBoolean() ? "" : "/g"), "x".repeat(random.nextInt(2)) + step % 2);
                }
                for (var file : wanted.entrySet()) {
                    write(directory.resolve("source" + step), file.getKey(), file.getValue());
                }
                arguments.addAll(List.of("sync", directory.resolve("source" + step), "kv:" + prefix));
            }
            Map<String, String> previous = Map.copyOf(model);
            if (random.nextInt(3) > 0) {
                arguments.add("--delete");
                model.clear();
            }
            if (random.nextBoolean()) {
                arguments.add("--no-atomic");
            }
            model.putAll(wanted);
            assertThat(node.run(arguments.toArray()).succeeded().lines()).as("%s", arguments)
                    .containsExactlyInAnyOrderElementsOf(changes(previous, model));
            assertThat(node.values(prefix)).as("%s", arguments).isEqualTo(model);
            assertCopiedOrRefused(prefix, model);
            moments.add(Map.entry(moment(), Map.copyOf(model)));
        }
    }

    private static List<String> changes(Map<String, String> from, Map<String, String> to) {
        List<String> lines = new ArrayList<>();
        from.keySet().stream().filter(name -> !to.containsKey(name)).forEach(name -> lines.add("removed " + name));
        to.keySet().stream().filter(name -> !Objects.equals(to.get(name), from.get(name)))
                .forEach(name -> lines.add((from.containsKey(name) ? "changed " : "added ") + name));
        return lines;
    }

    private void assertCopiedOrRefused(String prefix, Map<String, String> model) throws IOException {
        Path copy = Files.createDirectories(directory.resolve("copy"));
        Map<String, String> before = files(copy);
        boolean fits = model.keySet().stream().noneMatch(name -> model.containsKey(name + "/g"));
        assertThat(node.run("sync", "kv:" + prefix, copy, "--delete").exitCode()).isEqualTo(fits ? 0 : 1);
        assertThat(files(copy)).isEqualTo(fits ? model : before);
    }
}
