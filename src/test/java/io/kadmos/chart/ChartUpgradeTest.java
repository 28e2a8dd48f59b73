package io.kadmos.chart;

import static org.assertj.core.api.Assertions.assertThat;

import io.kubernetes.client.openapi.models.V1ConfigMap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import io.kadmos.testing.ReleasedFiles;

/**
 * Upgrades from released charts. {@code helm upgrade --reuse-values} replaces the chart's {@code values.yaml} with the
 * values of the installed release, so every value that was added later is missing.
 */
@Tag("long")
final class ChartUpgradeTest {

    private static final Path VALUES = Path.of("src", "test", "resources", "chart");
    private static final Path RELEASED = VALUES.resolve("released");

    @TempDir
    private Path directory;

    static List<Path> releasedValues() throws IOException {
        return ReleasedFiles.oldestFirst(RELEASED);
    }

    /** Fails for a new value unless the templates treat its absence as its default. */
    @ParameterizedTest
    @MethodSource("releasedValues")
    void rendersMissingValuesAsTheirDefaults(Path released) throws IOException {
        Path reused = directory.resolve("reused");
        Path current = directory.resolve("current");
        RenderedChart.copyTo(reused);
        RenderedChart.copyTo(current);
        Files.copy(released, reused.resolve("values.yaml"), StandardCopyOption.REPLACE_EXISTING);

        for (Path given : List.of(released, VALUES.resolve("bare.yaml"), VALUES.resolve("everything.yaml"),
                VALUES.resolve("existing-secrets.yaml"))) {
            assertThat(comparable(RenderedChart.command(reused).withValuesFile(given))).as("with %s", given)
                    .isEqualTo(comparable(
                            RenderedChart.command(current).withValuesFile(released).withValuesFile(given)));
        }
    }

    @Test
    void hasTheChartOfThePreviousVersion() throws IOException {
        String[] version = Files.readAllLines(RenderedChart.CHART.resolve("Chart.yaml")).stream()
                .filter(line -> line.startsWith("version: ")).findFirst().orElseThrow().split("[ .]", -1);
        String previous = version[1] + "." + (Integer.parseInt(version[2]) - 1) + ".0";
        assertThat(RELEASED.resolve(previous + ".yaml")).exists();
        assertThat(VALUES.resolve("packages").resolve("kadmos-" + previous + ".tgz")).exists();
    }

    @Test
    void warnsThatTokensProtectNothingWithoutEncryption() throws IOException {
        assertThat(notes(Map.of("peer.encryption.enabled", false))).contains("WARNING", "tokens protect nothing");
        assertThat(notes(Map.of("peer.encryption.enabled", false, "auth.enabled", false, "tls.enabled", true,
                "tls.existingSecret", "web", "tls.clientAuth", "need")))
                .contains("client certificates protect nothing");
        assertThat(notes(Map.of())).doesNotContain("WARNING");
    }

    /** The policy of a StatefulSet cannot be changed, so a release that has it could never be upgraded. */
    @Test
    void acceptsOrderedReadyWithAWarning() throws IOException {
        assertThat(notes(Map.of("podManagementPolicy", "OrderedReady"))).contains("WARNING", "OrderedReady");
    }

    @Test
    void theNotesNameTheTransportThatTraefikNeedsWithTls() throws IOException {
        assertThat(notes(Map.of("tls.enabled", true, "tls.existingSecret", "web", "ingress.enabled", true,
                "ingress.tlsSecret", "web", "ingress.ingressClassName", "traefik")))
                .contains("ingress.traefikTransport.enabled");
    }

    @Test
    void theNotesGiveCurlTheCertificates() throws IOException {
        assertThat(notes(Map.of("tls.enabled", true, "tls.existingSecret", "web", "tls.clientAuth", "need")))
                .contains("get secret web", "--cacert ", "--cert ", "--key ", "--connect-to ");
    }

    /** {@code helm template} prints no notes, so a copy of the chart puts them into a ConfigMap. */
    private String notes(Map<String, ?> values) throws IOException {
        Path chart = Files.createTempDirectory(directory, "chart");
        RenderedChart.copyTo(chart);
        Files.writeString(chart.resolve("templates").resolve("notes.yaml"), """
                apiVersion: v1
                kind: ConfigMap
                metadata: { name: notes }
                data: { text: {{ include (print .Template.BasePath "/NOTES.txt") . | toJson }} }
                """);
        HelmTemplate command = RenderedChart.command(chart);
        values.forEach(command::set);
        return Objects.toString(RenderedChart.render(command).one(V1ConfigMap.class, "notes").getData());
    }

    /**
     * The manifests without the probes' grace period. Version 0.1.0 sets no such period, and its pod grace period of
     * five minutes is short enough.
     */
    private static List<String> comparable(HelmTemplate command) throws IOException {
        return command.call().lines().filter(line -> !line.matches(" +terminationGracePeriodSeconds: 60")).toList();
    }
}
