package io.kadmos.suite.clients;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Phaser;
import java.util.function.IntUnaryOperator;

/** Responds to additions like the nodes behind a load balancer, where the status depends on the connection. */
final class BalancedCounter implements AutoCloseable {

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final Set<Integer> connections = ConcurrentHashMap.newKeySet();
    private volatile IntUnaryOperator statuses = _ -> 200;

    BalancedCounter() throws IOException {
        server.setExecutor(Thread::startVirtualThread);
        server.createContext("/", this::respond);
        server.start();
    }

    private void respond(HttpExchange exchange) throws IOException {
        try (exchange) {
            int port = exchange.getRemoteAddress().getPort();
            connections.add(port);
            int status = statuses.applyAsInt(port);
            byte[] body = (status == 200 ? "1" : "{\"outcome\":\"not-applied\"}").getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().add("Kadmos-Version", "1");
            exchange.getResponseHeaders().add("Kadmos-Replicas", "3");
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Sets the function from the client's port to the status. */
    void use(IntUnaryOperator replacement) {
        statuses = replacement;
    }

    /** Makes a client use this many connections at once, and returns their ports. */
    Set<Integer> occupy(ClientDriver client, int count) throws IOException, InterruptedException {
        Phaser arrivals = new Phaser(count);
        connections.clear();
        use(_ -> {
            arrivals.arriveAndAwaitAdvance();
            return 200;
        });
        client.run("start-adds", "n", Integer.toString(count));
        client.run("join");
        return Set.copyOf(connections);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
