package io.kadmos.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.context.support.GenericApplicationContext;

import io.kadmos.Kadmos;
import io.kadmos.config.node.NodeScale;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.platform.process.CompilerPriority;

/**
 * Measures how long large slots pause while one of three nodes is replaced, without clients and then under writes.
 * The cluster has only two slots, so that few keys make them large and no empty slot lowers the mean.
 */
public final class PauseBenchmark {

    private static final int NODES = 3;
    private static final int STAYING = 2;
    private static final SlotSpace SLOTS = new SlotSpace(1);
    private static final Duration REST = Duration.ofSeconds(5);
    private static final String PAUSE = "kadmos_slot_pause_seconds";
    private static final double MILLIS_PER_SECOND = 1e3;

    private PauseBenchmark() {}

    /** A node that bootstraps a cluster with few slots, for which there is no setting. */
    public static final class Node {

        private Node() {}

        /** Takes the arguments of an ordinary node. */
        public static void main(String[] arguments) {
            CompilerPriority.lower();
            SpringApplication application = new SpringApplication(Kadmos.class);
            application.addInitializers(context -> ((GenericApplicationContext) context).registerBean(NodeScale.class,
                    () -> new NodeScale(SLOTS, NodeScale.DEFAULT.tick(), NodeScale.DEFAULT.membership(),
                            NodeScale.DEFAULT.maxBallastBytes())));
            application.run(arguments);
        }
    }

    /** The number of pauses on the nodes that stay, and their total duration. */
    private record Pauses(double count, double seconds) {

        static Pauses of(Nodes nodes) throws IOException {
            Pauses all = new Pauses(0, 0);
            for (int port : nodes.managementPorts().subList(0, STAYING)) {
                Metrics node = Metrics.of(port);
                all = new Pauses(all.count + node.sum(PAUSE + "_count"), all.seconds + node.sum(PAUSE + "_sum"));
            }
            return all;
        }

        String since(Pauses earlier) {
            return "%.0f pauses, mean %.0f ms".formatted(count - earlier.count,
                    MILLIS_PER_SECOND * (seconds - earlier.seconds) / (count - earlier.count));
        }
    }

    /** Takes rising numbers of {@code keys} in all slots together, and the writers' {@code rate}. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        List<LoadOptions> sizes = LoadOptions.parse(arguments);
        try (Nodes nodes = Nodes.start(Store.KADMOS_UNCACHED, PauseBenchmark::command, NODES, sizes.getFirst().java(),
                Files.createTempDirectory("kadmos-benchmark"))) {
            replace(nodes, sizes.getFirst(), "warm-up with empty slots");
            for (LoadOptions options : sizes) {
                new BulkWriter(nodes.ports().subList(0, STAYING)).put(options.keys(), Session::name);
                Thread.sleep(REST);
                replace(nodes, options, options.keys() / SLOTS.count() + " keys per slot, idle");
            }
            replaceUnderWrites(nodes, sizes.getLast());
        }
    }

    private static List<String> command(Store.Places places, int node, List<String> java) {
        List<String> command = new ArrayList<>(Store.KADMOS_UNCACHED.command(places, node, java));
        int at = command.indexOf("-jar");
        Path classes = Path.of(Node.class.getProtectionDomain().getCodeSource().getLocation().getPath());
        command.set(at, "--class-path=" + command.get(at + 1) + ":" + classes);
        command.set(at + 1, Node.class.getName());
        command.add(at, "--enable-native-access=ALL-UNNAMED");
        return command;
    }

    private static void replaceUnderWrites(Nodes nodes, LoadOptions options) throws InterruptedException {
        Load writers = new Load(nodes.ports().subList(0, STAYING), options);
        Load.sideBySide(2, side -> () -> {
            try {
                if (side == 0) {
                    replace(nodes, options, options.keys() / SLOTS.count() + " keys per slot, under writes");
                } else {
                    ScaleBenchmark.print(writers.run(Work.PUT, Duration.ofDays(1)));
                }
                return side;
            } finally {
                writers.stop();
            }
        });
    }

    /** Adds a node and drains the one that was added before it, which moves every slot. */
    private static void replace(Nodes nodes, LoadOptions options, String name)
            throws IOException, InterruptedException {
        Pauses before = Pauses.of(nodes);
        int leaving = nodes.ports().size() - 1;
        nodes.join(options.java());
        Departure.of(nodes.ports().get(leaving));
        nodes.kill(leaving);
        System.out.println(name + ": " + Pauses.of(nodes).since(before));
    }
}
