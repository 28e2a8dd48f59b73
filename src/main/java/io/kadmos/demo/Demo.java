package io.kadmos.demo;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.node.Readiness;
import io.kadmos.dht.text.Counts;

/**
 * A cluster in one process. Each node has its own UDP socket, event loop and data directory, behaves as it would in a
 * process of its own, and keeps its data across restarts.
 */
public final class Demo implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Demo.class);
    private static final Duration POLL = Duration.ofMillis(100);
    private static final int POLLS_PER_REPORT = 50;

    private final DemoLayout layout;
    private final DemoNodes nodes;

    /**
     * Prepares the directory, and starts no node.
     *
     * @param application the Spring Boot application of a node with a gateway
     */
    public Demo(DemoOptions options, Path directory, Class<?> application) {
        this.layout = DemoLayout.of(directory, options);
        this.nodes = new DemoNodes(layout, application);
    }

    /** Starts the nodes and logs their progress. Returns when all are ready. After a failure, no node runs. */
    public void run() {
        LOG.info("starting {} in this process, data under {}", Counts.of(layout.nodes(), "node"), layout.directory());
        if (layout.nodes() > layout.options().nodes().orElse(layout.nodes())) {
            LOG.info("that is more than --nodes, because every existing node may hold data; for fewer nodes, drain"
                    + " some, or remove {} and with it all keys", layout.directory());
        }
        try {
            nodes.startAll();
        } catch (RuntimeException e) {
            close();
            throw e;
        }
        if (awaitReady()) {
            LOG.info("the cluster is ready: see {}/console/, and try", layout.gateway(1));
            LOG.info("  curl -i -X PUT -H \"Content-Type: text/plain\" -d hello {}/kv/greeting", layout.gateway(1));
            LOG.info("  curl -i {}/kv/greeting", layout.gateway(DemoOptions.GATEWAYS));
        }
    }

    /** Polls readiness, which is sufficient because only a person waits. Returns false if the demo is closed first. */
    private boolean awaitReady() {
        for (int polls = 1; !nodes.isClosed() && !Thread.currentThread().isInterrupted(); polls++) {
            List<DemoNode> waiting = nodes.all().stream()
                    .filter(node -> node.isUp() && node.readiness().filter(Readiness::isReady).isEmpty()).toList();
            if (waiting.isEmpty()) {
                return !nodes.isClosed();
            }
            if (polls % POLLS_PER_REPORT == 0) {
                waiting.getFirst().readiness().ifPresent(readiness -> LOG.info("{} not ready; {} is {}: {}",
                        Counts.of(waiting.size(), "node is", "nodes are"), waiting.getFirst().name(),
                        readiness.reason().code(), readiness.message()));
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
        return false;
    }

    /** Stops all nodes. Any thread may call it, also during {@link #run}. */
    @Override
    public void close() {
        nodes.close();
    }
}
