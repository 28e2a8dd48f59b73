package io.kadmos.demo;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.kadmos.config.node.NodeScale;
import io.kadmos.config.settings.SettingException;
import io.kadmos.platform.files.OwnSecret;

/**
 * The names, directories, ports and settings of the demo's nodes, which are numbered from 1. All ports are on loopback,
 * and the nodes share a random secret, so other machines and other local users cannot send them peer messages.
 *
 * <p>
 * A later start must not depend on the options, because a node that is left out may hold the only copies of a key. So
 * every node that has a directory starts, and a small file keeps what the directories do not show.
 *
 * @param initialNodes the number of nodes that bootstrap the cluster
 * @param nodes the number of nodes to start
 */
record DemoLayout(Path directory, DemoOptions options, String secret, int initialNodes, int nodes, int zones) {

    static final String CLUSTER = "local";
    /** The shortest that the setting allows. */
    static final Duration REPLACE_AFTER = Duration.ofSeconds(10);
    static final NodeScale SCALE = new NodeScale(Duration.ofSeconds(1), 2 << 20);

    private static final String FILE = "demo.properties";
    private static final Pattern CONTENT = Pattern.compile("initial-nodes=([0-9]{1,2})\\s+zones=([0-9]{1,2})\\s*");
    private static final int HTTP_PORT = 8080;
    private static final int MANAGEMENT_PORT = 9080;
    private static final int UDP_PORT = 7400;
    private static final int ALPHA = 3;
    /** A short log pattern for progress messages. The nodes' own logs would repeat everything for each node. */
    private static final String PATTERN = "%d{HH:mm:ss} %5p %m%n%wEx";

    private record Stored(int initialNodes, int zones) {}

    /** Reads the directory, or prepares a new one. Blocks. */
    static DemoLayout of(Path directory, DemoOptions options) {
        String secret = OwnSecret.of(directory, new SecureRandom());
        int existing = IntStream.rangeClosed(1, DemoOptions.MAX_NODES)
                .filter(number -> Files.exists(directory.resolve(name(number)))).max().orElse(0);
        Stored stored;
        if (Files.exists(directory.resolve(FILE))) {
            stored = read(directory.resolve(FILE));
        } else if (existing > 0) { // up to version 0.4.0, every demo had five nodes in three zones, and no file
            stored = new Stored(DemoOptions.GATEWAYS, DemoOptions.USUAL_ZONES);
        } else {
            stored = new Stored(options.nodes(), 0);
        }
        Stored next = new Stored(stored.initialNodes(), options.zones().orElse(stored.zones()));
        if (existing == 0 || !next.equals(stored)) {
            write(directory.resolve(FILE), next);
        }
        return new DemoLayout(directory, options, secret, next.initialNodes(),
                Math.max(options.nodes(), Math.max(existing, next.initialNodes())), next.zones());
    }

    private static Stored read(Path file) {
        try {
            Matcher content = CONTENT.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
            if (content.matches()) {
                Stored stored = new Stored(Integer.parseInt(content.group(1)), Integer.parseInt(content.group(2)));
                if (stored.initialNodes() >= DemoOptions.GATEWAYS && stored.initialNodes() <= DemoOptions.MAX_NODES
                        && stored.zones() <= DemoOptions.MAX_ZONES) {
                    return stored;
                }
            }
        } catch (IOException e) {
            throw new SettingException("cannot read " + file + ": " + e);
        }
        throw new SettingException(file + " is corrupt: remove the file, and start once with --zones N");
    }

    private static void write(Path file, Stored stored) {
        try {
            Path draft = Files.writeString(file.resolveSibling(FILE + ".new"),
                    "initial-nodes=" + stored.initialNodes() + "\nzones=" + stored.zones() + "\n",
                    StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.SYNC);
            Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new SettingException("cannot write " + file + ": " + e);
        }
    }

    static String name(int number) {
        return "node-" + number;
    }

    static boolean hasGateway(int number) {
        return number <= DemoOptions.GATEWAYS;
    }

    String gateway(int number) {
        return "http://localhost:" + port(HTTP_PORT, number);
    }

    String health(int number) {
        return "http://localhost:" + port(MANAGEMENT_PORT, number) + "/actuator/health";
    }

    /** The settings of one node. They override the environment, including any secret. */
    Map<String, Object> settings(int number) {
        Map<String, Object> settings = new LinkedHashMap<>();
        settings.put("server.address", "127.0.0.1");
        settings.put("server.port", port(HTTP_PORT, number));
        settings.put("management.server.address", "127.0.0.1");
        settings.put("management.server.port", port(MANAGEMENT_PORT, number));
        settings.put("kadmos.node.name", name(number));
        settings.put("kadmos.node.zone", zones == 0 ? "" : "zone-" + (char) ('a' + (number - 1) % zones));
        settings.put("kadmos.node.remember-zone", zones > 0);
        settings.put("kadmos.node.data-dir", directory.resolve(name(number)).toString());
        settings.put("kadmos.node.stop-delay", "0s");
        settings.put("kadmos.cluster.name", CLUSTER);
        settings.put("kadmos.cluster.initial-members",
                IntStream.rangeClosed(1, initialNodes).mapToObj(DemoLayout::name).collect(Collectors.joining(",")));
        settings.put("kadmos.cluster.secret", secret);
        settings.put("kadmos.cluster.keyring-dir", "");
        settings.put("kadmos.peer.port", port(UDP_PORT, number));
        settings.put("kadmos.peer.bind-host", "127.0.0.1");
        // At least one gateway always runs.
        settings.put("kadmos.peer.seeds", IntStream.rangeClosed(1, DemoOptions.GATEWAYS)
                .mapToObj(seed -> "127.0.0.1:" + port(UDP_PORT, seed)).collect(Collectors.joining(",")));
        settings.put("kadmos.peer.insecure", false);
        settings.put("kadmos.kademlia.k", options.k());
        settings.put("kadmos.kademlia.alpha", Math.min(ALPHA, options.k()));
        // Without zones, XOR distance alone explains where a key is.
        settings.put("kadmos.replication.placement", zones == 0 ? "nearest" : "balanced");
        settings.put("kadmos.replication.replace-after", REPLACE_AFTER.toSeconds() + "s");
        // Other files may have filled a laptop's disk. The reserve still protects the database.
        settings.put("kadmos.storage.high-watermark", "100%");
        settings.put("kadmos.limits.heap-share", 100 / DemoOptions.GATEWAYS + "%");
        settings.put("logging.level.io.kadmos.dht", "warn");
        settings.put("logging.level.io.kadmos.http.tomcat", "warn");
        settings.put("logging.level.io.kadmos.lifecycle", "warn");
        settings.put("logging.level.io.kadmos.observability", "warn");
        settings.put("logging.pattern.console", PATTERN);
        return settings;
    }

    private int port(int first, int number) {
        return first + options.portOffset() + number - 1;
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return "DemoLayout[" + directory + "]";
    }
}
