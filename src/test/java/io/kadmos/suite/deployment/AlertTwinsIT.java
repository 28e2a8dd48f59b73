package io.kadmos.suite.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.convert.DurationStyle;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import io.kadmos.testing.Tool;

/**
 * Runs every unit test of the alerts beside a healthy twin, whose series differ in one label. The twin must neither
 * hide an alert nor cause one.
 */
@Tag("long")
final class AlertTwinsIT {

    private static final JsonMapper JSON = new JsonMapper();
    private static final Path RULES = Path.of("charts/kadmos/files/alerts.yml");
    private static final Path TESTS = Path.of("src/test/prometheus");
    private static final Pattern GROUPING = Pattern.compile("\\b(by|on) \\([^)]*\\)");
    private static final String PLENTY = "1000000000000";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"alerts.test.yml, cluster", "alerts.test.yml, namespace", "backups.test.yml, cluster",
            "backups.test.yml, namespace", "rates.test.yml, cluster"})
    void aHealthyTwinChangesNoAlert(String name, String label) throws Exception {
        // To YAML, a series such as 0x20 is a hexadecimal number.
        Map<String, Object> original = new Yaml()
                .load(Files.readString(TESTS.resolve(name)).replaceAll("(?m)(?<=values: )0x\\d+$", "'$0'"));
        ObjectNode file = JSON.valueToTree(original);
        file.putArray("rule_files").add(RULES.toAbsolutePath().toString());
        file.required("tests").forEach(test -> addTwin(test, label));

        Tool.Result result = Tool.named("promtool").run("test", "rules",
                Files.writeString(directory.resolve(name), file.toString()).toString());
        assertThat(result.status()).as(result.output()).isZero();
    }

    /** A twin has the same metrics as the original, so it cannot reveal a match with a metric that only it has. */
    @Test
    void everyAggregationAndMatchKeepsTheClustersApart() throws IOException {
        assertThat(GROUPING.matcher(Files.readString(RULES)).results().map(MatchResult::group)).isNotEmpty()
                .allSatisfy(grouping -> assertThat(grouping).contains("cluster", "namespace"));
    }

    /** The original keeps its labels, so its expectations stay as they are. To PromQL, an absent label is a value. */
    private static void addTwin(JsonNode test, String label) {
        Duration interval = DurationStyle.detectAndParse(test.required("interval").asString());
        long steps = test.findValuesAsString("eval_time").stream().map(DurationStyle::detectAndParse)
                .mapToLong(time -> time.dividedBy(interval)).max().orElseThrow() + 1;
        ArrayNode input = (ArrayNode) test.required("input_series");
        for (String series : List.copyOf(input.findValuesAsString("series"))) {
            String twin = series.contains(label + "=\"")
                    ? series.replace(label + "=\"", label + "=\"twin-")
                    : series.replace("{", "{" + label + "=\"twin\", ");
            input.addObject().put("series", twin).put("values", healthy(series, interval.toSeconds()) + "x" + steps);
        }
    }

    /** The first value and the increment of a series in a healthy cluster. */
    private static String healthy(String series, long stepSeconds) {
        return switch (series.substring(0, series.indexOf('{'))) {
            case "kadmos_readiness" -> series.contains("reason=\"ready\"") ? "1" : "0";
            case "up", "kadmos_node_info", "kadmos_zones", "kadmos_storage_bytes" -> "1";
            case "disk_free_bytes", "disk_total_bytes", "kadmos_prefix_limit_bytes", "ssl_chain_expiry_seconds",
                    "kadmos_auth_next_token_expiry_timestamp_seconds", "kadmos_auth_file_hash",
                    "kube_cronjob_next_schedule_time" ->
                PLENTY;
            case "kadmos_backup_last_complete_timestamp_seconds", "kadmos_backup_last_consistent_timestamp_seconds",
                    "kube_cronjob_status_last_successful_time", "kube_cronjob_status_last_schedule_time" ->
                "0+" + stepSeconds;
            case "kadmos_kv_operations_seconds_bucket", "kadmos_storage_sync_seconds_bucket" -> "0+" + PLENTY;
            case "kadmos_kv_operations_seconds_count" ->
                series.matches(".*(not-applied|unknown).*") ? "0" : "0+" + PLENTY;
            default -> "0";
        };
    }
}
