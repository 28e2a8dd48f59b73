package io.kadmos.suite.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.http.RunningGateway;
import io.kadmos.testing.Tool;

/** The documented HAProxy, Traefik, Caddy and Apache with TLS, under a name that the certificate of the node lacks. */
@Tag("long")
final class ProxyTlsIT {

    @Test
    void haproxyForwardsARequestForTheNameOfTheProxy(@TempDir Path directory) throws Exception {
        Path node = selfSign(directory, "localhost");
        Path proxy = selfSign(directory, "kv.example");
        try (RunningGateway gateway = RunningGateway.start("--server.ssl.certificate=" + node,
                "--server.ssl.certificate-private-key=" + node);
                Haproxy haproxy = new Haproxy(directory,
                        ProxyConfiguration.haproxyWithTls(List.of("127.0.0.1:" + gateway.port("local.server.port")),
                                List.of(gateway.port("local.management.port")), proxy, node))) {
            assertThat(Tool.named("curl").run("-sSi", "--noproxy", "*", "--cacert", proxy.toString(), "--connect-to",
                    "::127.0.0.1:" + haproxy.port(), "https://kv.example/cluster").succeeded())
                    .containsPattern("^HTTP/\\S+ 200");
        }
    }

    @Test
    void traefikVerifiesTheNodeByTheNameInItsTransport(@TempDir Path directory) throws Exception {
        Path node = selfSign(directory, "localhost");
        Path proxy = selfSign(directory, "kv.example");
        try (RunningGateway gateway = RunningGateway.start("--server.ssl.certificate=" + node,
                "--server.ssl.certificate-private-key=" + node)) {
            String routes = ProxyConfiguration.traefikRoutesWithTls(
                    List.of("127.0.0.1:" + gateway.port("local.server.port")), gateway.port("local.management.port"),
                    proxy, node);
            for (var each : Map.of(routes, 200, routes.replaceFirst("serversTransport: .*", ""), 500).entrySet()) {
                try (Traefik traefik = new Traefik(directory, ProxyConfiguration.traefikSettings(), each.getKey())) {
                    assertThat(Tool.named("curl").run("-sSi", "--noproxy", "*", "--cacert", proxy.toString(),
                            "--connect-to", "::127.0.0.1:" + traefik.port(), "https://kv.example/cluster").succeeded())
                            .containsPattern("^HTTP/\\S+ " + each.getValue());
                }
            }
        }
    }

    @Test
    void caddyAndApacheForwardARequestForTheNameOfTheProxy(@TempDir Path directory) throws Exception {
        Path node = selfSign(directory, "localhost");
        Path proxy = selfSign(directory, "kv.example");
        try (RunningGateway gateway = RunningGateway.start("--server.ssl.certificate=" + node,
                "--server.ssl.certificate-private-key=" + node)) {
            List<String> nodes = List.of("127.0.0.1:" + gateway.port("local.server.port"));
            try (ProxyProcess caddy = ProxyProcess.caddy(directory,
                    ProxyConfiguration.caddyWithTls(nodes, gateway.port("local.management.port"), proxy, node));
                    ProxyProcess apache = ProxyProcess.apache(directory,
                            ProxyConfiguration.apacheWithTls(nodes, proxy, node))) {
                for (ProxyProcess each : List.of(caddy, apache)) {
                    assertThat(Tool.named("curl").run("-sSi", "--noproxy", "*", "--cacert", proxy.toString(),
                            "--connect-to", "::127.0.0.1:" + each.port(), "https://kv.example/cluster").succeeded())
                            .containsPattern("^HTTP/\\S+ 200");
                }
            }
        }
    }

    /** A file with a key and its certificate. */
    private static Path selfSign(Path directory, String name) throws Exception {
        Path key = directory.resolve(name + ".key");
        Path certificate = directory.resolve(name + ".crt");
        Tool.named("openssl").run("req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=" + name, "-addext",
                "subjectAltName=DNS:" + name, "-keyout", key.toString(), "-out", certificate.toString()).succeeded();
        return Files.writeString(directory.resolve(name + ".pem"),
                Files.readString(certificate) + Files.readString(key));
    }
}
