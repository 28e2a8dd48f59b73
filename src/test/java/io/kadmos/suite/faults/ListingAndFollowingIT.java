package io.kadmos.suite.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.testing.ProcessCluster;
import io.kadmos.testing.ProcessNode;

/**
 * Clients list all keys repeatedly and others watch some keys, while nodes, including their own gateways, are killed,
 * join and drain. Every listing must contain the keys that exist throughout, and no key that was deleted before it
 * began. Every subscriber must receive the final state of every key.
 */
@Order(2)
@Tag("long")
final class ListingAndFollowingIT {

    private static final int KEYS = 300;
    /** The minimum numbers of listings and writes in each state of the cluster. */
    private static final int LISTS = 5;
    private static final int WRITES = 300;

    @TempDir
    private Path directory;

    @Test
    void nothingIsMissedWhileNodesComeAndGo() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(directory, List.of("alice", "bob", "carol"),
                ProcessCluster.LONG_DEADLINE).withFewSlots()) {
            cluster.form();
            List<String> keys = IntStream.range(100, 100 + KEYS).mapToObj(i -> "there/" + i).toList();
            write(cluster.node("alice"), keys);
            try (Listers listers = new Listers(cluster, keys); KeyFollowers followers = new KeyFollowers(cluster)) {
                work(listers, followers);
                ProcessNode victim = cluster.node("bob");
                victim.kill();
                work(listers, followers);
                victim.start();
                victim.awaitReady();
                work(listers, followers);

                ProcessNode joiner = cluster.addJoiner("dave");
                joiner.start();
                joiner.awaitReady();
                cluster.awaitWhole();
                work(listers, followers);
                ProcessNode leaver = cluster.node("alice");
                leaver.drain();
                leaver.awaitDrained();
                leaver.terminate();
                work(listers, followers);
                assertThat(listers.mistakes()).isEmpty();
                assertThat(followers.mistakes()).isEmpty();
            } catch (Exception | AssertionError e) {
                System.out.println(cluster.tails());
                throw e;
            }
        }
    }

    private static void write(ProcessNode node, List<String> keys) throws IOException, InterruptedException {
        for (String key : keys) {
            assertThat(node.put(key, "x")).isEqualTo(201);
            String gone = key.replace("there/", "gone/");
            assertThat(node.put(gone, "x")).isEqualTo(201);
            HttpResponse<String> deletion = node.send(node.request("/kv/" + gone).DELETE(), BodyHandlers.ofString());
            assertThat(deletion.statusCode()).as("%s", deletion.body()).isEqualTo(204);
        }
    }

    private static void work(Listers listers, KeyFollowers followers) throws Exception {
        int enough = followers.writes() + WRITES;
        listers.awaitLists(LISTS);
        await().atMost(Duration.ofMinutes(5)).until(followers::writes, writes -> writes >= enough);
        followers.compare();
        System.out.println(listers + " " + followers);
    }
}
