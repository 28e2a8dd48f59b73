package io.kadmos.chart;

import io.kubernetes.client.openapi.models.V1CronJob;
import io.kubernetes.client.openapi.models.V1PodSpec;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullUnmarked;

/** The backup CronJob that the chart renders, for tests that run its command. */
@NullUnmarked // Any field of an API object may be null; a test that dereferences a missing field fails.
public final class BackupJob {

    private BackupJob() {}

    /** The container's command with the default values. It expects a volume at /backups. */
    public static List<String> command() throws IOException {
        return pod(RenderedChart.of(Map.of("backup.enabled", true))).getContainers().getFirst().getCommand();
    }

    static V1PodSpec pod(RenderedChart chart) {
        return chart.all(V1CronJob.class).findFirst().orElseThrow().getSpec().getJobTemplate().getSpec().getTemplate()
                .getSpec();
    }
}
