package io.kadmos.suite.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.cli.Follower;
import io.kadmos.cli.Invocation;
import io.kadmos.testing.ProcessCluster;

/**
 * Eight services of 25 files are released, deleted and reverted while the first node of all clients is killed and
 * returns. The command of a service's follower sees only whole releases.
 */
@Tag("long")
final class WholeReleasesIT {

    private static final int SERVICES = 8;
    private static final int FILES = 25;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final List<Follower> followers = new ArrayList<>();
    /** The releases whose deletion took so long that it may have paused for more than a second. */
    private final List<String> slowlyDeleted = new ArrayList<>();
    private Map<String, String> environment = Map.of();

    @TempDir
    private Path directory;

    @Test
    void aFollowerOfAFolderNeverRunsItsCommandOnAMixedState() throws Exception {
        Path policies = Files.writeString(directory.resolve("policies.yaml"),
                "policies: [{prefix: app/, history: {prefix: history/, keep: 1d}}]");
        try (ProcessCluster cluster = new ProcessCluster(directory, List.of("a", "b", "c"),
                ProcessCluster.LONG_DEADLINE).withFewSlots()) {
            cluster.form();
            environment = Map.of("KADMOS_URL",
                    cluster.nodes().stream().map(node -> "http://" + node.address()).collect(Collectors.joining(",")));
            run("policy", "apply", policies.toString());
            try {
                for (int service : List.of(0, 5, 7)) {
                    followers.add(new Follower(environment, "kv:app/service" + service + "/",
                            directory.resolve("service" + service), "echo $(cat * | sort | uniq -c)"));
                }
                cycle("1", () -> {});
                cycle("2", cluster.node("a")::kill);
                cluster.node("a").start();
                cycle("3", () -> {});
                cluster.node("a").awaitReady();
                cycle("4", () -> {});
            } finally {
                followers.forEach(Follower::close);
            }
        }
        for (Follower follower : followers) {
            assertThat(follower.lines()).allMatch(line -> line.matches(FILES + " \\w+")
                    || slowlyDeleted.stream().anyMatch(release -> line.matches("\\d+ " + release)));
        }
    }

    /** The fault happens during the second release. */
    private void cycle(String name, Runnable fault) throws Exception {
        release(name + "a", () -> {});
        Instant published = Instant.now();
        release(name + "b", fault);

        long began = System.nanoTime();
        run("delete", "--prefix", "app/", "--yes");
        if (System.nanoTime() - began > Duration.ofSeconds(1).toNanos()) {
            slowlyDeleted.add(name + "b");
        }
        run("revert", "--prefix", "app/", "--to", published.toString(), "--yes", "--no-atomic");
        awaitRelease(name + "a");
    }

    private void release(String name, Runnable fault) throws IOException, InterruptedException {
        for (int i = 0; i < SERVICES * FILES; i++) {
            Files.writeString(Files.createDirectories(directory.resolve("source/service" + i / FILES))
                    .resolve("file" + i), name + "\n");
        }
        Thread failing = Thread.ofPlatform().start(() -> {
            await().pollDelay(Duration.ofMillis(200)).until(() -> true);
            fault.run();
        });
        run("sync", directory.resolve("source").toString(), "kv:app/", "--delete", "--no-atomic");
        failing.join();
        awaitRelease(name);
    }

    private void awaitRelease(String name) {
        followers.forEach(follower -> await().atMost(TIMEOUT).untilAsserted(
                () -> assertThat(follower.lines()).as(follower.warnings()).endsWith(FILES + " " + name)));
    }

    private void run(String... arguments) {
        Invocation.of(environment,
                Stream.concat(Stream.of(arguments), Stream.of("--retry-for=120")).toArray(String[]::new)).succeeded();
    }
}
