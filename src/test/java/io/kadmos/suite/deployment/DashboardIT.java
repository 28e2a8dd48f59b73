package io.kadmos.suite.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.testing.Tool;

/** Evaluates the dashboard's queries with promtool, for two clusters and a Spring application with one job name. */
@Tag("long")
final class DashboardIT {

    private static final JsonMapper JSON = new JsonMapper();
    private static final Path DASHBOARD = Path.of("charts/kadmos/files/dashboard.json");
    private static final List<String> OF_EVERY_SPRING_APPLICATION = List.of("HTTP responses", "Volume usage", "CPU",
            "Heap", "Garbage collection");

    @TempDir
    private Path directory;
    private final List<Map<String, String>> series = new ArrayList<>();
    private final List<Map<String, Object>> checks = new ArrayList<>();
    /** The label {@code cluster} of the series that are added next. If empty, they lack it. */
    private String kubernetes = "";

    @Test
    void aHealthyClusterHidesNoOutageOfAnother() throws Exception {
        node("staging", "a", 1, 0, "x30");
        node("production", "b", 0, 4096, "x30");

        expect(query("Ready nodes", ".*"), 0);
        expect(query("Slots without a quorum", ".*"), 4096);
        expect(query("Ready nodes", "staging"), 1);
        expect(query("Slots without a quorum", "staging"), 0);
        expect(query("Keys", ".*"), 20);
        evaluate();
    }

    @Test
    void aHealthyClusterHidesNoOutageInAnotherKubernetesCluster() throws Exception {
        kubernetes = "east";
        node("production", "a", 1, 0, "x30");
        kubernetes = "west";
        node("production", "a", 0, 4096, "x30");

        expect(query("Ready nodes", ".*"), 0);
        expect(query("Slots without a quorum", ".*"), 4096);
        expect(query("Keys", ".*"), 20);
        expect(query("Ready nodes", "east", ".*"), 1);
        expect(query("Slots without a quorum", "east", ".*"), 0);
        evaluate();
    }

    @Test
    void everyQueryFollowsTheChoiceOfCluster() {
        JsonNode dashboard = JSON.readTree(DASHBOARD);
        assertThat(dashboard.at("/templating/list").findValuesAsString("name")).contains("cluster");
        assertThat(dashboard.findValuesAsString("expr")).isNotEmpty()
                .allSatisfy(query -> assertThat(query).contains("$cluster").doesNotContain("{job=", "(job,"));
    }

    @Test
    void readinessIsGreenOnlyForANodeThatIsReady() throws Exception {
        List<String> reasons = List.of("isolated", "storage-full", "ready");
        for (String current : reasons) {
            reasons.forEach(reason -> add("kadmos_readiness", current, "a", "reason='" + reason + "'",
                    reason.equals(current) ? "1x30" : "0x30"));
            expect("count(" + query("Readiness", current) + ")", 1);
            expect("sum(" + query("Readiness", current) + ")", reasons.indexOf(current));
        }

        assertThat(panel("Readiness").at("/fieldConfig/defaults/thresholds/steps"))
                .map(step -> step.get("color").asString() + " from " + step.get("value"))
                .containsExactly("red from null", "orange from 1", "green from 2");
        evaluate();
    }

    @Test
    void theFreeSpaceHasAnAxisOfItsOwn() {
        JsonNode panel = panel("Stored data");
        JsonNode override = panel.at("/fieldConfig/overrides/0");
        assertThat(override.path("properties").toString()).contains("\"custom.axisPlacement\",\"value\":\"right\"");
        assertThat(panel.get("targets")).filteredOn(each -> each.get("refId").equals(override.at("/matcher/options")))
                .singleElement().asString().contains("kadmos_storage_free_bytes");
    }

    @Test
    void aClusterWithoutARunningNodeCountsAsNotReady() throws Exception {
        node("staging", "a", 1, 0, "x30");
        node("production", "b", 1, 0, "x3");

        expect(query("Ready nodes", ".*"), 0);
        evaluate();
    }

    @Test
    void showsNoOtherSpringApplication() throws Exception {
        node("production", "a", 1, 0, "x30");
        for (String instance : List.of("a", "shop")) {
            Stream.of("http_server_requests_seconds_count", "disk_free_bytes", "disk_total_bytes", "process_cpu_usage",
                    "jvm_memory_used_bytes", "jvm_gc_pause_seconds_sum")
                    .forEach(name -> add(name, "production", instance, "area='heap',status='" + instance + "'",
                            "1+1x30"));
        }

        for (String title : OF_EVERY_SPRING_APPLICATION) {
            expect("count(" + query(title, ".*") + ")", 1);
        }
        evaluate();
    }

    @Test
    void showsTheLoadOfClientsAndTheLastBackupAfterARestart() throws Exception {
        Map.of("requests", "Requests by client", "operations", "Operations by client", "refusals", "Refused clients")
                .forEach((name, title) -> {
                    add("kadmos_client_" + name + "_total", "production", "a", "", "0+60x30");
                    expect("round(" + query(title, ".*") + ")", 1);
                });
        add("kadmos_backup_last_complete_timestamp_seconds", "production", "a", "", "0 60 0x28");
        add("kadmos_backup_last_complete_timestamp_seconds", "staging", "b", "", "0x30");

        expect(query("Age of the last backup", ".*"), 19 * 60);
        evaluate();
    }

    /** A cluster of one node with ten keys. */
    private void node(String namespace, String instance, int ready, int withoutQuorum, String minutes) {
        add("kadmos_node_info", namespace, instance, "", 1 + minutes);
        add("kadmos_readiness", namespace, instance, "reason='ready'", ready + minutes);
        add("kadmos_nodes", namespace, instance, "state='active'", 1 + minutes);
        add("kadmos_slots_without_quorum", namespace, instance, "", withoutQuorum + minutes);
        add("kadmos_slots", namespace, instance, "", 4096 + minutes);
        add("kadmos_slots_held", namespace, instance, "", 4096 + minutes);
        add("kadmos_storage_keys", namespace, instance, "", 10 + minutes);
    }

    private void add(String name, String namespace, String instance, String labels, String values) {
        String cluster = kubernetes.isEmpty() ? "" : "cluster='" + kubernetes + "',";
        series.add(Map.of("series", "%s{%sjob='kadmos',namespace='%s',instance='%s',%s}".formatted(name, cluster,
                namespace, instance, labels), "values", values));
    }

    private void expect(String query, int value) {
        checks.add(Map.of("expr", query, "eval_time", "20m", "exp_samples",
                List.of(Map.of("labels", "{}", "value", value))));
    }

    private static String query(String title, String namespace) {
        return query(title, ".*", namespace);
    }

    private static String query(String title, String cluster, String namespace) {
        return panel(title).at("/targets/0/expr").asString().replace("$__rate_interval", "5m").replace("$__range", "1h")
                .replace("$cluster", cluster).replace("$job", "kadmos").replace("$namespace", namespace);
    }

    private static JsonNode panel(String title) {
        return JSON.readTree(DASHBOARD).get("panels").valueStream()
                .filter(each -> each.get("title").asString().equals(title)).findFirst().orElseThrow();
    }

    private void evaluate() throws Exception {
        Path file = Files.writeString(directory.resolve("test.yml"), JSON.writeValueAsString(
                Map.of("tests",
                        List.of(Map.of("interval", "1m", "input_series", series, "promql_expr_test", checks)))));
        Tool.Result result = Tool.named("promtool").run("test", "rules", file.toString());
        assertThat(result.status()).as(result.output()).isZero();
    }
}
