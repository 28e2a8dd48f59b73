package io.kadmos.chart;

import static org.assertj.core.api.Assertions.assertThat;

import io.kubernetes.client.custom.Quantity;
import io.kubernetes.client.openapi.models.V1EnvVar;
import io.kubernetes.client.openapi.models.V1LocalObjectReference;
import io.kubernetes.client.openapi.models.V1NetworkPolicy;
import io.kubernetes.client.openapi.models.V1PersistentVolumeClaim;
import io.kubernetes.client.openapi.models.V1Pod;
import io.kubernetes.client.openapi.models.V1PodDisruptionBudget;
import io.kubernetes.client.openapi.models.V1Secret;
import io.kubernetes.client.openapi.models.V1Service;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Values and surroundings that are usual with other charts. */
@NullUnmarked // Any field of an API object may be null; a test that dereferences a missing field fails.
@Tag("long")
final class ChartConventionsTest {

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"{}", "affinity: {nodeAffinity: {}}"})
    void podsPreferDifferentMachinesWithoutZoneLabels(String values) throws IOException {
        RenderedChart chart = render(values);
        assertThat(chart.nodePod().getAffinity().getPodAntiAffinity()
                .getPreferredDuringSchedulingIgnoredDuringExecution()).singleElement().satisfies(preference -> {
                    assertThat(preference.getPodAffinityTerm().getTopologyKey()).isEqualTo("kubernetes.io/hostname");
                    assertThat(preference.getPodAffinityTerm().getLabelSelector())
                            .isEqualTo(chart.statefulSet().getSpec().getSelector());
                });
    }

    @Test
    void keepsTheAntiAffinityOfTheUser() throws IOException {
        assertThat(render("affinity: {podAntiAffinity: {}}").nodePod().getAffinity().getPodAntiAffinity()
                .getPreferredDuringSchedulingIgnoredDuringExecution()).isNullOrEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, null, 1, ", "null, null, 1, ", "'\"\"', null, 1, ", "0, null, 0, ", "null, 0, , 0"})
    void theBudgetHasExactlyOneLimit(String maximum, String minimum, Integer maxUnavailable, Integer minAvailable)
            throws IOException {
        var budget = render("pdb: {maxUnavailable: %s, minAvailable: %s}".formatted(maximum, minimum))
                .one(V1PodDisruptionBudget.class, "kadmos").getSpec();
        assertThat(String.valueOf(budget.getMaxUnavailable())).isEqualTo(String.valueOf(maxUnavailable));
        assertThat(String.valueOf(budget.getMinAvailable())).isEqualTo(String.valueOf(minAvailable));
    }

    @ParameterizedTest
    @ValueSource(strings = {"[pull]", "[{name: pull}]", "pull", "[pull, {name: pull}]"})
    void isADependencyWithAConditionAndForeignGlobals(String secrets) throws IOException {
        RenderedChart.copyTo(directory.resolve("charts").resolve("kadmos"));
        Files.writeString(directory.resolve("Chart.yaml"), """
                {apiVersion: v2, name: shop, version: 1.0.0,
                 dependencies: [{name: kadmos, version: '*', alias: keyStore, condition: keyStore.enabled}]}
                """);
        Files.writeString(directory.resolve("values.yaml"), """
                global: {cattle: {clusterId: local}, imageRegistry: registry.example, imagePullSecrets: %s}
                keyStore: {enabled: true}
                """.formatted(secrets));

        RenderedChart chart = RenderedChart.render(RenderedChart.command(directory));
        assertThat(chart.names()).contains("StatefulSet kadmos-keystore");
        assertThat(chart.node().getImage()).startsWith("registry.example/kadmos:");
        assertThat(chart.nodePod().getImagePullSecrets()).map(V1LocalObjectReference::getName).containsExactly("pull");
    }

    @ParameterizedTest
    @ValueSource(strings = {"global:", "global: {imagePullSecrets: }", "image: {pullSecrets: }", "commonLabels:",
            "commonAnnotations:", "podLabels:", "podAnnotations:", "service: {annotations: }", "headlessService:",
            "tls:", "ingress:", "httpRoute:", "metrics:", "affinity:", "extraEnvVars:"})
    void aBlankSectionThatTurnsNothingOnIsLikeItsDefault(String values) throws IOException {
        assertThat(render(values)).isEqualTo(render("{}"));
    }

    @Test
    void labelsOfTheUserWinUnlessASelectorMatchesThem() throws IOException {
        RenderedChart chart = render("""
                commonLabels: {app.kubernetes.io/version: "", app.kubernetes.io/name: kadmos,
                  app.kubernetes.io/instance: other, app.kubernetes.io/component: database, release: a}
                podLabels: {app.kubernetes.io/name: other}
                backup: {enabled: true}
                metrics: {serviceMonitor: {enabled: true, labels: {release: b}}}
                """);
        assertThat(chart.statefulSet().getMetadata().getLabels()).containsEntry("app.kubernetes.io/version", "")
                .containsEntry("app.kubernetes.io/component", "database");
        assertThat(chart.statefulSet().getSpec().getTemplate().getMetadata().getLabels())
                .containsAllEntriesOf(chart.statefulSet().getSpec().getSelector().getMatchLabels());
        assertThat(chart.one(V1Service.class, "kadmos-headless").getMetadata().getLabels())
                .containsEntry("app.kubernetes.io/component", "headless")
                .containsEntry("app.kubernetes.io/instance", "kadmos");
        assertThat(chart.custom("ServiceMonitor")).extracting("metadata.labels.release").isEqualTo("b");
        assertThat(chart.one(V1Pod.class, "kadmos-smoke-test").getMetadata().getLabels()).as("no Service selects it")
                .doesNotContainKey("app.kubernetes.io/name");
    }

    @Test
    void aVariableOfTheUserReplacesOrExtendsThatOfTheChart() throws IOException {
        RenderedChart chart = render("""
                javaOptions: -Xss1m
                extraEnvVars:
                  - {name: KADMOS_NODE_ZONE, value: a}
                  - {name: JAVA_TOOL_OPTIONS, value: $(JAVA_TOOL_OPTIONS) -ea}
                """);
        assertThat(chart.node().getEnv()).map(V1EnvVar::getName).doesNotHaveDuplicates();
        assertThat(chart.setting("KADMOS_NODE_ZONE")).isEqualTo("a");
        assertThat(chart.setting("JAVA_TOOL_OPTIONS")).isEqualTo("-Xss1m -ea");
    }

    @Test
    void aReplacedVariableStaysTheSourceOfThoseThatReferToIt() throws IOException {
        RenderedChart chart = render("""
                javaOptions: -Xss1m
                extraEnvVars:
                  - {name: BETWEEN, value: $(KADMOS_NODE_ZONE) $(JAVA_TOOL_OPTIONS) $$(JAVA_TOOL_OPTIONS)}
                  - {name: KADMOS_NODE_ZONE, value: eu-$(KADMOS_NODE_ZONE)}
                  - {name: JAVA_TOOL_OPTIONS, value: -ea}
                """);
        List<V1EnvVar> all = chart.node().getEnv();
        List<String> sources = all.stream().filter(each -> String.valueOf(each.getValueFrom()).contains("/zone"))
                .map(V1EnvVar::getName).toList();
        assertThat(sources).hasSize(1);
        String source = sources.getFirst();
        assertThat(all).map(V1EnvVar::getName).doesNotHaveDuplicates().containsSubsequence(source, "BETWEEN",
                "KADMOS_NODE_ZONE");
        assertThat(chart.setting("KADMOS_NODE_ZONE")).isEqualTo("eu-$(" + source + ")");
        assertThat(chart.setting("BETWEEN")).isEqualTo("$(" + source + ") -Xss1m $$(JAVA_TOOL_OPTIONS)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'-'", "'\"\"'", "\"''\""})
    void aDashOrEmptyQuotesMeanNoStorageClass(String none) throws IOException {
        RenderedChart chart = render(
                "{persistence: {storageClass: %s}, backup: {enabled: true, persistence: {storageClass: %s}}}"
                        .formatted(none, none));
        assertThat(chart.statefulSet().getSpec().getVolumeClaimTemplates().getFirst().getSpec().getStorageClassName())
                .isEmpty();
        assertThat(chart.one(V1PersistentVolumeClaim.class, "kadmos-backup").getSpec().getStorageClassName()).isEmpty();
    }

    @Test
    void aTokenMayMonitor() throws IOException {
        assertThat(render("""
                secretsJob: {enabled: false}
                auth: {tokens: [{name: watch, sha256: %s, rules: [{prefix: "", allow: [monitor]}]}]}
                """.formatted("ab".repeat(32))).one(V1Secret.class, "kadmos-tokens").getStringData().get("tokens.yaml"))
                .contains("- monitor");
    }

    @Test
    void theTestPodRunsWhereJobsRunAndReachesTheManagementPort() throws IOException {
        RenderedChart chart = render("""
                nodeSelector: {disk: ssd}
                tolerations: [{operator: Exists}]
                jobs: {resources: {limits: {cpu: 1}}}
                networkPolicy: {managementFrom: [{namespaceSelector: {matchLabels: {name: monitoring}}}]}
                """);
        V1Pod test = chart.one(V1Pod.class, "kadmos-smoke-test");
        assertThat(test.getSpec().getNodeSelector()).containsEntry("disk", "ssd");
        assertThat(test.getSpec().getTolerations()).hasSize(1);
        assertThat(test.getSpec().getContainers().getFirst().getResources().getLimits())
                .containsEntry("cpu", new Quantity("1"));
        assertThat(chart.one(V1NetworkPolicy.class, "kadmos").getSpec().getIngress())
                .filteredOn(rule -> rule.getPorts().getFirst().getPort().toString().equals("management"))
                .flatMap(rule -> rule.getFrom()).filteredOn(peer -> peer.getPodSelector() != null).singleElement()
                .satisfies(peer -> assertThat(test.getMetadata().getLabels())
                        .containsAllEntriesOf(peer.getPodSelector().getMatchLabels()));
    }

    /** Renders the chart with its test pod, and requires valid objects. */
    private RenderedChart render(String values) throws IOException {
        Path chart = directory.resolve("chart");
        RenderedChart.copyWithTestPod(chart);
        HelmTemplate command = RenderedChart.command(chart)
                .withValuesFile(Files.writeString(directory.resolve("given.yaml"), values));
        assertThat(ManifestFaults.of(command.call(), false)).isEmpty();
        return RenderedChart.render(command);
    }
}
