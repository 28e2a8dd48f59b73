package io.kadmos.suite.installation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.testing.Command;
import io.kadmos.testing.ProcessCluster;
import io.kadmos.testing.ProcessNode;

/** Runs the client commands of the packaged jar against node processes that are killed meanwhile. */
@Tag("long")
final class CommandLineIT {

    private static final int KEYS = 10_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    @TempDir
    private Path directory;
    private ProcessCluster cluster;
    private final List<Process> commands = new ArrayList<>();

    @BeforeEach
    void define() {
        cluster = new ProcessCluster(directory, List.of("a", "b", "c"), ProcessCluster.LONG_DEADLINE).withFewSlots();
    }

    @AfterEach
    void stop() {
        commands.forEach(Process::destroyForcibly);
        cluster.close();
    }

    @Test
    void anOperatorRunsEveryProcedure() throws Exception {
        cluster.form();
        assertThat(start("a", "status").succeeded()).contains("is healthy");
        assertThat(start("a", "can-stop", "b", "--wait=200").succeeded()).startsWith("b can stop");
        Command watch = start("a,b,c", "watch", "watched/");
        await().atMost(TIMEOUT).until(() -> watch.err().contains("Watching"));
        restoreWhileANodeIsKilled();
        start("a,b", "put", "watched/key", "value").succeeded();
        await().atMost(TIMEOUT).until(() -> watch.out().contains("put watched/key"));
        watch.process().destroy();
        deleteWhileANodeIsDown();
        cluster.node("a").start();
        cluster.node("a").awaitReady();
        backUpWhileANodeIsKilled();
        removeTheDeadNode();
        assertThat(start("b,c,d", "drain", "d", "--yes").succeeded()).contains("d is drained");
        cluster.node("d").terminate();
        assertThat(start("b", "can-stop", "--wait=200").exitCode()).as("two replicas remain").isEqualTo(4);
        cluster.node("c").kill();
        cluster.awaitState("c", "suspect");
        Command outage = start("b", "status");
        assertThat(outage.exitCode()).isEqualTo(1);
        assertThat(outage.out()).contains("all keys are unavailable", "run: kadmos recover");
        assertThat(start("b", "recover", "--yes").succeeded()).startsWith("Recovered");
        assertThat(start("b", "status").succeeded()).contains("each key has 1 of 3 copies");
        assertThat(start("b", "list", "key/").succeeded().lines()).hasSize(KEYS);
        assertThat(start("b", "get", "key/7").succeeded()).isEqualTo("7");
    }

    private void restoreWhileANodeIsKilled() throws Exception {
        Path file = Files.writeString(directory.resolve("input.ndjson"), IntStream.range(0, KEYS)
                .mapToObj(i -> "{\"key\":\"key/" + i + "\",\"contentType\":\"text/plain\",\"value\":\""
                        + Base64.getEncoder().encodeToString(("" + i).getBytes(StandardCharsets.UTF_8)) + "\"}\n")
                .collect(Collectors.joining("", "{\"kadmos\":1,\"cluster\":\"c\",\"clusterId\":\"\","
                        + "\"startedAt\":\"2026-01-01T00:00:00Z\"}\n", "{\"keys\":" + KEYS + "}\n")));
        Command interrupted = start("a", "restore", file.toString());
        awaitKey("key/0");
        interrupted.process().destroy();
        assertThat(interrupted.exitCode()).isNotZero();
        assertThat(interrupted.err()).contains("Interrupted", " of " + KEYS + " keys", "--keep-existing");

        start("b", "delete", "key/0").succeeded();
        Command restore = start("a,b", "restore", file.toString(), "--retry-for=300", "--yes");
        awaitKey("key/0");
        cluster.node("a").kill();
        assertThat(restore.succeeded()).startsWith("Restored " + KEYS + " keys");
        assertThat(restore.err()).contains("retrying");
    }

    private void awaitKey(String key) {
        await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(20))
                .until(() -> cluster.node("b").get(key).statusCode() == 200);
    }

    private void deleteWhileANodeIsDown() throws Exception {
        start("a,b", "put", "temporary", "value").succeeded();
        start("a,c", "delete", "temporary").succeeded();
        assertThat(start("a,b", "get", "temporary").exitCode()).isEqualTo(3);
        Command check = start("a,b", "can-stop", "c", "--wait=1", "--json");
        assertThat(check.exitCode()).isEqualTo(4);
        assertThat(check.out()).contains("\"waitingFor\":[\"a\"]");
    }

    private void backUpWhileANodeIsKilled() throws Exception {
        Path backups = Files.createDirectory(directory.resolve("backups"));
        Command backup = start("a,c", "backup", backups.resolve("all.ndjson").toString(), "--retry-for=300");
        await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(20))
                .until(() -> files(backups).stream().anyMatch(file -> file.toFile().length() > 0));
        cluster.node("a").kill();
        assertThat(backup.succeeded()).startsWith("Wrote " + (KEYS + 1) + " keys");
        assertThat(backup.err()).contains("retrying");
        assertThat(start("a", "backup", backups.resolve("failed.gz").toString()).exitCode()).isEqualTo(1);
        assertThat(files(backups)).containsExactly(backups.resolve("all.ndjson"));
    }

    private void removeTheDeadNode() throws Exception {
        ProcessNode spare = cluster.addJoiner("d");
        spare.start();
        spare.awaitReady();
        cluster.awaitState("a", "suspect");
        Command status = start("a,b", "status");
        assertThat(status.exitCode()).isEqualTo(1);
        assertThat(status.out()).contains("kadmos remove-node a");
        assertThat(start("b", "remove-node", "c", "--yes").exitCode()).isEqualTo(1);
        assertThat(start("b", "remove-node", "a", "--yes").succeeded()).contains("Other nodes hold its slots");
        cluster.awaitWhole();
        start("b", "status").succeeded();
    }

    private static List<Path> files(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.toList();
        }
    }

    private Command start(String nodes, String... arguments) throws IOException {
        Command command = Command.start(directory, Stream.of(nodes.split(",")).map(cluster::node).toList(), arguments);
        commands.add(command.process());
        return command;
    }
}
