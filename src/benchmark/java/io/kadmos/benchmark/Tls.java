package io.kadmos.benchmark;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;

/**
 * Secures clusters as in production. Kadmos gets HTTPS and a token, and always encrypts the traffic between its nodes.
 * etcd gets TLS for clients and peers, but no authentication. Clients find out by the port whether a node is secured.
 * Needs {@code openssl}.
 */
final class Tls {

    private static final String TOKEN = "0123456789abcdef".repeat(4);
    private static final String TOKENS_FILE = """
            tokens:
              - name: benchmark
                sha256: a8ae6e6ee929abea3afcfc5258c8ccd6f85273e0d4626d26c7279f3250f77c8e
                rules: [{prefix: "", allow: [read, write, delete, admin]}]
            """;
    private static final Map<Integer, Tls> BY_PORT = new ConcurrentHashMap<>();

    private final Store store;
    private final Path certificate;
    private final Path key;
    private final Path tokens;
    private final SSLContext context;

    /** Writes a self-signed certificate and a tokens file into the directory of a cluster. */
    Tls(Store store, Path directory) throws IOException, InterruptedException {
        this.store = store;
        certificate = directory.resolve("tls.crt");
        key = directory.resolve("tls.key");
        tokens = Files.writeString(directory.resolve("tokens.yaml"), TOKENS_FILE);
        Process openssl = new ProcessBuilder("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
                "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=localhost", "-addext",
                "subjectAltName=IP:127.0.0.1,DNS:localhost", "-keyout", key.toString(), "-out", certificate.toString())
                .redirectErrorStream(true).start();
        String output = openssl.inputReader().readAllAsString();
        if (openssl.waitFor() != 0) {
            throw new IOException("openssl has failed: " + output);
        }
        context = SslBundle.of(new PemSslStoreBundle(null, PemSslStoreDetails.forCertificate("file:" + certificate)))
                .createSslContext();
    }

    /** The security of the node with a client port, if it has any. */
    static Optional<Tls> at(int port) {
        return Optional.ofNullable(BY_PORT.get(port));
    }

    /** Tells clients that a port has this certificate and token. */
    void secures(int port) {
        BY_PORT.put(port, this);
    }

    /** Starts nodes like another launcher, but secured. */
    Nodes.Launcher securing(Nodes.Launcher plain) {
        return (places, node, java) -> {
            secures(places.clients().get(node));
            List<String> command = new ArrayList<>(plain.command(places, node, java));
            if (store.isKadmos()) {
                command.addAll(List.of("--server.ssl.bundle=web",
                        "--spring.ssl.bundle.pem.web.keystore.certificate=file:" + certificate,
                        "--spring.ssl.bundle.pem.web.keystore.private-key=file:" + key,
                        "--kadmos.http.auth.mode=token", "--kadmos.http.auth.tokens-file=" + tokens));
            } else {
                command.replaceAll(
                        word -> word.startsWith("--listen-metrics") ? word : word.replace("http:", "https:"));
                command.addAll(List.of("--cert-file=" + certificate, "--key-file=" + key, "--peer-auto-tls"));
            }
            return command;
        };
    }

    /** Connects and completes the handshake, so that no request's latency includes it. */
    Socket connect(int port) throws IOException {
        SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port);
        socket.startHandshake();
        return socket;
    }

    /** The headers that every request needs, each terminated by CRLF. */
    String headers() {
        return store.isKadmos() ? "Authorization: Bearer " + TOKEN + "\r\n" : "";
    }

    Path certificate() {
        return certificate;
    }
}
