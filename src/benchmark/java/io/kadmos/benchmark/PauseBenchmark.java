package io.kadmos.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.context.support.GenericApplicationContext;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.Kadmos;
import io.kadmos.config.node.NodeScale;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.platform.process.CompilerPriority;

/**
 * Measures how long large slots pause while a fourth node joins and drains, first without clients and then under
 * writes. The cluster has only four slots, so that few keys make them large and no empty slot lowers the mean.
 */
public final class PauseBenchmark {

    private static final int NODES = 3;
    private static final SlotSpace SLOTS = new SlotSpace(2);
    /** Smaller clusters overwrite their keys, so that all have compiled as much code. */
    private static final int MIN_WRITES = 100_000;
    private static final Duration REST = Duration.ofSeconds(5);
    private static final Duration PATIENCE = Duration.ofMinutes(5);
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
                    () -> new NodeScale(SLOTS, NodeScale.DEFAULT.tick(), NodeScale.DEFAULT.maxBallastBytes())));
            application.run(arguments);
        }
    }

    /** The number of pauses on the initial members, and their total duration. */
    private record Pauses(double count, double seconds) {

        static Pauses of(Nodes nodes) throws IOException {
            Pauses all = new Pauses(0, 0);
            for (int port : nodes.managementPorts().subList(0, NODES)) {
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

    /** Takes {@code keys} of all slots together, and {@code rate} and {@code connections} of the writers. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        for (LoadOptions options : LoadOptions.parse(arguments)) {
            try (Nodes nodes = Nodes.start(Store.KADMOS_UNCACHED, PauseBenchmark::command, NODES, options.java(),
                    Files.createTempDirectory("kadmos-benchmark"))) {
                measure(nodes, options);
            }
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

    private static void measure(Nodes nodes, LoadOptions options) throws IOException, InterruptedException {
        List<Integer> ports = nodes.ports();
        new BulkWriter(ports).put(Math.max(MIN_WRITES, options.keys()), i -> Session.name(i % options.keys()));
        Thread.sleep(REST);
        String name = options.keys() / SLOTS.count() + " keys per slot, ";
        joinAndDrain(nodes, options, name + "idle");
        Load writers = new Load(ports, options);
        Load.sideBySide(2, side -> () -> {
            try {
                if (side == 0) {
                    joinAndDrain(nodes, options, name + "under writes");
                } else {
                    ScaleBenchmark.print(writers.run(Work.PUT, Duration.ofDays(1)));
                }
                return side;
            } finally {
                writers.stop();
            }
        });
    }

    private static void joinAndDrain(Nodes nodes, LoadOptions options, String name)
            throws IOException, InterruptedException {
        Pauses before = Pauses.of(nodes);
        nodes.join(options.java());
        long deadlineNanos = System.nanoTime() + PATIENCE.toNanos();
        do {
            if (System.nanoTime() > deadlineNanos) {
                throw new IOException("the join did not finish within " + PATIENCE);
            }
            Thread.sleep(REST);
        } while (!hasJoined(nodes));
        Pauses joined = Pauses.of(nodes);
        Departure.of(nodes.ports().getLast());
        nodes.killLast();
        Pauses drained = Pauses.of(nodes);
        System.out.printf("%s: %s (join: %s; drain: %s)%n", name, drained.since(before), joined.since(before),
                drained.since(joined));
    }

    private static boolean hasJoined(Nodes nodes) throws IOException {
        return Metrics.of(nodes.managementPorts().getLast()).sum("kadmos_slots_held") > 0 && new JsonMapper()
                .readTree(JoinBenchmark.get(nodes.ports().getLast(), "/cluster")).required("settled").asBoolean();
    }
}
