package io.kadmos.training;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import javax.net.ssl.SSLContext;

import io.kadmos.cli.setup.CertificateAuthority;
import io.kadmos.cli.setup.ClusterFiles;
import io.kadmos.client.internal.Tls;

/** The certificates and the token of one training run, and their files. */
record TrainingCredentials(Path caFile, Path tlsFile, Path tokensFile, String token) {

    /** Writes new credentials into a private directory. */
    static TrainingCredentials writeTo(Path directory) throws IOException {
        CertificateAuthority authority = CertificateAuthority.create(directory.resolve("ca.p12"));
        String token = UUID.randomUUID().toString();
        return new TrainingCredentials(Files.writeString(directory.resolve("ca.crt"), authority.certificate()),
                Files.writeString(directory.resolve("tls.pem"), authority.issue(List.of())),
                Files.writeString(directory.resolve("tokens.yaml"), ClusterFiles.tokens(token)), token);
    }

    /** A context for either end of a connection. */
    SSLContext tls() {
        return new Tls(caFile, tlsFile, tlsFile).context();
    }
}
