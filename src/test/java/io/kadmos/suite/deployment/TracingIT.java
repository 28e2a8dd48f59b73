package io.kadmos.suite.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.proto.trace.v1.Span.SpanKind;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.http.RunningGateway;
import io.kadmos.suite.deployment.SpanCollector.Received;
import io.kadmos.testing.FreePorts;
import io.kadmos.testing.ProcessCluster;
import io.kadmos.testing.ProcessNode;

/** Tests the spans that real nodes export to a collector for client requests. */
@Tag("long")
final class TracingIT {

    private static final String CLIENT_SPAN = "00f067aa0ba902b7";
    private static final String KEY = "private-matters/business";
    /** The time that a node with nothing to wait for needs to shut down on a busy machine. */
    private static final Duration GRACE = Duration.ofSeconds(5);
    private static final int REQUESTS = 200;

    @TempDir
    private Path directory;

    @Test
    void reportsOneTraceOfAllNodesThatAreActive() throws Exception {
        try (SpanCollector collector = new SpanCollector();
                ProcessCluster cluster = new ProcessCluster(directory, List.of("alice", "bob", "carol"),
                        ProcessCluster.LONG_DEADLINE,
                        "--kadmos.tracing.endpoint=" + collector.endpoint(), "--kadmos.tracing.sample=0")) {
            cluster.form();
            ProcessNode alice = cluster.node("alice");
            String unwanted = "1".repeat(32);
            assertThat(put(alice, "00-" + unwanted + "-" + CLIENT_SPAN + "-00")).isEqualTo(201);
            assertThat(alice.put(KEY, "by chance")).isEqualTo(204);

            String wanted = "4bf92f3577b34da6a3ce929d0e0e4736";
            assertThat(put(alice, "00-" + wanted + "-" + CLIENT_SPAN + "-01")).isEqualTo(204);
            List<Received> trace = collector.await(wanted, TracingIT::isComplete);

            isOneTree(trace);
            assertThat(trace.toString()).doesNotContain("private-matters", "business");
            // A node exports its spans in order, so any spans of the earlier requests would have arrived.
            assertThat(collector.spans()).extracting(Received::trace).containsOnly(wanted);
        }
    }

    @Test
    void namesTheSpanOfATransactionAfterItsRoute() throws Exception {
        try (SpanCollector collector = new SpanCollector();
                RunningGateway node = RunningGateway.start(ProcessCluster.LONG_DEADLINE,
                        "--kadmos.tracing.endpoint=" + collector.endpoint())) {
            String wanted = "2".repeat(32);
            assertThat(node.send("POST", "/txn", "{\"then\":[{\"delete\":\"" + KEY + "\"}]}",
                    "traceparent: 00-" + wanted + "-" + CLIENT_SPAN + "-01").statusCode()).isEqualTo(200);
            List<Received> trace = collector.await(wanted,
                    spans -> spans.stream().anyMatch(each -> each.parent().equals(CLIENT_SPAN)));

            assertThat(trace).filteredOn(each -> each.parent().equals(CLIENT_SPAN)).singleElement()
                    .returns("POST /txn", Received::name).returns("/txn", root -> root.says("http.route"));
            assertThat(trace.toString()).doesNotContain("private-matters");
        }
    }

    @Test
    void servesAsEverWithoutACollector() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                SpanCollector collector = new SpanCollector()) {
            servesAsEver("http://127.0.0.1:" + FreePorts.draw() + "/v1/traces", "java.net.ConnectException");
            servesAsEver("http://127.0.0.1:" + silent.getLocalPort() + "/v1/traces", "java.net.http.Http");
            servesAsEver(collector.endpoint().replace("traces", "elsewhere"), "rejected by the collector");
        }
    }

    @Test
    void loadsNothingOfOpenTelemetryWithoutAnEndpoint() throws Exception {
        ProcessNode alone = alone("untraced");
        try {
            assertThat(put(alone, "00-" + "1".repeat(32) + "-" + CLIENT_SPAN + "-01")).isEqualTo(201);
            assertThat(alone.metrics()).contains("kadmos_kv_operations_seconds");

            assertThat(alone.loadedClasses()).contains("io.kadmos.Kadmos").doesNotContain("io.opentelemetry");
        } finally {
            alone.kill();
        }
    }

    /** Every request is traced, but no span can be exported. */
    private void servesAsEver(String endpoint, String reason) throws IOException, InterruptedException {
        ProcessNode alone = alone("traced", "--kadmos.tracing.endpoint=" + endpoint, "--kadmos.tracing.sample=1");
        try {
            for (int i = 0; i < REQUESTS; i++) {
                assertThat(alone.put(KEY, "value " + i)).isIn(201, 204);
            }
            alone.awaitOutput("span export is failing");
            assertThat(alone.put(KEY, "the last")).isEqualTo(204);

            long asked = System.nanoTime();
            assertThat(alone.terminate()).isEqualTo(143);
            assertThat(Duration.ofNanos(System.nanoTime() - asked)).isLessThan(GRACE);
            assertThat(alone.output().lines().filter(line -> line.contains("span export is failing"))).singleElement()
                    .asString().contains("kadmos.tracing.endpoint=" + endpoint + " reason=" + reason);
            assertThat(alone.output()).doesNotContain("opentelemetry");
        } finally {
            alone.kill();
        }
    }

    private ProcessNode alone(String name, String... settings) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of("--kadmos.storage.engine=memory"));
        all.addAll(List.of(settings));
        ProcessNode node = new ProcessNode(directory.resolve(name + FreePorts.draw()), FreePorts.draw(), all);
        node.start();
        node.awaitReady();
        return node;
    }

    private static int put(ProcessNode gateway, String traceParent) throws IOException, InterruptedException {
        return gateway.send(gateway.request("/kv/" + KEY).header("traceparent", traceParent)
                .PUT(BodyPublishers.ofString("value")));
    }

    /** Whether both other nodes have a span of an ordinary or early ACCEPT, and every parent is present. */
    private static boolean isComplete(List<Received> trace) {
        Set<String> ids = trace.stream().map(Received::id).collect(Collectors.toSet());
        Set<String> accepted = trace.stream().filter(each -> each.kind() == SpanKind.SPAN_KIND_SERVER
                && Set.of("accept", "accept-if").contains(each.name())).map(Received::node).collect(Collectors.toSet());
        return accepted.equals(Set.of("bob", "carol")) && trace.stream()
                .allMatch(each -> ids.contains(each.parent()) || each.parent().equals(CLIENT_SPAN));
    }

    private static void isOneTree(List<Received> trace) {
        Received root = trace.stream().filter(each -> each.parent().equals(CLIENT_SPAN)).findFirst().orElseThrow();
        isTheRequest(root);
        Map<String, Received> byId = trace.stream().collect(Collectors.toMap(Received::id, Function.identity()));
        for (Received each : trace) {
            if (!each.equals(root) && each.kind() == SpanKind.SPAN_KIND_SERVER) {
                isAResponse(each, Objects.requireNonNull(byId.get(each.parent())));
            } else if (!each.equals(root)) {
                isARequest(each, root);
            }
        }
        assertThat(trace).extracting(Received::kind).contains(SpanKind.SPAN_KIND_SERVER, SpanKind.SPAN_KIND_CLIENT,
                SpanKind.SPAN_KIND_INTERNAL);
        assertThat(trace).extracting(Received::name).contains("prepare", "accept");
    }

    private static void isTheRequest(Received root) {
        assertThat(root.node()).isEqualTo("alice");
        assertThat(root.kind()).isEqualTo(SpanKind.SPAN_KIND_SERVER);
        assertThat(root.name()).isEqualTo("PUT /kv/{key}");
        assertThat(root.says("http.request.method")).isEqualTo("PUT");
        assertThat(root.says("http.route")).isEqualTo("/kv/{key}");
        assertThat(root.says("http.response.status_code")).isEqualTo("204");
    }

    private static void isARequest(Received request, Received root) {
        assertThat(request.node()).isEqualTo("alice");
        assertThat(request.parent()).isEqualTo(root.id());
        assertThat(request.says("rpc.method")).isEqualTo(request.name());
        assertThat(request.says("rpc.response.status_code")).isEqualTo("answered");
    }

    private static void isAResponse(Received reply, Received request) {
        assertThat(reply.node()).isIn("bob", "carol");
        assertThat(request.kind()).isEqualTo(SpanKind.SPAN_KIND_CLIENT);
        assertThat(reply.name()).isEqualTo(request.name());
        assertThat(reply.says("rpc.response.status_code")).isIn("promised", "accepted");
    }
}
