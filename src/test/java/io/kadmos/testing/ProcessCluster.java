package io.kadmos.testing;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** A cluster of node processes on loopback. The seeds are the original addresses of the initial members. */
public final class ProcessCluster implements AutoCloseable {

    public static final String SECRET = "correct horse battery staple";
    /** For tests that do not retry. Other tests can keep a node from the CPU for longer than the default deadline. */
    public static final String LONG_DEADLINE = "--kadmos.http.request-deadline=8s";
    /** A join on busy cores takes minutes, because it moves one small batch at a time. */
    private static final Duration TIMEOUT = Duration.ofMinutes(15);
    private static final long POLL_MILLIS = 250;

    private final Path directory;
    private final List<String> initialMembers;
    private final List<String> settings;
    private final List<Integer> seedPorts = new ArrayList<>();
    private final List<ProcessNode> nodes = new CopyOnWriteArrayList<>();
    private boolean hasFewSlots;

    /** Defines a cluster with these initial members and additional settings for all nodes. Creates no nodes yet. */
    public ProcessCluster(Path directory, List<String> initialMembers, String... settings) {
        this.directory = directory;
        this.settings = List.of(settings);
        this.initialMembers = initialMembers;
        initialMembers.forEach(_ -> seedPorts.add(FreePorts.draw()));
    }

    /** Applies {@link FewSlots} to the nodes that are added from now on. */
    public ProcessCluster withFewSlots() {
        hasFewSlots = true;
        return this;
    }

    /** Starts every initial member and waits until all are ready. */
    public void form() throws IOException, InterruptedException {
        form("--kadmos.cluster.secret=" + SECRET);
    }

    /** Like {@link #form()}, with other settings instead of the cluster secret. */
    public void form(String... credentials) throws IOException, InterruptedException {
        for (String initial : initialMembers) {
            initialMember(initial, credentials).start();
        }
        for (ProcessNode node : nodes) {
            node.awaitReady();
        }
    }

    /** Adds an initial member without starting it. */
    public ProcessNode addInitialMember(String name, String secret) {
        return initialMember(name, "--kadmos.cluster.secret=" + secret);
    }

    /** Adds an initial member in a zone without starting it. */
    public ProcessNode addInitialMemberIn(String name, String zone) {
        return initialMember(name, "--kadmos.cluster.secret=" + SECRET, "--kadmos.node.zone=" + zone);
    }

    private ProcessNode initialMember(String name, String... credentials) {
        return add(name, seedPorts.get(initialMembers.indexOf(name)), Stream.concat(Stream.of(credentials),
                Stream.of("--kadmos.cluster.initial-members=" + String.join(",", initialMembers))).toList());
    }

    /** Adds a joining node that knows only the secret and the seeds, without starting it. */
    public ProcessNode addJoiner(String name) {
        return add(name, FreePorts.draw(), List.of("--kadmos.cluster.secret=" + SECRET));
    }

    private ProcessNode add(String name, int peerPort, List<String> own) {
        String seeds = seedPorts.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        List<String> all = new ArrayList<>(own);
        all.addAll(settings);
        all.addAll(List.of("--kadmos.peer.bind-host=127.0.0.1", "--kadmos.peer.seeds=" + seeds));
        ProcessNode node = new ProcessNode(directory.resolve(name), peerPort, all);
        if (hasFewSlots) {
            node.useFewSlots();
        }
        nodes.add(node);
        return node;
    }

    /** All nodes ever added, in the order of addition. */
    public List<ProcessNode> nodes() {
        return List.copyOf(nodes);
    }

    public ProcessNode node(String name) {
        return nodes.stream().filter(node -> node.name().equals(name)).findFirst().orElseThrow();
    }

    public List<ProcessNode> running() {
        return nodes.stream().filter(ProcessNode::isRunning).toList();
    }

    /**
     * Waits until every running node reports that it knows all slots, that no slot lacks a live replica or has yet to
     * move, and that every running node holds slots.
     */
    public void awaitWhole() throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        for (ProcessNode node : running()) {
            JsonNode status = node.cluster("");
            while (!isWhole(status) || !everyNodeHoldsSlots(node)) {
                if (System.nanoTime() > deadline) {
                    throw new AssertionError(node.name() + " still says " + status + " " + node.cluster("/nodes"));
                }
                Thread.sleep(POLL_MILLIS);
                status = node.cluster("");
            }
        }
    }

    private static boolean isWhole(JsonNode status) {
        JsonNode slots = status.get("slots");
        return status.at("/placement/misplacedSlots").asInt(0) == 0
                && slots.get("underReplicated").asInt() == 0 && slots.get("moving").asInt() == 0
                && slots.get("active").asInt() == slots.get("total").asInt();
    }

    private boolean everyNodeHoldsSlots(ProcessNode asked) throws IOException, InterruptedException {
        List<String> holders = new ArrayList<>();
        for (JsonNode node : asked.cluster("/nodes").get("nodes")) {
            if (node.get("slots").asInt() > 0) {
                holders.add(node.get("name").asString());
            }
        }
        return holders.containsAll(running().stream().map(ProcessNode::name).toList());
    }

    /** Waits until every other running node reports the named node in the given state. */
    public void awaitState(String name, String state) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!statesOf(name).stream().allMatch(state::equals)) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError(name + " is " + statesOf(name) + " to the others");
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    /** The state of the named node as reported by each other running node. */
    public List<String> statesOf(String name) throws IOException, InterruptedException {
        List<String> states = new ArrayList<>();
        for (ProcessNode asked : running().stream().filter(other -> !other.name().equals(name)).toList()) {
            for (JsonNode node : asked.cluster("/nodes").get("nodes")) {
                if (node.get("name").asString().equals(name)) {
                    states.add(node.get("state").asString());
                }
            }
        }
        return states;
    }

    /** The end of every node's log. */
    public String tails() {
        return nodes.stream().map(node -> "--- " + node.name() + "\n" + node.tail()).collect(Collectors.joining("\n"));
    }

    @Override
    public void close() {
        for (ProcessNode node : nodes) {
            node.kill();
        }
    }
}
