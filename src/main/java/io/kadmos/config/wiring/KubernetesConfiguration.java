package io.kadmos.config.wiring;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

import io.kadmos.config.settings.KadmosSettings;
import io.kadmos.config.settings.SettingException;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.node.NodeIdentity;
import io.kadmos.http.cluster.StopChecks;
import io.kadmos.kubernetes.ApiServer;
import io.kadmos.kubernetes.Pod;
import io.kadmos.kubernetes.ServiceAccount;

/** Wires the automatic drain of a node whose StatefulSet is scaled down, and the safe stop of other pods. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnProperty("kadmos.kubernetes.scale-down-detection")
class KubernetesConfiguration {

    private static final String DETECTION = "kadmos.kubernetes.scale-down-detection=true requires ";
    /** A pod with little CPU may need more than ten seconds for its first TLS connection. */
    private static final Duration API_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration API_PATIENCE = Duration.ofSeconds(30);

    @Bean
    PodDrain departure(KadmosSettings settings, NodeIdentity identity, Node node, StopChecks checks,
            Environment environment) {
        Pod pod = Pod.named(identity.nodeName()).orElseThrow(() -> new SettingException(DETECTION
                + "kadmos.node.name to be the name of a StatefulSet pod, such as kadmos-0, not "
                + identity.nodeName()));
        ApiServer server = server(settings.kubernetes(), environment, DETECTION);
        SafeStop safeStop = new SafeStop(() -> server.turnOf(pod),
                turn -> checks.check(identity.nodeName(), turn::isLeaving), InstantSource.system());
        return new PodDrain(node, () -> server.terminationKindOf(pod, API_PATIENCE), () -> server.isTornDown(pod),
                safeStop, settings.kubernetes().drainTimeout());
    }

    /** The API server. {@code requires} begins the error message for a missing prerequisite. */
    static ApiServer server(KadmosSettings.Kubernetes settings, Environment environment, String requires) {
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
