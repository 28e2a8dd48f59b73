package io.kadmos.config.wiring;

import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

import io.kadmos.dht.node.Node;
import io.kadmos.dht.node.Readiness;
import io.kadmos.platform.files.OwnSecret;

/**
 * Runs five nodes in three zones in one process for local trials, each with its own Spring context, ports and data
 * directory. They behave as they would in five processes, and keep their data across restarts. All ports are on
 * loopback, and the nodes share a random secret, so other machines and other local users cannot send them peer
 * messages.
 */
public final class LocalCluster {

    private static final Logger LOG = LoggerFactory.getLogger(LocalCluster.class);
    /** {@code kadmos demo} sets the property, because it runs outside the source tree. */
    private static final Path DIRECTORY = Path
            .of(System.getProperty("local-cluster.directory", "target/local-cluster"));
    private static final int NODES = 5;
    private static final int ZONES = 3;
    private static final int HTTP_PORT = 8080;
    private static final int MANAGEMENT_PORT = 9080;
    private static final int UDP_PORT = 7400;
    /** A short log pattern for progress messages. The nodes' own logs would repeat everything five times. */
    private static final String PATTERN = "%d{HH:mm:ss} %5p %m%n%wEx";
    private static final long POLL_MILLIS = 200;

    private final List<Node> nodes = new ArrayList<>();

    private final String secret;

    private LocalCluster(String secret) {
        this.secret = secret;
    }

    /** Starts the nodes one after the other and logs their progress. Returns when all are ready. */
    public static void start(Class<?>... sources) {
        LOG.info("starting {} nodes in this process, data under {}", NODES, DIRECTORY);
        LocalCluster cluster = new LocalCluster(OwnSecret.of(DIRECTORY, new SecureRandom()));
        for (int i = 0; i < NODES; i++) {
            cluster.nodes.add(cluster.run(sources, i).getBean(Node.class));
            LOG.info("  http://localhost:{}, health http://localhost:{}/actuator/health", HTTP_PORT + i,
                    MANAGEMENT_PORT + i);
        }
        cluster.awaitReady();
    }

    private ConfigurableApplicationContext run(Class<?>[] sources, int index) {
        return new SpringApplicationBuilder(sources).run(arguments(index, secret).toArray(String[]::new));
    }

    /** The settings of one node. They override any secret in the environment. */
    static List<String> arguments(int index, String secret) {
        return List.of(
                "--server.address=127.0.0.1",
                "--management.server.address=127.0.0.1",
                "--server.port=" + (HTTP_PORT + index),
                "--management.server.port=" + (MANAGEMENT_PORT + index),
                "--kadmos.cluster.name=local",
                "--kadmos.node.name=" + name(index),
                "--kadmos.node.zone=zone-" + (char) ('a' + index % ZONES),
                "--kadmos.node.data-dir=" + DIRECTORY.resolve(name(index)),
                "--kadmos.cluster.initial-members=" + all().map(LocalCluster::name).collect(Collectors.joining(",")),
                "--kadmos.peer.port=" + (UDP_PORT + index),
                "--kadmos.peer.bind-host=127.0.0.1",
                "--kadmos.peer.seeds=" + all().map(i -> "127.0.0.1:" + (UDP_PORT + i))
                        .collect(Collectors.joining(",")),
                "--kadmos.cluster.secret=" + secret,
                "--kadmos.cluster.keyring-dir=",
                "--kadmos.peer.insecure=false",
                "--kadmos.node.stop-delay=0s",
                // Other files may have filled a laptop's disk. The reserve still protects the database.
                "--kadmos.storage.high-watermark=100%",
                "--kadmos.limits.heap-share=" + 100 / NODES + "%",
                "--logging.level.io.kadmos.dht=warn",
                "--logging.level.io.kadmos.http.tomcat=warn",
                "--logging.level.io.kadmos.observability=warn",
                "--logging.pattern.console=" + PATTERN);
    }

    /** Polls readiness, which is sufficient because only an operator waits for the result. */
    private void awaitReady() {
        List<String> logged = new ArrayList<>(all().map(i -> "").toList());
        boolean ready = false;
        while (!ready) {
            ready = true;
            for (int i = 0; i < NODES; i++) {
                Readiness readiness = nodes.get(i).readiness().join();
                ready &= readiness.isReady();
                if (!logged.set(i, readiness.message()).equals(readiness.message())) {
                    LOG.info("{} is {}: {}", name(i), readiness.reason().code(), readiness.message());
                }
            }
            if (!ready && !pause()) {
                return;
            }
        }
        LOG.info("the cluster is ready: see http://localhost:{}/console/, and try", HTTP_PORT);
        LOG.info("  curl -i -X PUT -H \"Content-Type: text/plain\" -d hello http://localhost:{}/kv/greeting",
                HTTP_PORT);
        LOG.info("  curl -i http://localhost:{}/kv/greeting", HTTP_PORT + NODES - 1);
    }

    private static boolean pause() {
        try {
            Thread.sleep(POLL_MILLIS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static Stream<Integer> all() {
        return IntStream.range(0, NODES).boxed();
    }

    private static String name(int index) {
        return "node-" + (index + 1);
    }
}
