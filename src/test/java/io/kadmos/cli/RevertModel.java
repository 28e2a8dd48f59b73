package io.kadmos.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullUnmarked;

import io.kadmos.format.Json;

/**
 * One random history of a prefix, with reverts to random times. The model is the state after each step, and the
 * interval in which the step ran. Every third seed has no gaps and no crashes, so no key may be unknown there.
 */
@NullUnmarked
final class RevertModel {

    private static final int STEPS = 70;
    private static final List<String> NAMES = List.of("a", "a/b", "c", "d");
    /** Versions have whole milliseconds. */
    private static final Duration RESOLUTION = Duration.ofMillis(1);

    private final HistoryCluster cluster;
    private final Duration offset;
    private final Random random;
    private final String prefix;
    private final Path backup;
    private final Map<String, Integer> seen;
    private final boolean isCalm;
    private final boolean isTrimmed;
    private final List<Step> steps = new ArrayList<>();
    /** The keys whose history may lack a write. */
    private final Set<String> doubtful = new HashSet<>();
    private Step lastGap;
    /** A restore that has changed no value may have written nothing. */
    private Step lastCertainGap;

    /** What has happened, and the state after it. Values are shortened to their starts, which are unique. */
    private record Step(String what, Instant began, Instant ended, Map<String, String> state, boolean isAtomic) {}

    RevertModel(HistoryCluster cluster, Duration offset, long seed, Path directory, Map<String, Integer> seen) {
        this.cluster = cluster;
        this.offset = offset;
        this.random = new Random(seed);
        this.prefix = "seed" + seed + "/";
        this.backup = directory.resolve("backup" + seed);
        this.seen = seen;
        this.isCalm = seed % 3 == 0;
        this.isTrimmed = seed % 3 == 2;
    }

    void run() {
        cluster.keepHistory(prefix, limits());
        lastGap = step("start", false, () -> "");
        lastCertainGap = lastGap;
        while (steps.size() < STEPS) {
            int choice = random.nextInt(100);
            if (choice < 22 && steps.size() > 5) {
                revert();
            } else if (choice < 28 && !isCalm) {
                makeGap();
            } else {
                write(!isCalm && choice > 88);
            }
        }
    }

    private String limits() {
        return "keep: " + (1 + random.nextInt(3)) + "d" + (isTrimmed ? ", max-size: 20kB" : "");
    }

    private Step step(String what, boolean isAtomic, Supplier<?> action) {
        Instant began = Instant.now();
        Object outcome = action.get();
        Instant ended = Instant.now();
        Map<String, String> state = new TreeMap<>();
        for (String name : NAMES) {
            HttpResponse<String> read = cluster.node(0).get("/kv/" + prefix + name, "Range: bytes=0-7");
            assertThat(read.statusCode()).isIn(200, 206, 404);
            if (read.statusCode() != 404) {
                state.put(name, read.body().strip());
            }
        }
        steps.add(new Step(what + " " + outcome, began, ended, state, isAtomic));
        return steps.getLast();
    }

    private String value(int bytes) {
        return (steps.size() + "." + random.nextInt(1_000)).concat(" ".repeat(8 + bytes));
    }

    private void write(boolean crashes) {
        int choice = random.nextInt(10);
        List<String> names = choice < 3
                ? NAMES.stream().filter(_ -> random.nextInt(4) > 0).toList()
                : List.of(NAMES.get(random.nextInt(NAMES.size())));
        var node = cluster.node(random.nextInt(HistoryCluster.NODES));
        Supplier<HttpResponse<String>> request;
        if (choice < 3) {
            String body = new Json().put("then", names.stream().map(name -> random.nextInt(3) == 0
                    ? new Json().put("delete", prefix + name)
                    : new Json().put("put", prefix + name).put("text", value(3_000))).toList()).toString();
            request = () -> node.send("POST", "/txn", body);
        } else if (choice < 6) {
            request = () -> node.send("DELETE", "/kv/" + prefix + names.getFirst(), "");
        } else {
            String body = value(random.nextInt(8) == 0 ? 1_100_000 : 3_000);
            request = () -> node.put("/kv/" + prefix + names.getFirst(), body);
        }
        Duration delay = Duration.ofMillis(random.nextInt(4) == 0 ? 40 : 0);
        int writes = crashes ? 1 + random.nextInt(names.size() + 1) : Integer.MAX_VALUE;
        step((crashes ? "crashing write " : "write ") + names, true,
                () -> cluster.disturbed(delay, writes, request).statusCode());
        if (crashes) {
            doubtful.addAll(names);
        }
    }

    private void makeGap() {
        int choice = random.nextInt(4);
        if (choice == 0) {
            cluster.keepHistory(prefix, limits());
        } else if (choice == 1) {
            cluster.keepHistory(prefix, "");
            IntStream.range(0, 3).forEach(_ -> write(false));
            String limits = limits();
            lastGap = step("history on", false, () -> {
                cluster.keepHistory(prefix, limits);
                return "";
            });
            lastCertainGap = lastGap;
            doubtful.addAll(NAMES);
        } else if (Files.exists(backup)) {
            lastGap = step("restore", false, () -> cluster.run(1, "restore", backup, "--yes").succeeded());
            lastCertainGap = lastGap.state.equals(steps.get(steps.size() - 2).state) ? lastCertainGap : lastGap;
        } else if (!steps.getLast().state.isEmpty()) {
            cluster.run(1, "backup", backup, "--prefix", prefix).succeeded();
        }
    }

    private void revert() {
        Step chosen = steps
                .get(Math.max(1, steps.size() - 1 - random.nextInt(random.nextBoolean() ? 6 : steps.size())));
        boolean isInside = random.nextBoolean();
        Instant time = isInside
                ? chosen.began.plusNanos(random.nextLong(1 + Duration.between(chosen.began, chosen.ended).toNanos()))
                : chosen.ended;
        Map<String, String> before = steps.getLast().state;
        int node = random.nextInt(HistoryCluster.NODES);
        List<Invocation> result = new ArrayList<>();
        Step reverted = step("revert to " + time, false, () -> {
            result.add(
                    cluster.run(node, "revert", "--prefix", prefix, "--to", time, "--yes", "--delete", "--no-atomic"));
            return result.getFirst().out() + result.getFirst().err();
        });
        check(time, before, reverted.state, result.getFirst());
        seen.merge(isInside ? "inside a write" : "between writes", 1, Integer::sum);
    }

    private void check(Instant time, Map<String, String> before, Map<String, String> after, Invocation revert) {
        String story = prefix + ", newest first: "
                + String.join("\n", steps.reversed().stream().map(Step::toString).toList());
        Instant earliest = time.minus(offset).minus(RESOLUTION);
        int first = (int) Math.max(0, steps.stream().filter(step -> step.ended.isBefore(earliest)).count() - 1);
        int last = (int) steps.stream().filter(step -> !step.began.isAfter(time.plus(RESOLUTION))).count() - 1;
        if (isTrimmed && (revert.err().contains("max-size must") || revert.err().contains("has left its history"))) {
            assertThat(revert.exitCode()).as(story).isNotZero();
            assertThat(after.equals(before) || revert.err().contains("has left")).as(story).isTrue();
            return;
        }
        boolean mayHaveGap = earliest.isBefore(lastGap.ended);
        if (time.plus(RESOLUTION).isBefore(lastCertainGap.began)) {
            assertThat(revert.exitCode()).as("a gap is reported in " + story).isNotZero();
            seen.merge("gap", 1, Integer::sum);
        }
        Map<String, List<Integer>> fitting = new TreeMap<>();
        for (String name : NAMES) {
            if (revert.out().lines().anyMatch(("unknown " + name)::equals)) {
                assertThat(mayHaveGap || isTrimmed || doubtful.contains(name)).as(name + " is known in " + story)
                        .isTrue();
                assertThat(after.get(name)).as(name + " stays in " + story).isEqualTo(before.get(name));
                assertThat(revert.exitCode()).as(story).isEqualTo(4);
                seen.merge("unknown", 1, Integer::sum);
            } else if (!(mayHaveGap && revert.exitCode() != 0 && !before.containsKey(name)
                    && !after.containsKey(name))) {
                fitting.put(name, IntStream.rangeClosed(first, last).boxed()
                        .filter(i -> Objects.equals(steps.get(i).state.get(name), after.get(name))).toList());
                assertThat(fitting.get(name)).as(name + " has its value of that time in " + story).isNotEmpty();
            }
        }
        if (!mayHaveGap && fitting.size() == NAMES.size()) {
            assertThat(revert.exitCode()).as(story).isEqualTo(before.isEmpty() && after.isEmpty() ? 3 : 0);
            seen.merge("exact", 1, Integer::sum);
        }
        IntStream.rangeClosed(first + 1, last).filter(i -> steps.get(i).isAtomic).forEach(i -> {
            List<List<Integer>> ofStep = fitting.entrySet().stream().filter(each -> !Objects
                    .equals(steps.get(i).state.get(each.getKey()), steps.get(i - 1).state.get(each.getKey())))
                    .map(Map.Entry::getValue).toList();
            assertThat(ofStep.stream().anyMatch(fits -> fits.getLast() < i)
                    && ofStep.stream().anyMatch(fits -> fits.getFirst() >= i)).as(i + " is split in " + story)
                    .isFalse();
        });
    }
}
