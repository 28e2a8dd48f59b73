package io.kadmos.chart;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Every alert links to its section of the troubleshooting page. */
@Tag("long")
final class RunbookTest {

    @Test
    void everyAlertLinksToItsHeading() throws IOException {
        List<String> page = Files.readAllLines(Path.of("docs", "troubleshooting.md"));
        assertThat(alerts("")).isNotEmpty().allSatisfy(alert -> {
            String name = alert.required("alert").asString();
            assertThat(runbook(alert)).isEqualTo("docs/troubleshooting.md#" + name.toLowerCase(Locale.ROOT));
            assertThat(page).contains("### " + name);
        });
    }

    @Test
    void usesTheConfiguredBaseUrl() throws IOException {
        assertThat(alerts("https://example.com/manual/")).isNotEmpty().map(RunbookTest::runbook)
                .allMatch(url -> url.startsWith("https://example.com/manual/troubleshooting.md#kadmos"));
    }

    private static String runbook(JsonNode alert) {
        return alert.requiredAt("/annotations/runbook_url").asString();
    }

    private static List<JsonNode> alerts(String baseUrl) throws IOException {
        JsonNode rule = new JsonMapper().valueToTree(RenderedChart.of(Map.of("metrics.prometheusRule.enabled", true,
                "metrics.prometheusRule.runbookBaseUrl", baseUrl)).custom("PrometheusRule"));
        return rule.requiredAt("/spec/groups").valueStream().flatMap(group -> group.required("rules").valueStream())
                .toList();
    }
}
