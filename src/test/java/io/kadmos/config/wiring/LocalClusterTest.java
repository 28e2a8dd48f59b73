package io.kadmos.config.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the settings of a local trial cluster. */
final class LocalClusterTest {

    private final List<String> arguments = LocalCluster.arguments(2, "0123456789abcdef");

    @Test
    void listensOnLoopbackOnly() {
        assertThat(arguments).contains("--server.address=127.0.0.1", "--management.server.address=127.0.0.1",
                "--kadmos.peer.bind-host=127.0.0.1");
    }

    @Test
    void acceptsWritesOnADiskThatOtherFilesHaveNearlyFilled() {
        assertThat(arguments).contains("--kadmos.storage.high-watermark=100%");
    }

    @Test
    void takesTheSecretOfAllItsNodesWhateverTheEnvironmentSays() {
        assertThat(arguments).contains("--kadmos.cluster.secret=0123456789abcdef", "--kadmos.cluster.keyring-dir=",
                "--kadmos.peer.insecure=false");
    }
}
