package io.kadmos.chart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kubernetes.client.openapi.models.V1ConfigMap;
import io.kubernetes.client.openapi.models.V1EnvVar;
import io.kubernetes.client.openapi.models.V1Service;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.yaml.snakeyaml.Yaml;

import io.kadmos.format.Json;

/** Tests the chart's values: which are rejected, which are documented, and which files they enable. */
@NullUnmarked // Any field of an API object may be null; a test that dereferences a missing field fails.
@Tag("long")
final class ChartValuesTest {

    /** Keys whose content Kubernetes or the user defines. */
    private static final List<String> OPAQUE = List.of("resources", "podSecurityContext", "containerSecurityContext",
            "metrics.dashboards.labels", "startupProbe", "livenessProbe", "readinessProbe", "global");
    private static final Pattern KEY = Pattern.compile("( *)(\\w+):");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            replicas                      | 3        | at '': additional properties 'replicas' not allowed
            peer.secret                   | x        | at '/peer': additional properties 'secret' not allowed
            replicaCount                  | three    | at '/replicaCount': got string, want integer
            replicaCount                  | -1       | at '/replicaCount': minimum: got -1, want 0
            cluster.founders              | 1        | cluster.founders must be at least 2 with several replicas
            podManagementPolicy           | Ordered  | at '/podManagementPolicy': value must be one of 'Parallel'
            service.type                  | Cluster  | at '/service/type': value must be one of 'ClusterIP', 'NodePort'
            containerPorts.http           | 80       | at '/containerPorts/http': minimum: got 80, want 1,024
            scaleDownDetection.drainTimeout | soon   | at '/scaleDownDetection/drainTimeout': 'soon' does not match
            persistence.accessModes[0]    | ReadOnlyMany | at '/persistence/accessModes/0': value must be one of
            persistence.size              | big      | at '/persistence/size': 'big' does not match pattern
            readinessProbe.terminationGracePeriodSeconds | 5 | at '/readinessProbe/terminationGracePeriodSeconds': false
            tls.enabled                   | true     | at '/tls/existingSecret': minLength: got 0, want 1
            tls.certManager.enabled       | true     | at '/tls/certManager/issuerRef': missing property 'name'
            backup.keep                   | 0        | at '/backup/keep': minimum: got 0, want 1
            httpRoute.enabled             | true     | at '/httpRoute/parentRefs': minItems: got 0, want 1
            auth.tokens[0].name           | web      | at '/auth/tokens/0': missing properties 'sha256', 'rules'
            """)
    void refusesBadValuesAndSaysWhich(String key, String value, String message) {
        assertThatThrownBy(() -> RenderedChart.of(Map.of(key, value))).hasMessageContaining(message);
    }

    @Test
    void aCommentDescribesEveryValueOrItsSection() throws IOException {
        Path file = RenderedChart.CHART.resolve("values.yaml");
        List<String> commented = commentedKeys(Files.readAllLines(file));
        assertThat(keys("", new Yaml().load(Files.readString(file)))).hasSizeGreaterThan(80)
                .filteredOn(key -> commented.stream().noneMatch(section -> (key + ".").startsWith(section + ".")))
                .isEmpty();
    }

    @Test
    void hasASchemaForEveryValueAndForNoOther() throws IOException {
        Map<String, Object> schema = new Yaml()
                .load(Files.readString(RenderedChart.CHART.resolve("values.schema.json")));
        Map<String, Object> values = new Yaml().load(Files.readString(RenderedChart.CHART.resolve("values.yaml")));
        assertThat(values).as("a default for the condition would override the tags of a parent chart")
                .doesNotContainKey("enabled");
        values.put("enabled", true);
        assertThat(properties(schema).keySet()).isEqualTo(values.keySet());
        assertThat(schema).containsEntry("additionalProperties", false);
    }

    @Test
    void givesNodesNoSettingThatTheyDoNotHave() throws IOException {
        Map<String, Object> settings = new Yaml()
                .load(Files.readString(Path.of("src", "main", "resources", "application.yml")));
        List<String> known = keys("", settings).stream()
                .map(key -> key.replace("-", "").replace('.', '_').toUpperCase(Locale.ROOT)).toList();
        for (String file : List.of("bare.yaml", "existing-secrets.yaml", "everything.yaml")) {
            assertThat(RenderedChart.ofFile(file).node().getEnv()).extracting(V1EnvVar::getName)
                    .filteredOn(name -> name.startsWith("KADMOS_")).isNotEmpty().isSubsetOf(known);
        }
    }

    @Test
    void theAlertForCertificatesHasTheChosenThreshold() throws IOException {
        assertThat(RenderedChart.render(
                RenderedChart.commandWith("everything.yaml").set("metrics.prometheusRule.certificateExpiryDays", 5))
                .custom("PrometheusRule").toString()).contains("}) < 5 * 86400 and", "expires within 5 days")
                .doesNotContain("14 days");
    }

    /** Grafana offers its default data source only if both fields have this value. */
    @Test
    void theDashboardOpensWithTheDefaultDataSource() throws IOException {
        Json dashboard = Json.parse(Files.readString(RenderedChart.CHART.resolve("files/dashboard.json")))
                .orElseThrow();
        assertThat(dashboard.object("templating").list("list", Json.class).getFirst().object("current"))
                .hasToString("{\"text\":\"default\",\"value\":\"default\"}");
    }

    @Test
    void shipsTheRulesAndTheDashboard() throws IOException {
        RenderedChart chart = RenderedChart.ofFile("everything.yaml");
        Map<String, Object> rules = new Yaml()
                .load(Files.readString(RenderedChart.CHART.resolve("files/alerts.yml"))
                        .replace("cronjob=\"kadmos-backup\"", "namespace=\"prod\", cronjob=\"store-backup\""));
        assertThat(chart.custom("PrometheusRule")).containsEntry("spec", rules);
        assertThat(chart.one(V1ConfigMap.class, "store-dashboard").getData().get("kadmos.json").strip())
                .isEqualTo(Files.readString(RenderedChart.CHART.resolve("files/dashboard.json")).strip());
        assertThat(chart.one(V1ConfigMap.class, "extra-text").getData()).containsEntry("release", "kadmos");
    }

    @Test
    void monitorsEveryPodThroughTheHeadlessService() throws IOException {
        RenderedChart chart = RenderedChart.ofFile("everything.yaml");
        Map<String, String> labels = RenderedChart.metadata(chart.one(V1Service.class, "store-headless")).getLabels();
        assertThat(chart.custom("ServiceMonitor")).extractingByKey("spec").extracting("selector.matchLabels")
                .satisfies(selector -> assertThat(labels.entrySet().containsAll(((Map<?, ?>) selector).entrySet()))
                        .isTrue());
        assertThat(RenderedChart.metadata(chart.one(V1Service.class, "store")).getLabels())
                .doesNotContainKey("app.kubernetes.io/component");
    }

    @Test
    void monitorsEveryPodDirectly() throws IOException {
        RenderedChart chart = RenderedChart.ofFile("everything.yaml");
        assertThat(chart.custom("PodMonitor")).extractingByKey("spec").extracting("selector.matchLabels")
                .isEqualTo(chart.statefulSet().getSpec().getSelector().getMatchLabels());
        assertThat(chart.custom("PodMonitor").toString()).contains("port=management, path=/actuator/prometheus");
    }

    /** The dotted paths of the keys that directly follow a comment. */
    private static List<String> commentedKeys(List<String> lines) {
        List<String> commented = new ArrayList<>();
        List<String> path = new ArrayList<>();
        for (int i = 1; i < lines.size(); i++) {
            Matcher key = KEY.matcher(lines.get(i));
            if (key.lookingAt()) {
                path.subList(key.group(1).length() / 2, path.size()).clear();
                path.add(key.group(2));
                if (lines.get(i - 1).strip().startsWith("#")) {
                    commented.add(String.join(".", path));
                }
            }
        }
        return commented;
    }

    @SuppressWarnings("unchecked")
    private static List<String> keys(String prefix, Map<String, Object> values) {
        List<String> keys = new ArrayList<>();
        values.forEach((key, value) -> {
            String path = prefix + key;
            if (value instanceof Map<?, ?> inner && !inner.isEmpty() && !OPAQUE.contains(path)) {
                keys.addAll(keys(path + ".", (Map<String, Object>) value));
            } else {
                keys.add(path);
            }
        });
        return keys;
    }

    @SuppressWarnings("unchecked")
    private static Map<String, Object> properties(Map<String, Object> schema) {
        return (Map<String, Object>) schema.getOrDefault("properties", Map.of());
    }
}
