package io.kadmos.suite.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;

import io.kadmos.testing.ManualPage;

/** The configurations of docs/reference/proxies.md, with the addresses of up to three nodes. */
final class ProxyConfiguration {

    private ProxyConfiguration() {}

    static String nginx(List<String> addresses) throws IOException {
        return withNodes(blocks("nginx").getFirst(), addresses);
    }

    static String nginxWithTls(List<String> addresses, Path certificate, Path ca) throws IOException {
        return nginx(addresses).replace("proxy_pass http:", "proxy_pass https:").replace("listen 8000;",
                tlsLines("nginx", certificate, ca));
    }

    static String haproxy(List<String> addresses, List<Integer> managementPorts) throws IOException {
        String configuration = withNodes(blocks("haproxy").getFirst(), addresses);
        for (int port : managementPorts) {
            configuration = configuration.replaceFirst("port 9080", "addr 127.0.0.1 port " + port);
        }
        return configuration;
    }

    static String haproxyWithTls(List<String> addresses, List<Integer> managementPorts, Path certificate, Path ca)
            throws IOException {
        String configuration = haproxy(addresses, managementPorts);
        for (String line : tlsLines("haproxy", certificate, ca).lines().map(String::strip).toList()) {
            String keyword = line.substring(0, line.indexOf(' '));
            configuration = configuration.replaceFirst(keyword + " .*", Matcher.quoteReplacement(line));
        }
        // From 3.3 on, HAProxy sends the request's host as SNI by default. This makes older versions do the same.
        return configuration.replace("default-server ", "default-server sni req.hdr(host),field(1,:) ");
    }

    /** The edit of HAProxy's configuration that routes writes by key. */
    static UnaryOperator<String> routingByKey() throws IOException {
        String lines = Matcher.quoteReplacement(blocks("haproxy").getLast());
        return haproxy -> haproxy.replaceFirst("balance .*", lines);
    }

    static String traefikSettings() throws IOException {
        return traefikBlocks().getFirst();
    }

    /** On a busy machine, a late readiness check would take all upstreams out at once, so checks get more time. */
    static String traefikRoutes(List<String> addresses, int managementPort) throws IOException {
        return withNodes(traefikBlocks().get(1), addresses).replace("port: 9080", "port: " + managementPort)
                .replace("timeout: 2s", "timeout: 1m");
    }

    static String traefikRoutesWithTls(List<String> addresses, int managementPort, Path certificate, Path ca)
            throws IOException {
        return traefikRoutes(addresses, managementPort).replace("http://", "https://").replaceAll("(?m)^( *)# ", "$1")
                .replace("/etc/traefik/proxy.pem", certificate.toString())
                .replace("/etc/traefik/ca.crt", ca.toString());
    }

    /** Readiness checks get more time, as for Traefik. */
    static String caddy(List<String> addresses, int managementPort) throws IOException {
        return withNodes(blocks("caddyfile").getFirst(), addresses)
                .replace("health_port 9080", "health_port " + managementPort)
                .replace("health_timeout 2s", "health_timeout 1m");
    }

    static String caddyWithTls(List<String> addresses, int managementPort, Path certificate, Path ca)
            throws IOException {
        String transport = blocks("caddyfile").getLast().replace("/etc/caddy/ca.crt", ca.toString())
                .replace("9080", Integer.toString(managementPort));
        return caddy(addresses, managementPort)
                .replace("    encode ", "    tls " + certificate + " " + certificate + "\n    encode ")
                .replace("transport http {\n", "transport http {\n" + transport + "\n");
    }

    static String apache(List<String> addresses) throws IOException {
        return withNodes(blocks("apache").getFirst(), addresses);
    }

    static String apacheWithTls(List<String> addresses, Path certificate, Path ca) throws IOException {
        String lines = blocks("apache").getLast().replace("/etc/apache2/proxy.pem", certificate.toString())
                .replace("/etc/apache2/ca.crt", ca.toString());
        return apache(addresses).replace("http://", "https://").replace("</VirtualHost>", lines + "\n</VirtualHost>");
    }

    private static List<String> traefikBlocks() throws IOException {
        String page = Files.readString(Path.of("docs/reference/proxies.md"));
        return ManualPage.blocks(page.substring(page.indexOf("## Traefik")), "yaml");
    }

    private static String tlsLines(String proxy, Path certificate, Path ca) throws IOException {
        return blocks(proxy).get(1).replace("/etc/" + proxy + "/proxy.pem", certificate.toString())
                .replace("/etc/" + proxy + "/ca.crt", ca.toString());
    }

    private static String withNodes(String block, List<String> addresses) {
        String configuration = block;
        for (int node = 0; node < addresses.size(); node++) {
            String documented = "host-" + node + ":8080";
            assertThat(configuration).contains(documented);
            configuration = configuration.replace(documented, addresses.get(node));
        }
        return configuration.replaceAll(".*host-\\d:8080.*\n", "");
    }

    private static List<String> blocks(String proxy) throws IOException {
        List<String> blocks = ManualPage.blocks(Files.readString(Path.of("docs/reference/proxies.md")), proxy);
        assertThat(blocks).as("the configuration of %s, and its options", proxy)
                .hasSize(proxy.equals("haproxy") ? 3 : 2);
        return blocks;
    }
}
