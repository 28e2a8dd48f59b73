package io.kadmos.suite.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

import io.kadmos.testing.FreePorts;
import io.kadmos.testing.Tool;

/** The HAProxy of this machine, with a {@link ProxyConfiguration}. */
final class Haproxy implements AutoCloseable {

    private static final String MAX_CONNECTIONS = "200";

    private final int port = FreePorts.draw();
    private final Process process;

    /** Starts HAProxy with a free port in place of 8000, and waits until it accepts connections. */
    Haproxy(Path directory, String configuration) throws IOException {
        Path file = Files.writeString(directory.resolve("haproxy.cfg"),
                configuration.replace("bind :8000", "bind 127.0.0.1:" + port));
        Path log = directory.resolve("haproxy.log");
        process = new ProcessBuilder(Tool.named("haproxy").path().toString(), "-n", MAX_CONNECTIONS, "-f",
                file.toString()).redirectErrorStream(true).redirectOutput(log.toFile()).start();
        await().atMost(Duration.ofMinutes(1)).ignoreExceptionsInstanceOf(IOException.class).untilAsserted(() -> {
            if (process.isAlive()) {
                new Socket(InetAddress.getLoopbackAddress(), port).close();
            }
        });
        assertThat(process.isAlive()).as("HAProxy is running: %s", Files.readString(log)).isTrue();
    }

    int port() {
        return port;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
