package io.kadmos.suite.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.testing.ManualStep;
import io.kadmos.testing.Tool;

/** Changes of the StatefulSet that a real API server forbids, or would apply wrongly. */
@Tag("long")
@SuppressWarnings("NullAway.Init")
final class StatefulSetChangesIT {

    private static final String CHART = "charts/kadmos";
    private static final Path RELEASED = Path.of("src/test/resources/chart/packages");
    /** For releases that have no node processes. */
    private static final String UNCHECKED = CHART + " --set=safeStop.checkBeforeUpgrade=false";

    private static final List<AutoCloseable> STARTED = new ArrayList<>();
    private static ControlPlane plane;
    private static KubeletDouble kubelet;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        List.of("helm3", "helm4", "kubectl").forEach(Tool::named);
        plane = new ControlPlane(directory.resolve("plane"));
        STARTED.add(plane);
        plane.start();
        kubelet = new KubeletDouble(plane, directory.resolve("kubelet"));
        STARTED.add(kubelet);
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable each : STARTED.reversed()) {
            each.close();
        }
    }

    /** The chart of 0.8.0 lists the variable twice, and a patch that removes one entry removes both. */
    @Test
    void anUpgradeKeepsAVariableThatOverridesOneOfTheChart() throws Exception {
        HelmRelease release = HelmRelease.create(plane, kubelet, "helm3");
        release.helm("install", RELEASED.resolve("kadmos-0.8.0.tgz") + " --set=replicaCount=0"
                + " --set=extraEnvVars[0].name=KADMOS_CLUSTER_NAME,extraEnvVars[0].value=ours");

        release.helm("upgrade", CHART + " --reuse-values");
        assertThat(release.kubectl("get", "statefulset/kadmos", "-o",
                "jsonpath={..env[?(@.name=='KADMOS_CLUSTER_NAME')].value}")).endsWith("ours");
    }

    /** Runs the steps of the reference. No driver grows the volumes, so only their requests change. */
    @ParameterizedTest
    @ValueSource(strings = {"helm3", "helm4"})
    void enlargesTheVolumesWithoutRestartingAPod(String helm) throws Exception {
        HelmRelease release = HelmRelease.create(plane, kubelet, helm);
        plane.require("POST", "/apis/storage.k8s.io/v1/storageclasses", Map.of("metadata", Map.of("name", helm),
                "provisioner", "example.org/none", "allowVolumeExpansion", true));
        release.helm("install", UNCHECKED + " --set=persistence.storageClass=" + helm
                + " --set=persistentVolumeClaimRetentionPolicy.whenDeleted=Delete");
        for (int pod = 0; pod < 3; pod++) {
            plane.require("PATCH", release.path("persistentvolumeclaims/data-kadmos-" + pod + "/status"),
                    Map.of("status", Map.of("phase", "Bound")));
        }
        List<String> pods = release.uids("pods");
        List<String> claims = release.uids("persistentvolumeclaims");
        assertThat(release.helmFails("upgrade", CHART + " --reuse-values --set=persistence.size=20Gi"))
                .contains("StatefulSet");

        String section = Files.readString(Path.of(CHART, "REFERENCE.md")).split("## Enlarging the volumes", 2)[1];
        for (ManualStep step : ManualStep.in(section.substring(0, section.indexOf("\n## ")))) {
            plane.runScript(helm, release.namespace(), step.commands()).succeeded();
        }
        release.awaitRollout();

        assertThat(release.uids("pods")).isEqualTo(pods);
        assertThat(release.uids("persistentvolumeclaims")).isEqualTo(claims);
        assertThat(release.kubectl("get", "pvc", "-o", "jsonpath={..requests.storage}")).isEqualTo("20Gi 20Gi 20Gi");
        assertThat(release.statefulSet().at("/spec/volumeClaimTemplates/0/spec/resources/requests/storage").asString())
                .isEqualTo("20Gi");
    }
}
