package io.kadmos.chart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kubernetes.client.openapi.models.V1Container;
import io.kubernetes.client.openapi.models.V1CronJob;
import io.kubernetes.client.openapi.models.V1EnvVar;
import io.kubernetes.client.openapi.models.V1Job;
import io.kubernetes.client.openapi.models.V1KeyToPath;
import io.kubernetes.client.openapi.models.V1PersistentVolumeClaim;
import io.kubernetes.client.openapi.models.V1Pod;
import io.kubernetes.client.openapi.models.V1PodFailurePolicyRule;
import io.kubernetes.client.openapi.models.V1PodSpec;
import io.kubernetes.client.openapi.models.V1PolicyRule;
import io.kubernetes.client.openapi.models.V1Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the Jobs that the chart renders. {@code ControlPlaneIT} runs them. */
@NullUnmarked // Any field of an API object may be null; a test that dereferences a missing field fails.
@Tag("long")
final class ChartJobsTest {

    private static final Map<String, ?> BACKUP = Map.of("backup.enabled", true);

    @TempDir
    private Path directory;

    @Test
    void rendersTheSameObjectsEveryTime() throws IOException {
        assertThat(RenderedChart.withHooks(directory, BACKUP)).isEqualTo(RenderedChart.withHooks(directory, BACKUP));
    }

    @Test
    void theSecretsJobMayAccessOnlyTheSecretsThatItCreates() throws IOException {
        assertThat(RenderedChart.withHooks(directory, BACKUP).one(V1Role.class, "kadmos-init-hook").getRules())
                .containsExactly(new V1PolicyRule().apiGroups(List.of("")).resources(List.of("secrets"))
                        .verbs(List.of("get", "create", "patch")).resourceNames(
                                List.of("kadmos-peer", "kadmos-tokens", "kadmos-admin-token", "kadmos-backup-token")));
        assertThat(RenderedChart.withHooks(directory, Map.of("auth.enabled", false, "peer.encryption.enabled", false))
                .all(V1Job.class)).map(job -> job.getMetadata().getName()).containsExactly("kadmos-cleanup");
    }

    @Test
    void anUninstallAdoptsAndDeletesOnlyTheTestPod() throws IOException {
        RenderedChart chart = RenderedChart.withHooks(directory, BACKUP);
        V1Job cleanup = chart.one(V1Job.class, "kadmos-cleanup");
        assertThat(cleanup.getMetadata().getAnnotations()).containsEntry("events", "post-delete")
                .containsEntry("helm.sh/hook-delete-policy", "before-hook-creation,hook-succeeded");
        assertThat(cleanup.getSpec().getCompletions()).as("pods that the uninstall waits for").isZero();
        assertThat(cleanup.getSpec().getManualSelector()).isTrue();

        Map<String, String> selector = cleanup.getSpec().getSelector().getMatchLabels();
        V1Pod test = RenderedChart.withTestPod(directory).one(V1Pod.class, "kadmos-smoke-test");
        assertThat(test.getMetadata().getLabels()).isEqualTo(selector);
        assertThat(test.getMetadata().getAnnotations()).as("the pod remains for helm test --logs")
                .containsEntry("helm.sh/hook-delete-policy", "before-hook-creation");
        assertThat(cleanup.getSpec().getTemplate().getMetadata().getLabels()).containsAllEntriesOf(selector);
        assertThat(chart.statefulSet().getSpec().getTemplate().getMetadata().getLabels().entrySet()
                .containsAll(selector.entrySet())).as("selects the nodes").isFalse();
    }

    @Test
    void aReleaseThatCannotRunJobsUninstallsWithoutOne() throws IOException {
        assertThat(RenderedChart.withHooks(directory, Map.of("secretsJob.enabled", false)).all(V1Job.class)).isEmpty();
        assertThat(RenderedChart.withHooks(directory, Map.of("cleanupJob.enabled", false)).all(V1Job.class))
                .map(job -> job.getMetadata().getName()).containsExactly("kadmos-init-hook");
    }

    @Test
    void noServiceSelectsThePodOfAJob() throws IOException {
        assertThat(RenderedChart.withHooks(directory, BACKUP).all(V1Job.class)).hasSize(3)
                .allSatisfy(job -> assertThat(job.getSpec().getTemplate().getMetadata().getLabels())
                        .doesNotContainKey("app.kubernetes.io/name").containsEntry("kadmos-client", "true"));
    }

    @Test
    void backsUpWithItsOwnTokenToAVolumeThatIsKept() throws IOException {
        RenderedChart chart = RenderedChart.of(BACKUP);
        assertThat(BackupJob.command()).endsWith("kadmos", "backup", "/backups", "--keep", "7", "--retry-for=60");
        assertThat(BackupJob.pod(RenderedChart.of(Map.of("backup.enabled", true, "backup.consistent", true)))
                .getContainers().getFirst().getCommand()).endsWith("--consistent");
        List<V1EnvVar> environment = BackupJob.pod(chart).getContainers().getFirst().getEnv();
        assertThat(environment.getFirst().getValue()).isEqualTo("http://kadmos.prod.svc:8080");
        assertThat(environment.getLast().getValueFrom().getSecretKeyRef().getName()).isEqualTo("kadmos-backup-token");
        assertThat(BackupJob.pod(chart).getAutomountServiceAccountToken()).isFalse();
        assertThat(chart.one(V1PersistentVolumeClaim.class, "kadmos-backup").getMetadata().getAnnotations())
                .containsEntry("helm.sh/resource-policy", "keep");
    }

    /** With OnFailure, Kubernetes deletes the pod of a failed Job, and its logs with it. */
    @Test
    void theLogOfAFailedUploadRemains() throws IOException {
        assertThat(BackupJob.pod(RenderedChart.of(Map.of("backup.enabled", true, "backup.afterBackup[0].name", "upload",
                "backup.afterBackup[0].image", "rclone"))).getRestartPolicy()).isEqualTo("Never");
    }

    /** The first attempt fails, as it does before the nodes have a new token. */
    @Test
    void aJobRetriesItsBackupButCompletesOnlyOne() throws Exception {
        Path client = Files.writeString(directory.resolve("kadmos"), """
                #!/bin/sh
                echo "$JOB_ID" >> attempts
                [ "$(wc -l < attempts)" -gt 1 ]
                """);
        assertThat(client.toFile().setExecutable(true)).isTrue();
        ProcessBuilder pod = new ProcessBuilder(BackupJob.command().stream()
                .map(word -> word.equals("kadmos") ? client.toString() : word.replace("/backups", ".")).toList())
                .directory(directory.toFile());
        for (String job : List.of("first", "first", "second")) {
            pod.environment().put("JOB_ID", job);
            assertThat(pod.start().waitFor()).isZero();
        }
        assertThat(Files.readAllLines(directory.resolve("attempts"))).containsExactly("first", "first", "second");
    }

    @Test
    void anInconsistentBackupIsUploadedAndFailsTheJobWithoutARetry() throws Exception {
        Path client = Files.writeString(directory.resolve("kadmos"), "#!/bin/sh\necho >> attempts\nexit 5\n");
        assertThat(client.toFile().setExecutable(true)).isTrue();
        RenderedChart chart = RenderedChart.of(Map.of("backup.enabled", true, "backup.afterBackup[0].name", "upload",
                "backup.afterBackup[0].image", "rclone"));
        V1Container result = BackupJob.pod(chart).getContainers().getLast();
        ProcessBuilder pod = new ProcessBuilder().directory(directory.toFile());
        UnaryOperator<String> local = word -> word.equals("kadmos") ? client.toString() : word.replace("/backups", ".");

        assertThat(pod.command(BackupJob.command().stream().map(local).toList()).start().waitFor()).isEqualTo(5);
        pod.environment().put("JOB_ID", "uploading");
        assertThat(pod.start().waitFor()).as("lets the upload begin").isZero();
        assertThat(pod.command(result.getCommand().stream().map(local).toList()).start().waitFor()).isEqualTo(5);

        assertThat(Files.readAllLines(directory.resolve("attempts"))).hasSize(2);
        V1PodFailurePolicyRule rule = chart.one(V1CronJob.class, "kadmos-backup").getSpec().getJobTemplate().getSpec()
                .getPodFailurePolicy().getRules().getFirst();
        assertThat(rule.getAction()).isEqualTo("FailJob");
        assertThat(rule.getOnExitCodes()).returns(result.getName(), codes -> codes.getContainerName())
                .returns(List.of(5), codes -> codes.getValues());
    }

    @Test
    void aBackupGetsNoPrivateKeyUnlessItNeedsOne() throws IOException {
        V1PodSpec pod = BackupJob.pod(RenderedChart
                .of(Map.of("backup.enabled", true, "tls.enabled", true, "tls.existingSecret", "web")));
        assertThat(pod.getVolumes()).filteredOn(volume -> volume.getSecret() != null)
                .flatMap(volume -> volume.getSecret().getItems()).map(V1KeyToPath::getKey).containsExactly("ca.crt");
    }

    @Test
    void aBackupRequiresATokenIfTheChartGeneratesNone() {
        assertThatThrownBy(() -> RenderedChart.of(Map.of("backup.enabled", true, "auth.existingSecret", "ours")))
                .hasMessageContaining("backup.tokenSecret must be set");
    }

    @Test
    void namesFitTheLimitsOfKubernetes() throws IOException {
        RenderedChart chart = RenderedChart.withHooks(directory,
                Map.of("backup.enabled", true, "fullnameOverride", "n".repeat(60)));
        assertThat(chart.all(V1CronJob.class)).singleElement()
                .satisfies(job -> assertThat(job.getMetadata().getName()).hasSizeLessThanOrEqualTo(52));
        assertThat(chart.all(V1Job.class)).isNotEmpty().allMatch(job -> job.getMetadata().getName().length() <= 63);
    }
}
