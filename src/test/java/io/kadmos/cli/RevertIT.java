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
        assertThat(node.run("history", "kept/").succeeded()).contains("REPLACED", "kept/listed/a/b");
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
    void namesAndKeepsAKeyWhoseOlderCopiesMayBeTrimmed() throws InterruptedException {
        List.of("busy", "quiet").forEach(name -> node.put("trimmed/" + name, "1"));
        Instant before = moment();
        List.of("busy", "busy", "quiet").forEach(name -> node.put("trimmed/" + name, "2"));
        node.delete(node.list("trimmed-archive/busy/").getFirst().text("key"));

        Invocation revert = revert("trimmed/", before);

        assertFails(revert, 4, "trimmed/busy", "max-size");
        assertThat(revert.out()).isEqualTo("unknown busy\nchanged quiet\n");
        assertThat(node.values("trimmed/")).isEqualTo(Map.of("busy", "2", "quiet", "1"));
    }

    @Test
    void removesNoKeyOfAPrefixThatIsYoungerThanTheTime() {
        node.put("kept/young/a", "1");
        assertFails(revert("kept/young/", "1h"), 4, "kept/young/a");
        assertThat(node.values("kept/young/")).containsKey("a");
    }

    @Test
    void removesNoKeyAfterARestoreAndStillUsesTheRestoredCopies() throws InterruptedException {
        List.of("same", "changed").forEach(name -> node.put("kept/restored/" + name, "1"));
        Instant first = moment();
        node.put("kept/restored/changed", "2");
        Instant second = moment();
        node.run("backup", directory.resolve("backup.gz")).succeeded();
        node.put("kept/restored/witness", "1");
        Instant third = moment();
        Thread.sleep(1_500); // a copy that is restored within a second counts as an original
        node.run("restore", directory.resolve("backup.gz"), "--yes").succeeded();

        node.put("kept/restored/later", "1");

        for (Instant time : List.of(third, second)) {
            assertFails(node.run("revert", "--prefix=kept/restored/", "--to", time, "--yes", "--delete"), 4, "later");
            assertThat(node.values("kept/restored/")).containsEntry("later", "1").containsEntry("changed", "2");
        }
        assertFails(revert("kept/restored/", first), 4, "later");
        assertThat(node.values("kept/restored/")).containsEntry("same", "1").containsEntry("changed", "1");
    }

    @Test
    void keepsAKeyThatARestoreHasFoundUnchanged() throws InterruptedException {
        node.put("kept/equal/same", "1");
        node.run("backup", directory.resolve("equal.gz"), "--prefix=kept/equal/").succeeded();
        node.put("kept/equal/witness", "1");
        Instant before = moment();
        node.run("restore", directory.resolve("equal.gz"), "--yes").succeeded();

        node.run("revert", "--prefix=kept/equal/", "--to", before, "--yes", "--delete").succeeded();

        assertThat(node.values("kept/equal/")).containsOnlyKeys("same", "witness");
    }

    /** Such a copy looks like a restored one, whose value may have been deleted much earlier. */
    @Test
    void namesADeletedKeyWhoseCopyStemsFromAShorterKeep() throws InterruptedException {
        String policy = "policies: [{prefix: raised/, history: {prefix: raised-archive/, keep: %s}}]";
        try (SyncFixture own = new SyncFixture()) {
            assertThat(own.send("PUT", "/cluster/policies?prune", policy.formatted("30m"))).isEqualTo(200);
            List.of("deleted", "stays").forEach(name -> own.put("raised/" + name, "1"));
            Instant before = moment();
            own.delete("raised/deleted");
            assertThat(own.send("PUT", "/cluster/policies?prune", policy.formatted("1d"))).isEqualTo(200);

            Invocation revert = own.run("revert", "--prefix=raised/", "--to", before, "--yes");

            assertFails(revert, 4, "raised/deleted", "keep");
            assertThat(revert.out()).isEqualTo("unknown deleted\n");
        }
    }

    /** The copy of the deleted key looks as if its value had been current until the restore. */
    @Test
    void putsNoDeletedKeyBackWhoseRestoredCopyLooksLikeAnOriginal() throws InterruptedException {
        String policy = "policies: [{prefix: app/, history: {prefix: app-archive/, keep: %s}}]";
        try (SyncFixture own = new SyncFixture()) {
            assertThat(own.send("PUT", "/cluster/policies?prune", policy.formatted("2d"))).isEqualTo(200);
            List.of("deleted", "changed").forEach(name -> own.put("app/" + name, "1"));
            own.delete("app/deleted");
            Instant before = moment();
            assertThat(own.send("PUT", "/cluster/policies?prune", policy.formatted("1d"))).isEqualTo(200);
            own.put("app/changed", "2");
            own.run("backup", directory.resolve("backup.gz")).succeeded();
            own.list("app-archive/").forEach(copy -> own.delete(copy.text("key")));
            Thread.sleep(1_500); // a copy that is restored within a second counts as an original
            own.run("restore", directory.resolve("backup.gz"), "--yes").succeeded();

            Invocation revert = own.run("revert", "--prefix=app/", "--to", before, "--yes");

            assertThat(own.values("app/")).isEqualTo(Map.of("changed", "1"));
            assertFails(revert, 4, "app/deleted", "restored");
        }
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
    void revertsALongKeyAndNamesADeletedOne() throws InterruptedException {
        String name = "n".repeat(490);
        List.of("1", "2").forEach(end -> node.put("kept/long/" + name + end, "old"));
        Instant before = moment();
        node.put("kept/long/" + name + "1", "new");
        node.delete("kept/long/" + name + "2");

        assertFails(revert("kept/long/", before), 4, "only the start");
        assertThat(node.values("kept/long/")).isEqualTo(Map.of(name + "1", "old"));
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
