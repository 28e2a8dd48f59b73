package io.kadmos.suite.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.testing.Command;
import io.kadmos.testing.ProcessCluster;
import io.kadmos.testing.ProcessNode;

/**
 * Takes a cluster through its outages, reads what it reports, and follows the advice of {@code kadmos status}.
 * {@code CommandLineIT} follows the advice that moves data.
 */
@Tag("long")
final class OutageIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    private Path directory;
    private ProcessCluster cluster;
    private final HttpClient client = HttpClient.newHttpClient();
    private final List<Process> commands = new ArrayList<>();

    @BeforeEach
    void define() {
        cluster = new ProcessCluster(directory, List.of("a", "b", "c"), ProcessCluster.LONG_DEADLINE);
    }

    @AfterEach
    void stop() {
        commands.forEach(Process::destroyForcibly);
        cluster.close();
        client.shutdownNow();
    }

    @Test
    void endsWatchesOnlyOnANodeWithoutAQuorum() throws Exception {
        cluster.form();
        ProcessNode a = cluster.node("a");
        Command watch = start(List.of(a, cluster.node("b")), "watch", "--retry-for=300");
        await().atMost(TIMEOUT).until(() -> watch.err().contains("Watching"));
        var prefix = get(a, "/kv/?follow");
        var key = get(a, "/kv/color?follow");
        var poll = get(a, "/kv/color?wait=5m");
        a.awaitMetric("kadmos_followers\\{kind=\"stream\"} 3");
        a.awaitMetric("kadmos_followers\\{kind=\"wait\"} 1");

        cluster.node("c").kill();
        cluster.awaitState("c", "suspect");
        await().during(Duration.ofSeconds(12)).atMost(TIMEOUT)
                .until(() -> !prefix.isDone() && !key.isDone() && !poll.isDone());

        cluster.node("b").kill();
        assertThat(response(prefix).body()).contains("\n: the stream cannot advance: ", "quorum for 4096 of 4096");
        assertThat(response(key).body()).contains("\n: the stream cannot advance: ");
        assertThat(response(poll).statusCode()).isEqualTo(503);
        await().atMost(TIMEOUT).until(() -> watch.err().contains("the stream cannot advance"));

        a.kill();
        restart("b", "c");
        await().atMost(TIMEOUT).until(() -> cluster.node("c").put("color", "red") / 100 == 2);
        await().atMost(TIMEOUT).until(() -> watch.out().contains("put color"));
        assertThat(watch.out().lines()).containsOnly("put color");
    }

    @Test
    void theAdviceOfStatusEndsEachOutage() throws Exception {
        List.of("a", "b", "c").forEach(name -> cluster.addInitialMember(name, ProcessCluster.SECRET));
        completesTheBootstrap();
        startsTheNodesThatAreDown();
        restoresTheOriginalDisks();
    }

    private void completesTheBootstrap() throws Exception {
        cluster.node("a").start();
        cluster.node("a").await("waiting for the initial members b, c");
        assertThat(unhealthy())
                .contains("all keys are unavailable", "Start every node of kadmos.cluster.initial-members")
                .doesNotContain("add a node", "recover", "Warning");
        restart("b", "c");
        awaitHealthy();
        assertThat(cluster.node("a").put("color", "red")).isEqualTo(201);
    }

    private void startsTheNodesThatAreDown() throws Exception {
        cluster.node("c").kill();
        cluster.awaitState("c", "suspect");
        assertThat(unhealthy()).contains("c does not respond", "add a node and run: kadmos remove-node c")
                .doesNotContain("unavailable", "recover");

        cluster.node("b").kill();
        cluster.awaitState("b", "suspect");
        assertThat(cluster.node("a").cluster("").at("/slots/withoutQuorum").asInt()).isEqualTo(4096);
        String status = unhealthy();
        assertThat(status.lines().findFirst().orElseThrow()).contains("all keys are unavailable");
        assertThat(status).contains("b does not respond. Start it with its data directory.")
                .doesNotContain("add a node", "remove-node", "empty data directory");

        cluster.node("a").kill(); // after a restart, it must remember the nodes that are down
        cluster.node("a").start();
        cluster.node("a").await("isolated");
        assertThat(unhealthy()).contains("all keys are unavailable", "Start it with its data directory.");

        restart("b");
        cluster.node("a").awaitReady();
        assertThat(cluster.node("a").get("color").body()).isEqualTo("red");
        assertThat(unhealthy()).contains("c does not respond", "with an empty data directory", "remove-node c")
                .doesNotContain("unavailable");
        restart("c");
        awaitHealthy();
    }

    private void restoresTheOriginalDisks() throws Exception {
        for (String name : List.of("b", "c")) {
            cluster.node(name).kill();
            Files.move(cluster.node(name).data(), directory.resolve("original-" + name));
        }
        cluster.node("b").start();
        cluster.node("c").start();
        cluster.node("b").await("isolated");
        cluster.node("c").await("isolated");
        cluster.awaitState("b", "active");
        cluster.awaitState("c", "active");
        assertThat(unhealthy()).contains("all keys are unavailable", "Restart them with their original ones")
                .doesNotContain("wait until");
        for (String name : List.of("b", "c")) {
            cluster.node(name).kill();
            cluster.node(name).wipe();
            Files.move(directory.resolve("original-" + name), cluster.node(name).data());
        }
        restart("b", "c");
        awaitHealthy();
        assertThat(cluster.node("b").get("color").body()).isEqualTo("red");
    }

    private void restart(String... names) throws IOException, InterruptedException {
        for (String name : names) {
            cluster.node(name).start();
        }
        for (String name : names) {
            cluster.node(name).awaitReady();
        }
    }

    private String unhealthy() throws IOException, InterruptedException {
        Command status = start(List.of(cluster.node("a")), "status");
        assertThat(status.exitCode()).as(status.out()).isEqualTo(1);
        return status.out();
    }

    private void awaitHealthy() throws IOException, InterruptedException {
        cluster.awaitWhole();
        await().atMost(TIMEOUT).until(() -> start(List.of(cluster.node("a")), "status").exitCode() == 0);
    }

    private Command start(List<ProcessNode> nodes, String... arguments) throws IOException {
        Command command = Command.start(directory, nodes, arguments);
        commands.add(command.process());
        return command;
    }

    private CompletableFuture<HttpResponse<String>> get(ProcessNode node, String path) {
        return client.sendAsync(node.request(path).timeout(Duration.ofMinutes(10)).build(), BodyHandlers.ofString());
    }

    private static HttpResponse<String> response(CompletableFuture<HttpResponse<String>> request) throws Exception {
        return request.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
}
