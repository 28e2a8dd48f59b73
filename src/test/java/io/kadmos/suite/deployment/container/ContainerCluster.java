package io.kadmos.suite.deployment.container;

import com.github.dockerjava.api.DockerClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import tools.jackson.databind.JsonNode;

/** Containerized nodes on a dedicated network, each with a volume. Closing the cluster removes all of them. */
final class ContainerCluster implements AutoCloseable {

    static final String SECRET = "correct horse battery staple";

    private final String image;
    private final List<String> initialMembers;
    private final String prefix = "kadmos-test-" + UUID.randomUUID() + "-";
    private final Network network = Network.newNetwork();
    private final List<ContainerNode> nodes = new ArrayList<>();

    private ContainerCluster(String image, List<String> initialMembers) {
        this.image = image;
        this.initialMembers = initialMembers;
    }

    /** Starts three nodes from an image and waits until they are ready. */
    static ContainerCluster bootstrapped(String image) throws InterruptedException {
        return bootstrapped(image, List.of("alice", "bob", "carol"));
    }

    /** Starts a cluster of the one node alice and waits until it is ready. */
    static ContainerCluster single(String image) throws InterruptedException {
        return bootstrapped(image, List.of("alice"));
    }

    private static ContainerCluster bootstrapped(String image, List<String> initialMembers)
            throws InterruptedException {
        ContainerCluster cluster = new ContainerCluster(image, initialMembers);
        for (String initial : initialMembers) {
            cluster.add(initial, SECRET).start();
        }
        for (ContainerNode node : cluster.nodes) {
            node.awaitReady();
        }
        return cluster;
    }

    /** Adds a node without starting it. A name that was used before gets its previous volume. */
    ContainerNode add(String name, String secret) {
        ContainerNode node = new ContainerNode(image, name, prefix + name, network, Map.of(
                // The node is too short-lived to benefit from the C2 compiler.
                "JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1",
                "KADMOS_NODE_STOPDELAY", "0s",
                "KADMOS_HTTP_AUTH_MODE", "none",
                "KADMOS_CLUSTER_SECRET", secret,
                "KADMOS_CLUSTER_INITIALMEMBERS", String.join(",", initialMembers),
                "KADMOS_PEER_SEEDS", String.join(":7400,", initialMembers) + ":7400"));
        nodes.removeIf(each -> each.name().equals(name));
        nodes.add(node);
        return node;
    }

    /** The network of the nodes, on which each is reachable by its name. */
    Network network() {
        return network;
    }

    /** All nodes, in the order in which they were added. */
    List<ContainerNode> nodes() {
        return List.copyOf(nodes);
    }

    ContainerNode node(String name) {
        return nodes.stream().filter(node -> node.name().equals(name)).findFirst().orElseThrow();
    }

    /** Waits until every slot is fully replicated and every node holds slots, so that any one node may fail. */
    void awaitWhole() throws IOException, InterruptedException {
        long deadline = System.nanoTime() + ContainerNode.TIMEOUT.toNanos();
        for (ContainerNode node : nodes) {
            while (!isWhole(node)) {
                if (System.nanoTime() > deadline) {
                    throw new AssertionError(node.name() + " still says " + node.cluster("") + node.cluster("/nodes"));
                }
                Thread.sleep(ContainerNode.POLL_MILLIS);
            }
        }
    }

    private boolean isWhole(ContainerNode asked) throws IOException, InterruptedException {
        JsonNode slots = asked.cluster("").get("slots");
        long holders = asked.cluster("/nodes").get("nodes").valueStream()
                .filter(node -> node.get("slots").asInt() > 0).count();
        return holders == nodes.size() && slots.get("underReplicated").asInt() == 0 && slots.get("moving").asInt() == 0
                && slots.get("active").asInt() == slots.get("total").asInt();
    }

    /** Deletes the data of a stopped node. */
    void wipe(String name) {
        docker().removeVolumeCmd(prefix + name).exec();
    }

    /** Stops a container and starts a new one with the same volume and a different address. */
    ContainerNode move(String name) {
        String old = node(name).address();
        node(name).stop();
        try (GenericContainer<?> squatter = new GenericContainer<>(image).withNetwork(network)
                .withCreateContainerCmdModifier(command -> command.withEntrypoint("sleep", "600"))) {
            // Occupies the address that has just been released.
            squatter.start();
            ContainerNode moved = add(name, SECRET);
            moved.start();
            if (moved.address().equals(old)) {
                throw new AssertionError(name + " has its old address again, so that nothing is shown");
            }
            return moved;
        }
    }

    @Override
    public void close() {
        for (ContainerNode node : nodes) {
            node.remove();
        }
        network.close();
        for (ContainerNode node : nodes) {
            docker().removeVolumeCmd(prefix + node.name()).exec();
        }
    }

    private static DockerClient docker() {
        return DockerClientFactory.instance().client();
    }
}
