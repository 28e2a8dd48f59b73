package io.kadmos.contract;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.observability.RpcMetrics;

/**
 * The names that a running node serves: its OpenAPI document, the members of the NDJSON lines that the document only
 * describes in prose, its management endpoints and its metrics.
 */
final class ServedNames {

    private static final String NDJSON = "application/x-ndjson";
    /** Uses every member of a batch request, and gets every member of a response. */
    private static final String BATCH = """
            {"put":"a/text","text":"x","contentType":"text/plain","ttl":"1h","ifNoneMatch":"*","idempotencyKey":"k"}
            {"put":"bytes","value":"/w==","contentEncoding":"gzip"}
            {"put":"gone","text":"x"}
            {"get":"a/text"}
            {"get":"bytes"}
            {"delete":"gone","ifMatch":"*"}
            """;

    private final JsonMapper json = new JsonMapper();
    private final List<String> names = new ArrayList<>();
    private final HttpClient client;
    private final int port;
    private final int managementPort;

    private ServedNames(HttpClient client, int port, int managementPort) {
        this.client = client;
        this.port = port;
        this.managementPort = managementPort;
    }

    static List<String> collect(int port, int managementPort) throws IOException, InterruptedException {
        try (HttpClient client = HttpClient.newHttpClient()) {
            ServedNames node = new ServedNames(client, port, managementPort);
            node.names.addAll(OpenApiNames.collect(node.json.readTree(node.send(request(port, "/v3/api-docs")))));
            node.lines();
            node.management();
            node.metrics();
            return node.names;
        }
    }

    private void lines() throws IOException, InterruptedException {
        String outcomes = send(request(port, "/kv/").header("Content-Type", NDJSON)
                .POST(BodyPublishers.ofString(BATCH)));
        if (outcomes.lines().anyMatch(line -> json.readTree(line).required("status").asInt() >= 300)) {
            throw new AssertionError("the node rejects a line of the batch: " + outcomes);
        }
        members("POST /kv/ request", BATCH);
        members("POST /kv/ response", outcomes);
        for (String listing : List.of("/kv/", "/kv/?delimiter=/")) {
            members("GET /kv/ response", send(request(port, listing).header("Accept", NDJSON)));
        }
        members("GET /cluster/export response", send(request(port, "/cluster/export")));
    }

    private void members(String message, String lines) {
        lines.lines().flatMap(line -> SchemaNames.ofValue(json.readTree(line), "").stream())
                .forEach(member -> names.add("ndjson " + message + " " + member));
    }

    private void management() throws IOException, InterruptedException {
        json.readTree(send(request(managementPort, "/actuator"))).required("_links").valueStream()
                .filter(link -> !link.path("templated").asBoolean(false))
                .forEach(link -> names.add("route GET " + URI.create(link.required("href").asString()).getPath()));
        for (JsonNode group : json.readTree(send(request(managementPort, "/actuator/health"))).required("groups")) {
            String path = "/actuator/health/" + group.asString();
            names.add("route GET " + path);
            SchemaNames.ofValue(json.readTree(send(request(managementPort, path))), "")
                    .forEach(member -> names.add("json GET " + path + " response " + member));
        }
    }

    /** Label values that depend on traffic or the node are left out; {@link CodeNames} has those of {@code type}. */
    private void metrics() throws IOException, InterruptedException {
        (send(request(managementPort, "/actuator/prometheus")) + RpcMetrics.scrape()).lines()
                .filter(line -> line.startsWith("kadmos_") || line.startsWith("http_server_requests"))
                .map(line -> line.substring(0, line.lastIndexOf(' ')))
                .map(series -> series.replaceFirst("^(\\w+_(bucket|sum|max))\\{.*", "$1"))
                .map(series -> series.startsWith("http_") || series.startsWith("kadmos_node_info")
                        ? series.replaceAll("=\"[^\"]*\"", "")
                        : series.replaceAll("\\btype=\"[^\"]*\"", "type"))
                .forEach(series -> names.add("metric " + series));
    }

    private static HttpRequest.Builder request(int port, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).timeout(Duration.ofMinutes(1));
    }

    private String send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> response = client.send(request.build(), BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new AssertionError(response + ": " + response.body());
        }
        return response.body();
    }
}
