package io.kadmos.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * An HAProxy with TLS in front of a secured Kadmos cluster, with one port for each way to choose a node. It keeps its
 * connections to the nodes between rounds, because their handshakes would hide the effect of the routing.
 */
final class Balancer implements AutoCloseable {

    private final List<Integer> ports = Nodes.freePorts(Routing.values().length + 1);
    private final Process process;

    /** How the proxy chooses the node for a request. */
    enum Routing {

        ROUND_ROBIN("default_backend in-turn"), HASHED("default_backend hashed"), WRITES_HASHED(
                "use_backend in-turn if METH_GET\ndefault_backend hashed");

        private final String rules;

        Routing(String rules) {
            this.rules = rules;
        }
    }

    /** Starts {@code haproxy} from the path, and returns when it is ready. */
    Balancer(Nodes nodes) throws IOException, InterruptedException {
        Tls tls = Tls.at(nodes.ports().getFirst())
                .orElseThrow(() -> new IllegalArgumentException("then=balancer needs setup=tls"));
        String servers = nodes.ports().stream().map(port -> "server n%d 127.0.0.1:%<d ssl ca-file %s\n"
                .formatted(port, tls.certificate())).collect(Collectors.joining());
        StringBuilder configuration = new StringBuilder("""
                global
                ssl-load-extra-del-ext
                defaults
                mode http
                http-reuse always
                default-server pool-purge-delay 1h
                timeout connect 5s
                timeout client 30s
                timeout server 30s
                backend in-turn
                balance roundrobin
                %s
                backend hashed
                balance uri path-only
                hash-type consistent
                %<s
                frontend health
                bind 127.0.0.1:%d
                monitor-uri /
                """.formatted(servers, ports.getLast()));
        for (Routing routing : Routing.values()) {
            tls.secures(port(routing));
            configuration.append("frontend %s\nbind 127.0.0.1:%d ssl crt %s\n%s\n".formatted(routing, port(routing),
                    tls.certificate(), routing.rules));
        }
        Path file = Files.writeString(tls.certificate().resolveSibling("haproxy.cfg"), configuration);
        process = new ProcessBuilder("haproxy", "-db", "-f", file.toString()).inheritIO().start();
        Nodes.awaitReady(process, "http://127.0.0.1:" + ports.getLast() + "/");
    }

    int port(Routing routing) {
        return ports.get(routing.ordinal());
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
