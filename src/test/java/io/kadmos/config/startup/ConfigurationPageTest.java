package io.kadmos.config.startup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

import io.kadmos.GeneratedPage;

/** Generates the configuration reference from the setting metadata and {@code application.yml}. */
final class ConfigurationPageTest {

    private static final Pattern LINE = Pattern.compile("(\\S.{0,95}|\\S+)(?: +|$)");
    /** Words of a plain-text description that Markdown should show as code. */
    private static final Pattern CODE = Pattern
            .compile("(?<![^ (])(?:kadmos\\.|server\\.|docs/|https?://|\\*|[A-Z]+_)(?:\\S*[^\\s.,;)])?");

    private final Map<String, String> defaults = SettingNames.defaults();

    @Test
    void isUpToDate() throws IOException {
        List<SettingMetadata> settings = SettingMetadata.read().stream()
                .filter(each -> each.name().startsWith("kadmos.")).distinct()
                .sorted(Comparator.comparing(SettingMetadata::name)).toList();
        assertThat(settings).map(SettingMetadata::name).containsExactlyInAnyOrderElementsOf(
                defaults.keySet().stream().filter(name -> name.startsWith("kadmos.")).toList());

        GeneratedPage.check(Path.of("docs/reference/configuration.md"),
                Files.readString(Path.of("src/test/resources/reference/configuration.md")).replace("\r\n", "\n")
                        .replace("{{kadmos}}", settings.stream().map(this::section).collect(Collectors.joining("\n")))
                        .replace("{{spring}}", springTable()));
    }

    private String section(SettingMetadata setting) {
        assertThat(setting.summary()).as(setting.name()).endsWith(".");
        String reason = setting.reason().map(text -> ". " + text).orElse("");
        return "### `" + setting.name() + "`\n\n" + wrap(setting.summary(), "\n") + "\n"
                + "- " + wrap("Default: " + defaultOf(setting.name()) + reason, "\n  ")
                + setting.range().map(range -> "- " + wrap("Range: " + range, "\n  ")).orElse("");
    }

    /** One row for each setting that has a comment above it, or above one of its parents. */
    private String springTable() throws IOException {
        StringBuilder table = new StringBuilder("| Setting | Default | Notes |\n|---|---|---|\n");
        List<String> path = new ArrayList<>();
        List<String> comment = new ArrayList<>();
        for (String line : Files.readAllLines(Path.of("src/main/resources/application.yml"))) {
            String text = line.strip();
            if (text.startsWith("# ")) {
                comment.add(text.substring(2));
            } else if (text.isEmpty() || text.startsWith("- ")) {
                comment.clear();
            } else {
                path.subList(line.indexOf(text) / 2, path.size()).clear();
                path.add(text.substring(0, text.indexOf(':')));
                String name = String.join(".", path);
                if (defaults.containsKey(name)) {
                    table.append(row(name, String.join(" ", comment)));
                    comment.clear();
                }
            }
        }
        return table.toString();
    }

    private String row(String name, String notes) {
        return notes.isEmpty() || name.matches("(kadmos|logging\\.level\\.(org|io\\.opentelemetry))\\..*")
                ? ""
                : "| `" + name + "` | " + defaultOf(name) + " | " + notes + " |\n";
    }

    private String defaultOf(String name) {
        String value = defaults.getOrDefault(name, "");
        return value.isEmpty() ? "empty" : "`" + value + "`";
    }

    private static String wrap(String text, String separator) {
        return LINE.matcher(CODE.matcher(text).replaceAll("`$0`")).results().map(line -> line.group(1))
                .collect(Collectors.joining(separator, "", "\n"));
    }
}
