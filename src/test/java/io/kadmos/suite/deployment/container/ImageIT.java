package io.kadmos.suite.deployment.container;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.junit.jupiter.Testcontainers;

import io.kadmos.testing.HostNetwork;

/** Builds the image while other classes run, so that the isolated classes that start clusters need not wait for it. */
@Testcontainers(disabledWithoutDocker = true)
@ResourceLock(HostNetwork.LOCK)
@Order(HostNetwork.FIRST_TURN) // the build mostly waits, so overlap it with the longest classes
@Tag("long")
final class ImageIT {

    @Test
    void declaresANumericUserAndTheDataVolume() throws Exception {
        var image = DockerClientFactory.instance().client().inspectImageCmd(KadmosImage.build()).exec();
        var config = Objects.requireNonNull(image.getConfig());
        assertThat(config.getUser()).as("Kubernetes cannot verify runAsNonRoot for a name").isEqualTo("10001:10001");
        assertThat(config.getVolumes()).containsOnlyKeys("/data");
    }
}
