package io.kadmos.contract;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The values that the Helm chart accepts, and its alerts. */
final class ChartNames {

    private ChartNames() {}

    static List<String> collect(Path chart) throws IOException {
        JsonMapper json = new JsonMapper();
        List<String> names = new ArrayList<>();
        JsonNode schema = json.readTree(chart.resolve("values.schema.json"));
        SchemaNames.ofSchema(schema, schema).forEach(value -> names.add("chart-value " + value));
        Object alerts = new Yaml().load(Files.readString(chart.resolve("files").resolve("alerts.yml")));
        json.valueToTree(alerts).findValuesAsString("alert").forEach(alert -> names.add("alert " + alert));
        return names;
    }
}
