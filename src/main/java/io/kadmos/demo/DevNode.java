package io.kadmos.demo;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeansException;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.boot.web.server.servlet.ConfigurableServletWebServerFactory;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.util.FileSystemUtils;

import io.kadmos.config.settings.SettingException;
import io.kadmos.dht.node.Node;

/** The node of {@code kadmos dev}. It has no files once it runs, so it needs no shutdown. */
public final class DevNode {

    private static final Logger LOG = LoggerFactory.getLogger(DevNode.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);
    private static final List<String> SETTINGS = List.of("--spring.config.location=classpath:/application.yml",
            "--kadmos.storage.engine=memory", "--kadmos.cluster.name=dev", "--kadmos.node.name=dev",
            "--kadmos.peer.bind-host=127.0.0.1", "--server.address=127.0.0.1", "--management.server.port=-1",
            "--logging.register-shutdown-hook=false");
    /** All clients have one address, and a build may leave the node little CPU time. Arguments override these. */
    private static final Map<String, Object> DEFAULTS = Map.of("kadmos.http.share-per-address", "100%",
            "kadmos.http.request-deadline", "9s", "logging.level.root", "error", "logging.level.io.kadmos", "error");

    /** Hides the variables and system properties, which may be those of a real node. */
    private static final class EmptyEnvironment extends StandardEnvironment {

        @Override
        public Map<String, Object> getSystemProperties() {
            return DEFAULTS;
        }

        @Override
        public Map<String, Object> getSystemEnvironment() {
            return Map.of();
        }
    }

    private DevNode() {}

    /** Returns the URL when the node is ready, or logs why it cannot start. The log goes to standard error. */
    @SuppressWarnings("checkstyle:ConsoleOutput")
    public static Optional<String> start(Class<?> application, List<String> arguments) {
        System.setOut(System.err);
        try {
            Path directory = Files.createTempDirectory("kadmos-dev-");
            try {
                return Optional.of(startIn(directory, application, arguments));
            } finally {
                FileSystemUtils.deleteRecursively(directory);
            }
        } catch (IOException e) {
            LOG.error("cannot use a temporary directory or a UDP port: {}", e.toString());
            return Optional.empty();
        } catch (BeansException | SettingException _) { // Spring has logged the cause
            return Optional.empty();
        }
    }

    /** Tomcat requires a directory only to start. */
    private static String startIn(Path directory, Class<?> application, List<String> arguments)
            throws IOException {
        ApplicationContextInitializer<GenericApplicationContext> beans = context -> context
                .registerBean(DocumentRoot.class, () -> new DocumentRoot(directory));
        ConfigurableApplicationContext context = new SpringApplicationBuilder(application)
                .environment(new EmptyEnvironment()).initializers(beans).registerShutdownHook(false)
                .run(Stream.of(SETTINGS, arguments, List.of("--kadmos.peer.port=" + freeUdpPort(),
                        "--server.tomcat.basedir=" + directory, "--kadmos.node.data-dir=" + directory))
                        .flatMap(List::stream).toArray(String[]::new));
        while (!context.getBean(Node.class).readiness().join().isReady()) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        return "http://127.0.0.1:" + context.getEnvironment().getRequiredProperty("local.server.port");
    }

    private static int freeUdpPort() throws IOException {
        try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    /** Keeps Spring Boot from creating a directory, and from serving one such as {@code ./public}. */
    private record DocumentRoot(
            Path directory) implements WebServerFactoryCustomizer<ConfigurableServletWebServerFactory> {

        @Override
        public void customize(ConfigurableServletWebServerFactory factory) {
            factory.setDocumentRoot(directory.toFile());
        }
    }
}
