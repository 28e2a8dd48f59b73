package io.kadmos.lifecycle;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.node.Node;
import io.kadmos.dht.storage.StorageException;

/** Starts the node before the gateway accepts requests, and closes it after the gateway's last response. */
public final class NodeLifecycle implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(NodeLifecycle.class);

    private final Node node;
    private final String description;

    public NodeLifecycle(Node node, String description) {
        this.node = node;
        this.description = description;
    }

    /**
     * Starts the node and waits until it runs.
     *
     * @throws StorageException if its disk cannot be trusted
     */
    public void start() {
        await(node.start());
        LOG.info("{} started", description);
    }

    @Override
    public void close() {
        await(node.close());
        LOG.info("{} stopped", description);
    }

    private static void await(CompletableFuture<Void> step) {
        try {
            step.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof StorageException refused) {
                throw refused;
            }
            throw e;
        }
    }
}
