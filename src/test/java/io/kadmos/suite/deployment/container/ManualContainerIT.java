package io.kadmos.suite.deployment.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.junit.jupiter.Testcontainers;

import io.kadmos.client.KadmosClient;
import io.kadmos.testing.HostNetwork;
import io.kadmos.testing.ManualPage;

/** The Testcontainers example of docs/clients.md. */
@Testcontainers(disabledWithoutDocker = true)
@ResourceLock(HostNetwork.LOCK)
@Order(HostNetwork.FIRST_TURN - 1)
@Tag("long")
final class ManualContainerIT {

    @Test
    void theExampleStoresAndReadsAKey() throws Exception {
        String source = Files
                .readString(Path.of("src/test/java/io/kadmos/suite/deployment/container/ManualContainerIT.java"));
        assertThat(source.replace("(image)", "(\"kadmos\")"))
                .containsIgnoringWhitespaces(ManualPage.examples("Testcontainers", "java", 1).getFirst());
        String image = KadmosImage.build();

        try (var node = new GenericContainer<>(image).withExposedPorts(8080, 9080)
                .withEnv("KADMOS_HTTP_AUTH_MODE", "none")
                .withEnv("KADMOS_HTTP_ALLOWEDHOSTS", "localhost")
                .withEnv("KADMOS_STORAGE_HIGHWATERMARK", "100%")
                .waitingFor(Wait.forHttp("/actuator/health/readiness").forPort(9080))) {
            node.start();
            String url = "http://" + node.getHost() + ":" + node.getMappedPort(8080);
            try (KadmosClient kadmos = KadmosClient.connect(url)) {
                kadmos.put("greeting", "hello");
                assertEquals("hello", kadmos.get("greeting").orElseThrow().text());
            }
        }
    }
}
