package io.kadmos.chart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kubernetes.client.common.KubernetesObject;
import io.kubernetes.client.custom.Quantity;
import io.kubernetes.client.openapi.models.V1Container;
import io.kubernetes.client.openapi.models.V1ContainerPort;
import io.kubernetes.client.openapi.models.V1HTTPGetAction;
import io.kubernetes.client.openapi.models.V1ObjectMeta;
import io.kubernetes.client.openapi.models.V1Pod;
import io.kubernetes.client.openapi.models.V1PodDisruptionBudget;
import io.kubernetes.client.openapi.models.V1PodSpec;
import io.kubernetes.client.openapi.models.V1PolicyRule;
import io.kubernetes.client.openapi.models.V1Probe;
import io.kubernetes.client.openapi.models.V1Role;
import io.kubernetes.client.openapi.models.V1Service;
import io.kubernetes.client.openapi.models.V1StatefulSetSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.convert.DurationStyle;

/** Tests the objects that the chart renders by default, and the invariants that hold for all values. */
@NullUnmarked // Any field of an API object may be null; a test that dereferences a missing field fails.
@Tag("long")
final class ChartTest {

    private static final Map<String, ?> DEFAULTS = Map.of();
    /**
     * The time that a node needs in addition to the drain: to query the API server, finish requests and close its disk.
     */
    private static final Duration CLOSING = Duration.ofSeconds(60);

    @Test
    void passesTheStrictestLint() throws Exception {
        assertThat(HelmTemplate.helm().run("lint", "--strict", RenderedChart.CHART.toString()).succeeded())
                .contains("0 chart(s) failed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"bare.yaml", "existing-secrets.yaml", "everything.yaml"})
    void rendersValidKubernetesObjects(String file) throws IOException {
        RenderedChart chart = RenderedChart.ofFile(file);
        assertThat(chart.names()).doesNotHaveDuplicates().anyMatch(name -> name.startsWith("StatefulSet"));
        for (KubernetesObject object : chart.objects()) {
            V1ObjectMeta metadata = RenderedChart.metadata(object);
            if (!Objects.requireNonNull(metadata.getName()).startsWith("extra-")) {
                assertThat(metadata.getNamespace()).isEqualTo(RenderedChart.NAMESPACE);
                assertThat(metadata.getLabels()).containsEntry("app.kubernetes.io/instance", RenderedChart.RELEASE);
            }
        }
    }

    @Test
    void rejectsAnUnsupportedKubernetesVersion() {
        assertThatThrownBy(() -> RenderedChart.onKubernetes("v1.29.0"))
                .hasMessageContaining("requires kubeVersion: >=1.30.0-0").hasMessageContaining("v1.29.0");
    }

    /** Helm parses a value that consists of digits as a number. */
    @ParameterizedTest
    @CsvSource({"1, 1", "20261201, 20261201", "v1, v1", "1.10, 1.10", "'', 0.14.0"})
    void takesATagHoweverHelmReadsIt(String tag, String image) throws IOException {
        assertThat(RenderedChart.of(Map.of("image.tag", tag)).nodePod().getContainers().getFirst().getImage())
                .isEqualTo("kadmos:" + image);
    }

    @Test
    void rendersTheObjectsThatTheReadmeLists() throws IOException {
        assertThat(RenderedChart.of(DEFAULTS).names()).containsExactlyInAnyOrder("StatefulSet kadmos",
                "Service kadmos", "Service kadmos-headless", "ServiceAccount kadmos", "Role kadmos",
                "RoleBinding kadmos", "PodDisruptionBudget kadmos", "NetworkPolicy kadmos");
    }

    @ParameterizedTest
    @ValueSource(strings = {"bare.yaml", "existing-secrets.yaml", "everything.yaml"})
    void podsMeetTheRestrictedSecurityStandard(String file) throws IOException {
        expectRestricted(RenderedChart.ofFile(file).nodePod());
    }

    @Test
    void theTestPodMeetsTheRestrictedSecurityStandard(@TempDir Path directory) throws IOException {
        V1Pod test = RenderedChart.withTestPod(directory).one(V1Pod.class, "kadmos-smoke-test");
        expectRestricted(test.getSpec());
        assertThat(test.getSpec().getContainers().getFirst().getArgs().getFirst())
                .contains("ask kadmos-headless 9080 GET /actuator/health/readiness", "ask kadmos 8080 PUT")
                .contains("host=$1." + test.getMetadata().getNamespace() + ".svc:$2");
    }

    @Test
    void leavesTheIdsToOpenShiftIfTheyAreNull(@TempDir Path directory) throws IOException {
        Path values = Files.writeString(directory.resolve("openshift.yaml"),
                "podSecurityContext: {runAsUser: null, runAsGroup: null, fsGroup: null}");
        Path chart = directory.resolve("chart");
        RenderedChart.withHooks(chart, Map.of());
        assertThat(RenderedChart.command(chart).withValuesFile(values).call())
                .contains("kind: Job", "runAsNonRoot: true").doesNotContain("runAsUser", "runAsGroup", "fsGroup:");
    }

    private static void expectRestricted(V1PodSpec pod) {
        assertThat(pod.getSecurityContext().getRunAsNonRoot()).isTrue();
        assertThat(pod.getSecurityContext().getSeccompProfile().getType()).isEqualTo("RuntimeDefault");
        assertThat(pod.getHostNetwork()).isNull();
        V1Container container = pod.getContainers().getFirst();
        assertThat(container.getSecurityContext().getAllowPrivilegeEscalation()).isFalse();
        assertThat(container.getSecurityContext().getReadOnlyRootFilesystem()).isTrue();
        assertThat(container.getSecurityContext().getCapabilities().getDrop()).containsExactly("ALL");
    }

    @Test
    void startsAllPodsAtOnceAndReplacesOneAfterTheOther() throws IOException {
        V1StatefulSetSpec set = RenderedChart.of(DEFAULTS).statefulSet().getSpec();
        assertThat(set.getPodManagementPolicy()).isEqualTo("Parallel");
        assertThat(set.getUpdateStrategy().getRollingUpdate().getMaxUnavailable()).isNull();
        assertThat(set.getMinReadySeconds()).isPositive();
        assertThat(set.getPersistentVolumeClaimRetentionPolicy().getWhenScaled()).isEqualTo("Retain");
    }

    @Test
    void namesNodesAfterTheirPodsAndHasThemTalkDirectly() throws IOException {
        RenderedChart chart = RenderedChart.of(DEFAULTS);
        assertThat(chart.setting("KADMOS_NODE_NAME")).isEqualTo("metadata.name");
        assertThat(chart.setting("KADMOS_PEER_BINDHOST")).isEqualTo("status.podIP");
        assertThat(chart.setting("KADMOS_PEER_SEEDS")).isEqualTo("kadmos-headless:7400");
        V1Service headless = chart.one(V1Service.class, "kadmos-headless");
        assertThat(headless.getSpec().getClusterIP()).isEqualTo("None");
        assertThat(headless.getSpec().getPublishNotReadyAddresses()).isTrue();
        assertThat(chart.one(V1Service.class, "kadmos").getSpec().getPorts())
                .allMatch(port -> !"UDP".equals(port.getProtocol()));
        assertThat(chart.node().getPorts()).extracting(V1ContainerPort::getName)
                .containsExactly("http", "management", "peer");
    }

    @Test
    void changesNoPodWhenItScales() throws IOException {
        var three = RenderedChart.of(Map.of("replicaCount", 3));
        var five = RenderedChart.of(Map.of("replicaCount", 5));
        assertThat(five.setting("KADMOS_CLUSTER_INITIALMEMBERS")).isEqualTo("kadmos-0,kadmos-1,kadmos-2");
        assertThat(five.statefulSet().getSpec().getTemplate()).isEqualTo(three.statefulSet().getSpec().getTemplate());
    }

    @Test
    void bootstrapsWithAllPodsAsInitialMembers() throws IOException {
        assertThat(RenderedChart.ofFile("bare.yaml").setting("KADMOS_CLUSTER_INITIALMEMBERS")).isEqualTo("kadmos-0");
    }

    @Test
    void usesThreeDistinctProbes() throws IOException {
        V1Container node = RenderedChart.of(DEFAULTS).node();
        assertThat(Stream.of(node.getStartupProbe(), node.getLivenessProbe(), node.getReadinessProbe())
                .map(V1Probe::getHttpGet).map(V1HTTPGetAction::getPath)).containsExactly("/actuator/health/startup",
                        "/actuator/health/liveness", "/actuator/health/readiness");
        V1Container other = RenderedChart.ofFile("everything.yaml").node();
        assertThat(other.getLivenessProbe().getHttpGet()).isNull();
        assertThat(other.getLivenessProbe().getTcpSocket()).isNotNull();
    }

    @Test
    void theGracePeriodCoversTheDrainTimeout() throws IOException {
        RenderedChart chart = RenderedChart.of(DEFAULTS);
        Duration drain = DurationStyle.detectAndParse(chart.setting("KADMOS_KUBERNETES_DRAINTIMEOUT"));
        assertThat(chart.node().getLifecycle().getPreStop().getSleep().getSeconds()).isBetween(1L, 15L);
        assertThat(Duration.ofSeconds(chart.nodePod().getTerminationGracePeriodSeconds()))
                .isGreaterThanOrEqualTo(drain.plus(CLOSING));
        assertThat(List.of(chart.node().getStartupProbe(), chart.node().getLivenessProbe())).as("but no hung process")
                .allMatch(probe -> Long.valueOf(CLOSING.toSeconds()).equals(probe.getTerminationGracePeriodSeconds()));
    }

    @Test
    void letsPodsAskForTheirOwnStatefulSetAndNothingElse() throws IOException {
        RenderedChart chart = RenderedChart.of(Map.of("zones.source", "podLabel", "safeStop.enabled", false));
        assertThat(chart.nodePod().getAutomountServiceAccountToken()).isTrue();
        assertThat(chart.one(V1Role.class, "kadmos").getRules()).containsExactly(new V1PolicyRule()
                .apiGroups(List.of("apps")).resources(List.of("statefulsets")).resourceNames(List.of("kadmos"))
                .verbs(List.of("get")));
        RenderedChart without = RenderedChart.of(Map.of("scaleDownDetection.enabled", false));
        assertThat(without.nodePod().getAutomountServiceAccountToken()).isFalse();
        assertThat(without.all(V1Role.class)).isEmpty();
        assertThat(without.hasSetting("KADMOS_KUBERNETES_SCALEDOWNDETECTION")).isFalse();
    }

    @Test
    void readsTheZoneFromThePodLabelFromKubernetes135On() throws IOException {
        RenderedChart chart = RenderedChart.onKubernetes("v1.35.0-gke.1");
        assertThat(chart.setting("KADMOS_NODE_ZONE")).isEqualTo("metadata.labels['topology.kubernetes.io/zone']");
        assertThat(chart.hasSetting("KADMOS_KUBERNETES_ZONESERVICE")).isFalse();
        assertThat(chart.one(V1Role.class, "kadmos").getRules()).hasSize(3);
    }

    @Test
    void readsTheZoneFromEndpointSlicesOnEarlierVersions() throws IOException {
        RenderedChart chart = RenderedChart.onKubernetes("v1.30.0");
        assertThat(chart.setting("KADMOS_KUBERNETES_ZONESERVICE")).isEqualTo("kadmos-headless");
        assertThat(chart.setting("KADMOS_KUBERNETES_NODENAME")).isEqualTo("spec.nodeName");
        assertThat(chart.one(V1Role.class, "kadmos").getRules()).hasSize(4).contains(new V1PolicyRule()
                .apiGroups(List.of("discovery.k8s.io")).resources(List.of("endpointslices")).verbs(List.of("list")));
        assertThat(chart.names()).noneMatch(name -> name.startsWith("Cluster"));
    }

    @Test
    void canLookUpTheZoneWithoutScaleDownDetectionOrNotAtAll() throws IOException {
        RenderedChart chart = RenderedChart
                .of(Map.of("scaleDownDetection.enabled", false, "zones.source", "endpointSlice"));
        assertThat(chart.nodePod().getAutomountServiceAccountToken()).isTrue();
        assertThat(chart.one(V1Role.class, "kadmos").getRules()).hasSize(1);
        assertThat(RenderedChart.of(Map.of("zones.source", "none")).hasSetting("KADMOS_NODE_ZONE")).isFalse();
        assertThat(RenderedChart.of(Map.of("zones.source", "none")).setting("KADMOS_NODE_REMEMBERZONE"))
                .isEqualTo("false");
    }

    @Test
    void switchesSafeStopWithoutChangingThePods() throws IOException {
        RenderedChart on = RenderedChart.of(DEFAULTS);
        RenderedChart off = RenderedChart.of(Map.of("safeStop.enabled", false));
        assertThat(on.statefulSet().getMetadata().getAnnotations()).containsEntry("kadmos.io/safe-stop", "true");
        assertThat(off.statefulSet().getMetadata().getAnnotations()).containsEntry("kadmos.io/safe-stop", "false");
        assertThat(on.statefulSet().getSpec().getTemplate().getMetadata().getAnnotations())
                .containsEntry("kadmos.io/safe-stop", "true");
        assertThat(off.statefulSet().getSpec()).isEqualTo(on.statefulSet().getSpec());
        assertThat(on.one(V1Role.class, "kadmos").getRules()).contains(
                new V1PolicyRule().apiGroups(List.of("")).resources(List.of("pods")).verbs(List.of("list")),
                new V1PolicyRule().apiGroups(List.of("")).resources(List.of("namespaces"))
                        .resourceNames(List.of("prod")).verbs(List.of("get")));
    }

    /** The kubelet renews a token when a fifth of its lifetime is left, but not in a terminating pod. */
    @Test
    void theTokenOutlastsTheGracePeriod() throws IOException {
        var pod = RenderedChart.of(DEFAULTS).nodePod();
        assertThat(pod.getVolumes()).filteredOn(volume -> volume.getProjected() != null)
                .map(volume -> volume.getProjected().getSources().getFirst().getServiceAccountToken()).singleElement()
                .matches(token -> token.getExpirationSeconds() / 5 > pod.getTerminationGracePeriodSeconds());
    }

    @Test
    void theLargestValueFitsIntoTheTemporaryDirectory() throws IOException {
        assertThat(RenderedChart.of(DEFAULTS).nodePod().getVolumes().getFirst().getEmptyDir().getSizeLimit().getNumber()
                .longValue()).isGreaterThan(1L << 30);
    }

    @Test
    void aSidecarOfIstioLivesAsLongAsItsPod(@TempDir Path directory) throws IOException {
        RenderedChart chart = RenderedChart.withTestPod(directory);
        V1Pod test = chart.one(V1Pod.class, "kadmos-smoke-test");
        assertThat(List.of(chart.statefulSet().getSpec().getTemplate().getMetadata(), test.getMetadata()))
                .allSatisfy(pod -> assertThat(pod.getAnnotations()).containsEntry("sidecar.istio.io/nativeSidecar",
                        "true"));
        assertThat(test.toString()).doesNotContain("HTTP/1.0");
    }

    @Test
    void passesTheConfigMapAsArguments() throws IOException {
        assertThat(RenderedChart.ofFile("everything.yaml").node().getArgs()).containsExactlyInAnyOrder(
                "--kadmos.http.request-deadline=4s", "--kadmos.limits.max-value-bytes=1073741824",
                "--kadmos.tracing.sample=0.5", "--server.compression.enabled=false",
                "--server.compression.mime-types=text/plain,text/html");
    }

    @Test
    void toleratesTheLossOfOnePod() throws IOException {
        var budget = RenderedChart.of(DEFAULTS).one(V1PodDisruptionBudget.class, "kadmos").getSpec();
        assertThat(budget.getMaxUnavailable().getIntValue()).isEqualTo(1);
        var share = RenderedChart.ofFile("everything.yaml").one(V1PodDisruptionBudget.class, "store").getSpec();
        assertThat(share.getMaxUnavailable()).isNull();
        assertThat(share.getMinAvailable().getStrValue()).isEqualTo("60%");
        assertThat(budget.getUnhealthyPodEvictionPolicy()).isNull();
        assertThat(share.getUnhealthyPodEvictionPolicy()).isEqualTo("AlwaysAllow");
    }

    @Test
    void passesTheBrowserSettingsToTheNodes() throws IOException {
        RenderedChart everything = RenderedChart.ofFile("everything.yaml");
        assertThat(everything.setting("KADMOS_HTTP_ALLOWEDORIGINS"))
                .isEqualTo("https://app.example,https://admin.example");
        assertThat(everything.setting("KADMOS_HTTP_ALLOWEDHOSTS"))
                .isEqualTo("kv.example,store.default.svc,store.prod.svc");
        assertThat(RenderedChart.of(DEFAULTS).hasSetting("KADMOS_HTTP_ALLOWEDORIGINS")).isFalse();
        assertThat(RenderedChart.of(DEFAULTS).hasSetting("KADMOS_HTTP_ALLOWEDHOSTS")).isFalse();
    }

    /** The heap takes half of the limit. The soak benchmark measures about 300 MiB outside a heap of 256 MiB. */
    @Test
    void leavesEnoughMemoryOutsideTheHeapForLargeUploads() throws IOException {
        long limit = RenderedChart.of(DEFAULTS).node().getResources().getLimits().get("memory").getNumber().longValue();
        long marginForCacheAndCommandLine = 128L << 20;
        assertThat(limit / 2).isGreaterThan((300L << 20) + marginForCacheAndCommandLine);
    }

    @ParameterizedTest
    @CsvSource({"512Mi, 512Mi", "0.75Gi, 768Mi", "1G, 1G", "800000000, 800M", "2Gi, 1Gi", "1Ti, 1Gi"})
    void theDefaultMemoryRequestNeverExceedsTheLimit(String limit, String request) throws IOException {
        assertThat(RenderedChart.of(Map.of("resources.limits.memory", limit)).node().getResources().getRequests()
                .get("memory").getNumber()).isEqualByComparingTo(new Quantity(request).getNumber());
    }

    @Test
    void respectsTheMemoryOfItsContainer() throws IOException {
        V1Container node = RenderedChart.of(DEFAULTS).node();
        assertThat(node.getResources().getLimits().get("memory"))
                .isEqualTo(node.getResources().getRequests().get("memory"));
        assertThat(RenderedChart.ofFile("everything.yaml").setting("JAVA_TOOL_OPTIONS"))
                .isEqualTo("-XX:MaxRAMPercentage=40");
    }
}
