package io.kadmos.config.wiring;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.springframework.core.env.Environment;

import io.kadmos.config.settings.KadmosSettings;
import io.kadmos.config.settings.SettingException;
import io.kadmos.kubernetes.ApiServer;
import io.kadmos.kubernetes.ServiceAccount;

/** Creates the client of the Kubernetes API server from the settings and the pod's environment. */
final class ApiServers {

    /** A pod with little CPU may need more than ten seconds for its first TLS connection. */
    private static final Duration API_TIMEOUT = Duration.ofSeconds(15);

    private ApiServers() {}

    /** The API server. {@code requires} begins the error message for a missing prerequisite. */
    static ApiServer of(KadmosSettings.Kubernetes settings, Environment environment, String requires) {
        return new ApiServer(address(settings, environment, requires), account(settings, requires), API_TIMEOUT);
    }

    private static ServiceAccount account(KadmosSettings.Kubernetes settings, String requires) {
        Path directory = Path.of(settings.serviceAccountDir());
        if (!Files.isReadable(directory.resolve("token"))) {
            throw new SettingException(requires + "a service account token in"
                    + " kadmos.kubernetes.service-account-dir=" + directory);
        }
        return new ServiceAccount(directory);
    }

    /** Kubernetes sets the address in the environment of every pod. */
    private static URI address(KadmosSettings.Kubernetes settings, Environment environment, String requires) {
        if (settings.apiServer() != null) {
            return URI.create(settings.apiServer());
        }
        String host = environment.getProperty("KUBERNETES_SERVICE_HOST");
        if (host == null) {
            throw new SettingException(requires + "kadmos.kubernetes.api-server if KUBERNETES_SERVICE_HOST is not"
                    + " set");
        }
        String port = environment.getProperty("KUBERNETES_SERVICE_PORT", "443");
        return URI.create("https://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port);
    }
}
