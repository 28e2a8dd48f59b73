package io.kadmos.benchmark;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;

import io.kadmos.benchmark.StallRound.Stall;

/** Measures how long each client, and etcdctl, stalls when the first of its three nodes freezes. */
public final class StallBenchmark {

    /** The time for the other nodes to notice that the frozen node is back. */
    private static final Duration RECOVERY = Duration.ofSeconds(2);

    private StallBenchmark() {}

    /** Takes the stores and the rounds of {@link LoadOptions}, and the keys that are written first as a warm-up. */
    public static void main(String[] arguments) throws Exception {
        StallClient.installDrivers();
        for (LoadOptions options : LoadOptions.parse(arguments)) {
            try (Nodes nodes = Setup.start(options)) {
                if (options.store().isKadmos()) {
                    measure("Kadmos, a frozen node", options.rounds(), () -> freezeKadmos(nodes));
                } else {
                    measure("etcd, a frozen follower", options.rounds(), () -> freezeEtcd(nodes, false));
                    measure("etcd, a frozen leader", options.rounds(), () -> freezeEtcd(nodes, true));
                }
            }
        }
    }

    private static void measure(String title, int rounds, Callable<List<Stall>> round) throws Exception {
        Map<String, String> rows = new TreeMap<>();
        for (int i = 0; i < rounds; i++) {
            Thread.sleep(RECOVERY);
            for (Stall stall : round.call()) {
                String cell = String.format(Locale.ROOT, "%7.2f%s", stall.seconds(),
                        stall.hasSucceeded() ? "" : " (failed)");
                rows.merge(stall.name(), cell, String::concat);
            }
        }
        System.out.println(title + ", seconds in each round:");
        rows.forEach((name, cells) -> System.out.printf("  %-32s%s%n", name, cells));
    }

    private static List<Stall> freezeKadmos(Nodes nodes) throws Exception {
        nodes.awaitReady();
        try (StallRound round = new StallRound(nodes, 0, StallClient.KADMOS)) {
            for (StallClient library : StallClient.LIBRARIES) {
                round.addLibrary(library);
            }
            round.addWatches();
            return round.run();
        }
    }

    /** A watch depends only on its connection, so one role is enough to measure it. */
    private static List<Stall> freezeEtcd(Nodes nodes, boolean isLeader) throws Exception {
        nodes.awaitReady();
        try (StallRound round = new StallRound(nodes, findEtcdNode(nodes, isLeader), StallClient.ETCDCTL)) {
            if (!isLeader) {
                round.addWatches();
            }
            return round.run();
        }
    }

    private static int findEtcdNode(Nodes nodes, boolean isLeader) throws IOException {
        for (int node = 0; node < nodes.ports().size(); node++) {
            if (JoinBenchmark.get(nodes.managementPorts().get(node), "/metrics")
                    .contains("\netcd_server_is_leader " + (isLeader ? 1 : 0))) {
                return node;
            }
        }
        throw new IOException("etcd has no " + (isLeader ? "leader" : "follower"));
    }
}
