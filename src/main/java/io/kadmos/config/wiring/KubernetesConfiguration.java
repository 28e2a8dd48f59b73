package io.kadmos.config.wiring;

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
import io.kadmos.kubernetes.ApiServer;
import io.kadmos.kubernetes.Pod;
import io.kadmos.lifecycle.PodDrain;
import io.kadmos.lifecycle.SafeStop;
import io.kadmos.service.ClusterService;

/** Wires the automatic drain of a node whose StatefulSet is scaled down, and the safe stop of other pods. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnProperty("kadmos.kubernetes.scale-down-detection")
class KubernetesConfiguration {

    private static final String DETECTION = "kadmos.kubernetes.scale-down-detection=true requires ";
    private static final Duration API_TIMEOUT = Duration.ofSeconds(30);

    @Bean
    PodDrain departure(KadmosSettings settings, NodeIdentity identity, Node node, ClusterService checks,
            Environment environment) {
        Pod pod = Pod.named(identity.nodeName()).orElseThrow(() -> new SettingException(DETECTION
                + "kadmos.node.name to be the name of a StatefulSet pod, such as kadmos-0, not "
                + identity.nodeName()));
        ApiServer server = ApiServers.of(settings.kubernetes(), environment, DETECTION);
        SafeStop safeStop = new SafeStop(() -> server.turnOf(pod),
                turn -> checks.checkStop(identity.nodeName(), turn::isLeaving), InstantSource.system());
        return new PodDrain(node, () -> server.terminationKindOf(pod, API_TIMEOUT), () -> server.isTornDown(pod),
                safeStop, settings.kubernetes().drainTimeout());
    }
}
