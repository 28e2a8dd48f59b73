package io.kadmos.process;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

import io.kadmos.testing.ProcessNode;

/** Acts like a load balancer: polls the readiness of every node, and routes clients to the ready nodes. */
final class ReadyNodes implements AutoCloseable {

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final HttpClient client = HttpClient.newBuilder().connectTimeout(INTERVAL).build();
    private final List<ProcessNode> nodes;
    private final Thread thread;
    private volatile List<String> ready;

    /** All nodes must be ready initially. */
    ReadyNodes(List<ProcessNode> nodes) {
        this.nodes = nodes;
        this.ready = nodes.stream().map(ProcessNode::address).toList();
        this.thread = Thread.ofVirtual().start(this::watch);
    }

    /** A node that was ready when it was last polled. */
    String any() {
        List<String> now = ready;
        return now.get(ThreadLocalRandom.current().nextInt(now.size()));
    }

    private void watch() {
        try {
            while (true) {
                Thread.sleep(INTERVAL);
                List<String> seen = nodes.stream().filter(this::isReady).map(ProcessNode::address).toList();
                ready = seen.isEmpty() ? ready : seen;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isReady(ProcessNode node) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + node.managementAddress()
                + "/actuator/health/readiness")).timeout(INTERVAL).build();
        try {
            return client.send(request, BodyHandlers.discarding()).statusCode() == 200;
        } catch (IOException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public void close() {
        thread.interrupt();
        client.shutdownNow();
    }
}
