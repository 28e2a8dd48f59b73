package io.kadmos.suite.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;

import io.kadmos.testing.Tool;

/** A proxy for which docs/reference/proxies.md has a configuration. */
enum ProxyKind {

    NGINX, HAPROXY, TRAEFIK, CADDY, APACHE;

    private static final String HAPROXY_COMPRESSION = """
                compression algo gzip
                compression type application/json application/x-ndjson text/plain
            """;

    /** A proxy that runs, with the URL of the nodes' root. */
    record Running(String url, Runnable stop) implements AutoCloseable {

        @Override
        public void close() {
            stop.run();
        }
    }

    /** Starts the proxy without TLS in front of up to three addresses, after an edit of its configuration. */
    Running start(Path directory, List<String> addresses, int managementPort, UnaryOperator<String> edit)
            throws IOException {
        return switch (this) {
            case NGINX -> {
                Nginx nginx = new Nginx(Tool.named("nginx"), directory,
                        edit.apply(ProxyConfiguration.nginx(addresses)));
                yield new Running(nginx.documentedUrl(), nginx::close);
            }
            case HAPROXY -> {
                // On a busy machine, a late readiness check would take all upstreams out at once.
                Haproxy haproxy = new Haproxy(directory, edit.apply(
                        ProxyConfiguration.haproxy(addresses, Collections.nCopies(addresses.size(), managementPort))
                                .replaceFirst("timeout check .*", "timeout check 1m")));
                yield new Running("http://127.0.0.1:" + haproxy.port(), haproxy::close);
            }
            case TRAEFIK -> {
                Traefik traefik = new Traefik(directory, ProxyConfiguration.traefikSettings(),
                        edit.apply(ProxyConfiguration.traefikRoutes(addresses, managementPort)));
                yield new Running("http://127.0.0.1:" + traefik.port(), traefik::close);
            }
            case CADDY -> running(
                    ProxyProcess.caddy(directory, edit.apply(ProxyConfiguration.caddy(addresses, managementPort))));
            case APACHE -> running(ProxyProcess.apache(directory, edit.apply(ProxyConfiguration.apache(addresses))));
        };
    }

    /** Turns compression on, if the documented configuration lacks it. */
    String withCompression(String configuration) {
        return switch (this) {
            case HAPROXY -> configuration + HAPROXY_COMPRESSION;
            case TRAEFIK -> configuration.replace("middlewares: [", "middlewares: [compress, ")
                    .replace("\n  middlewares:\n", "\n  middlewares:\n    compress: { compress: {} }\n");
            case NGINX, CADDY, APACHE -> configuration;
        };
    }

    /** Restores the default of Go, with which Traefik and Caddy decompress stored values. */
    static String withDecompression(String configuration) {
        String edited = configuration.replace("compression off", "").replace("[identity, ", "[");
        assertThat(edited).isNotEqualTo(configuration);
        return edited;
    }

    private static Running running(ProxyProcess proxy) {
        return new Running(proxy.url(), proxy::close);
    }
}
