package io.kadmos.kubernetes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemContent;
import org.springframework.boot.ssl.pem.PemSslStore;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;

/**
 * The files that Kubernetes mounts into a pod for requests to the API server. They are read at every use, because
 * Kubernetes replaces tokens within the hour. An unreadable file is an {@link IOException}. Blocks.
 */
public record ServiceAccount(Path directory) {

    /** The namespace of the pod. */
    String namespace() throws IOException {
        return text("namespace");
    }

    /** The token that authenticates the pod to the API server. */
    String token() throws IOException {
        return text("token");
    }

    /** A TLS context that trusts only the cluster's certificate authority. */
    SSLContext trust() throws IOException {
        try {
            return SslBundle.of(new PemSslStoreBundle(null,
                    PemSslStore.of(PemContent.of(text("ca.crt")).getCertificates(), null))).createSslContext();
        } catch (IllegalStateException e) {
            throw new IOException(directory.resolve("ca.crt") + " must be PEM certificates", e);
        }
    }

    private String text(String file) throws IOException {
        String text = Files.readString(directory.resolve(file)).strip();
        if (text.isEmpty()) {
            throw new IOException(directory.resolve(file) + " is empty");
        }
        return text;
    }
}
