package io.kadmos.chart;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.core.JsonPointer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import io.kadmos.testing.ReleasedFiles;
import io.kadmos.testing.Tool;

/**
 * Sets each value of the chart to null, to empty, and to text that YAML reads as something else. The chart must render
 * valid objects, or refuse the value by its name. It must not refuse what the last release renders validly.
 */
@Tag("long")
final class GeneratedValuesTest {

    private static final JsonMapper JSON = new JsonMapper();
    private static final Path VALUES = Path.of("src", "test", "resources", "chart");
    /** A boolean, a number and null, each of which is a valid name in Kubernetes. */
    private static final List<String> NAMES = List.of("on", "123", "null");
    /** A boolean, null, and syntax. Quotes that protect the first two protect a number as well. */
    private static final List<String> TEXTS = List.of("on", "null", "-", "/a: #b");

    enum Position {
        ALONE, BELOW_A_PARENT
    }

    private record Change(JsonPointer path, JsonNode value) {}

    /** The manifests, or else Helm's error. */
    private record Result(boolean isRefused, String text) {}

    @TempDir
    private Path directory;

    @BeforeEach
    void copyTheCharts() throws Exception {
        RenderedChart.copyTo(chart("current"));
        Tool.named("tar").run("-xzf", ReleasedFiles.oldestFirst(VALUES.resolve("packages")).getLast().toString(), "-C",
                Files.createDirectories(directory.resolve("released/charts")).toString()).succeeded();
        for (String version : List.of("current", "released")) {
            // Turns the hooks into ordinary objects, so that they are rendered.
            replace(chart(version).resolve("templates/_jobs.tpl"), "helm.sh/hook(?=\")", "events");
            replace(chart(version).resolve("templates/tests/smoke.yaml"), "helm.sh/hook(?=[:\"])", "events");
            Files.writeString(directory.resolve(version).resolve("Chart.yaml"), """
                    {apiVersion: v2, name: parent, version: 1.0.0,
                     dependencies: [{name: kadmos, version: '*', condition: kadmos.enabled}]}
                    """);
            // No value changes the dashboard or the rules, and their size would dominate the time.
            Files.writeString(chart(version).resolve("files/dashboard.json"), "{}");
            Files.writeString(chart(version).resolve("files/alerts.yml"),
                    "groups:\n  - rules:\n      - annotations:\n          runbook_url: docs/troubleshooting.md\n");
        }
    }

    /**
     * Only the first run tries every value, to save time. A parent chart changes how Helm treats null, but not text,
     * and a feature that is off uses no text.
     *
     * @param tried a regular expression for the JSON of the values to try
     */
    @ParameterizedTest
    @CsvSource({"ALONE, all-features.yaml, .*", "BELOW_A_PARENT, all-features.yaml, null|\"on\"",
            "ALONE, bare.yaml, null"})
    void rendersValidObjectsOrNamesTheValue(Position position, String file, String tried) throws IOException {
        ObjectNode base = read(VALUES.resolve(file));
        List<Change> changes = changes(JsonPointer.empty(), read(RenderedChart.CHART.resolve("values.yaml")))
                .filter(change -> change.value().toString().matches(tried)).toList();
        assertThat(changes).hasSizeGreaterThan(150);
        List<String> faults = new ArrayList<>();
        for (Change change : changes) {
            ObjectNode values = base.deepCopy();
            values.withObject(change.path().head()).set(change.path().last().getMatchingProperty(), change.value());
            fault(position, values, change).ifPresent(fault -> faults.add(change + ": " + fault));
        }
        assertThat(String.join("\n", faults)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void keepsTheNamesOfTheReleaseAndTheNamespaceAsText(Position position) throws IOException {
        for (String file : List.of("all-features.yaml", "bare.yaml", "existing-secrets.yaml")) {
            for (String name : NAMES) {
                for (String override : List.of("nameOverride", "fullnameOverride")) {
                    Result result = render("current", position, read(VALUES.resolve(file)).put(override, name), name);
                    assertThat(result.isRefused()).as(result.text()).isFalse();
                    assertThat(ManifestFaults.of(result.text(), false)).as("%s as %s", file, name).isEmpty();
                }
            }
        }
    }

    private Optional<String> fault(Position position, ObjectNode values, Change change) throws IOException {
        Result result = render("current", position, values, RenderedChart.RELEASE);
        if (!result.isRefused()) {
            return ManifestFaults.of(result.text(), change.value().isNull()).stream().findFirst();
        }
        boolean isDeliberate = result.text().contains("specifications of the schema")
                || result.text().contains("execution error at");
        if (!isDeliberate || !result.text().contains(change.path().last().getMatchingProperty())) {
            return Optional.of("is not refused by its name: " + result.text());
        }
        Result released = render("released", position, values, RenderedChart.RELEASE);
        return released.isRefused() || !ManifestFaults.of(released.text(), change.value().isNull()).isEmpty()
                ? Optional.empty()
                : Optional.of("was valid, and is refused: " + result.text());
    }

    /** An empty map is left out, because Helm merges it with the default. */
    private static Stream<Change> changes(JsonPointer section, JsonNode defaults) {
        return defaults.propertyStream().flatMap(entry -> {
            JsonPointer path = section.appendProperty(entry.getKey());
            List<JsonNode> values = new ArrayList<>(List.of(JSON.nullNode(), JSON.stringNode("")));
            if (entry.getValue().isString()) {
                TEXTS.stream().map(JSON::stringNode).forEach(values::add);
            } else if (entry.getValue().isArray()) {
                values.add(JSON.createArrayNode());
                values.add(JSON.createArrayNode().add(TEXTS.getFirst()));
            }
            return Stream.concat(values.stream().map(value -> new Change(path, value)),
                    changes(path, entry.getValue()));
        });
    }

    private Result render(String version, Position position, ObjectNode values, String name) throws IOException {
        Path parent = directory.resolve(version);
        HelmTemplate command = new HelmTemplate(position == Position.ALONE ? chart(version) : parent, name, name);
        if (position == Position.ALONE) {
            command.withValuesFile(Files.writeString(directory.resolve("given.yaml"), values.toString()));
        } else {
            ObjectNode all = JSON.createObjectNode().set("kadmos", values.deepCopy().without("global"));
            all.setAll(values.deepCopy().retain("global"));
            Files.writeString(parent.resolve("values.yaml"), all.toString());
        }
        try {
            return new Result(false, command.call());
        } catch (IllegalStateException e) {
            return new Result(true, String.valueOf(e.getMessage()));
        }
    }

    private Path chart(String version) {
        return directory.resolve(version).resolve("charts").resolve("kadmos");
    }

    private static ObjectNode read(Path file) throws IOException {
        Map<String, Object> values = new Yaml().load(Files.readString(file));
        return JSON.valueToTree(values);
    }

    private static void replace(Path file, String regex, String replacement) throws IOException {
        Files.writeString(file, Files.readString(file).replaceAll(regex, replacement));
    }
}
