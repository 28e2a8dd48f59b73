package io.kadmos.cli;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Plays a node that sends prepared exports in turn, and collects what is imported. */
final class ExportServer implements AutoCloseable {

    static final String KEY = "{\"key\":\"é\",\"contentType\":\"text/plain\",\"value\":\"dg==\"}\n";
    static final String START = CliTest.HEADER + KEY;
    static final String END = "{\"keys\":1,\"consistent\":true}\n";

    final Queue<String> imports = new ConcurrentLinkedQueue<>();
    private final Queue<Export> exports = new ConcurrentLinkedQueue<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server;

    private record Export(String start, CompletableFuture<String> rest) {}

    ExportServer() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", exchange -> {
            try (exchange) {
                String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
                if (exchange.getRequestMethod().equals("POST")) {
                    imports.add(body);
                }
                Export export = switch (exchange.getRequestURI().getPath()) {
                    case "/cluster/import" -> whole("{\"imported\":1,\"skipped\":0}");
                    case "/cluster" -> whole("{\"cluster\":{\"id\":\"own\"}}");
                    case "/cluster/export" -> exports.remove();
                    default -> whole("{\"keys\":[]}");
                };
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(export.start().getBytes(StandardCharsets.UTF_8));
                exchange.getResponseBody().flush();
                exchange.getResponseBody().write(export.rest().join().getBytes(StandardCharsets.UTF_8));
            }
        });
        server.setExecutor(threads);
        server.start();
    }

    private static Export whole(String text) {
        return new Export(text, CompletableFuture.completedFuture(""));
    }

    void prepare(String export) {
        exports.add(whole(export));
    }

    /** Prepares an export that pauses after its first key, until the result is completed with the rest. */
    CompletableFuture<String> preparePaused() {
        Export export = new Export(START, new CompletableFuture<>());
        exports.add(export);
        return export.rest();
    }

    Map<String, String> environment() {
        return Map.of("KADMOS_URL", "http://127.0.0.1:" + server.getAddress().getPort());
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdown();
    }
}
