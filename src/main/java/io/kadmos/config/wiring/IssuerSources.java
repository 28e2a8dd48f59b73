package io.kadmos.config.wiring;

import java.io.IOException;
import java.nio.file.Path;
import org.springframework.core.env.Environment;

import io.kadmos.access.issuer.Discovery;
import io.kadmos.access.issuer.Issuer;
import io.kadmos.access.issuer.KeySource;
import io.kadmos.config.settings.KadmosSettings;
import io.kadmos.config.settings.SettingFiles;
import io.kadmos.kubernetes.ApiServer;

/**
 * Chooses where the keys of an issuer come from. A missing file or service account is a failed fetch like any other, so
 * it blocks neither the startup nor a revocation in the same edit.
 */
record IssuerSources(KadmosSettings.Kubernetes kubernetes, Environment environment, Path tokensFile) {

    private static final int MAX_FILE_BYTES = 1 << 20;

    KeySource of(Issuer issuer) {
        String url = issuer.url();
        Path keys = issuer.jwksFile();
        Path authorities = issuer.caFile();
        if (url == null) {
            return this::fromApiServer;
        }
        return keys != null
                ? () -> new KeySource.Published(url, read(keys))
                : new Discovery(url, authorities == null ? null : () -> read(authorities));
    }

    /** The advertised address of the keys may be unreachable, and must never receive the pod's credentials. */
    private KeySource.Published fromApiServer() throws IOException {
        ApiServer server = ApiServers.of(kubernetes, environment, "\"kubernetes: true\" requires ");
        return new KeySource.Published(Discovery.member(server.issuerDocument(Discovery.PATH), "issuer"),
                server.issuerDocument("/openid/v1/jwks"));
    }

    private String read(Path file) {
        return SettingFiles.text(tokensFile.resolveSibling(file), MAX_FILE_BYTES);
    }
}
