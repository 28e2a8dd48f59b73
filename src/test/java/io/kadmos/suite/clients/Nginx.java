package io.kadmos.suite.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import io.kadmos.testing.FreePorts;
import io.kadmos.testing.Tool;

/** The nginx of this machine in front of nodes, with a bare proxy_pass and with the documented configuration. */
final class Nginx implements AutoCloseable {

    /** One process under the test's own user, with every file in the test's directory. Opens the http block. */
    private static final String PREAMBLE = """
            daemon off;
            master_process off;
            pid nginx.pid;
            error_log stderr;
            events {}
            http {
                access_log off;
                client_body_temp_path body;
                proxy_temp_path proxy;
                fastcgi_temp_path fastcgi;
                scgi_temp_path scgi;
                uwsgi_temp_path uwsgi;
            """;

    private final int barePort = FreePorts.draw();
    private final int documentedPort = FreePorts.draw();
    private final Process process;

    /** Starts nginx in front of a node without TLS. */
    Nginx(Tool nginx, Path directory, int nodePort) throws IOException {
        this(nginx, directory, ProxyConfiguration.nginx(List.of("127.0.0.1:" + nodePort)) + """
                server {
                    listen 8001;
                    client_max_body_size 9m;
                    location / { proxy_pass http://127.0.0.1:%d; }
                }
                """.formatted(nodePort));
    }

    /** Starts nginx with free ports in place of 8000 and 8001, and waits until it accepts connections. */
    Nginx(Tool nginx, Path directory, String servers) throws IOException {
        String relocated = servers.replaceFirst("listen (127.0.0.1:)?8000", "listen 127.0.0.1:" + documentedPort)
                .replace("listen 8001", "listen 127.0.0.1:" + barePort);
        Path file = Files.writeString(directory.resolve("nginx.conf"), PREAMBLE + relocated + "}\n");
        Path log = directory.resolve("nginx.log");
        process = new ProcessBuilder(nginx.path().toString(), "-p", directory.toString(), "-c", file.toString())
                .redirectErrorStream(true).redirectOutput(log.toFile()).start();
        await().atMost(Duration.ofSeconds(30)).ignoreExceptionsInstanceOf(IOException.class).until(() -> {
            if (process.isAlive()) {
                new Socket(InetAddress.getLoopbackAddress(), documentedPort).close();
            }
            return true;
        });
        assertThat(process.isAlive()).as("nginx is running: %s", Files.readString(log)).isTrue();
    }

    /** The port that replaces 8000. */
    int documentedPort() {
        return documentedPort;
    }

    /** The node's root behind a bare proxy_pass. */
    String bareUrl() {
        return "http://127.0.0.1:" + barePort;
    }

    /** The node's root behind the documented configuration. */
    String documentedUrl() {
        return "http://127.0.0.1:" + documentedPort + "/kadmos";
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
