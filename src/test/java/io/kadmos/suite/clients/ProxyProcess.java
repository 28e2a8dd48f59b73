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
import java.util.stream.Collectors;

import io.kadmos.testing.FreePorts;
import io.kadmos.testing.Tool;

/** The Caddy or Apache of this machine on loopback, with a {@link ProxyConfiguration} and a free port for 8000. */
record ProxyProcess(Process process, int port) implements AutoCloseable {

    private static final String CADDY_OPTIONS = """
            {
                admin off
                auto_https off
                default_bind 127.0.0.1
            }
            """;
    /** Apache changes its user only if root starts it. */
    private static final String APACHE_SETTINGS = """
            ServerName localhost
            User nobody
            Group nogroup
            PidFile apache.pid
            DefaultRuntimeDir .
            ErrorLog apache.log
            """;
    /** The modules that Debian enables by default or for those in the manual, and those that the manual names. */
    private static final List<String> APACHE_MODULES = List.of("mpm_event", "authz_core", "filter", "setenvif",
            "slotmem_shm", "proxy", "proxy_http", "proxy_balancer", "lbmethod_byrequests", "deflate", "ssl");

    static ProxyProcess caddy(Path directory, String configuration) throws IOException {
        int port = FreePorts.draw();
        Path file = Files.writeString(directory.resolve("Caddyfile"),
                CADDY_OPTIONS + configuration.replace(":8000 ", ":" + port + " "));
        ProcessBuilder caddy = new ProcessBuilder(Tool.named("caddy").path().toString(), "run", "--config",
                file.toString());
        List.of("XDG_CONFIG_HOME", "XDG_DATA_HOME").forEach(name -> caddy.environment().put(name, "" + directory));
        return start(caddy, port, directory.resolve("caddy.log"));
    }

    static ProxyProcess apache(Path directory, String configuration) throws IOException {
        int port = FreePorts.draw();
        String modules = APACHE_MODULES.stream()
                .map(name -> "LoadModule " + name + "_module /usr/lib/apache2/modules/mod_" + name + ".so\n")
                .collect(Collectors.joining());
        Path file = Files.writeString(directory.resolve("apache.conf"), modules + APACHE_SETTINGS + configuration
                .replace("Listen 8000", "Listen 127.0.0.1:" + port).replace("*:8000", "*:" + port));
        return start(new ProcessBuilder(Tool.named("apache2").path().toString(), "-DFOREGROUND", "-d",
                directory.toString(), "-f", file.toString()), port, directory.resolve("apache.log"));
    }

    /** Starts a proxy, and waits until it accepts connections. */
    private static ProxyProcess start(ProcessBuilder command, int port, Path log) throws IOException {
        Process process = command.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        await().atMost(Duration.ofMinutes(1)).ignoreExceptionsInstanceOf(IOException.class).untilAsserted(() -> {
            if (process.isAlive()) {
                new Socket(InetAddress.getLoopbackAddress(), port).close();
            }
        });
        assertThat(process.isAlive()).as("the proxy is running: %s", Files.readString(log)).isTrue();
        return new ProxyProcess(process, port);
    }

    String url() {
        return "http://127.0.0.1:" + port;
    }

    /** Kills the proxy and its workers. */
    @Override
    public void close() {
        List<ProcessHandle> workers = process.descendants().toList();
        process.destroyForcibly().onExit().join();
        workers.forEach(ProcessHandle::destroyForcibly);
    }
}
