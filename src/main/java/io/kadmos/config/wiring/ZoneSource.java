package io.kadmos.config.wiring;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.springframework.core.env.Environment;

import io.kadmos.config.settings.KadmosSettings;
import io.kadmos.lifecycle.NodeZone;

/** Selects the source of this node's zone: the setting, or else Kubernetes. */
final class ZoneSource {

    /** A new pod is listed within seconds. The chart's startup probe allows two minutes. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private ZoneSource() {}

    /** The zone; empty if the node has none. The data directory must be open. Blocks. */
    static Optional<String> zone(KadmosSettings settings, Environment environment) {
        Optional<Path> file = settings.storage().engine() == KadmosSettings.Storage.Engine.MEMORY
                ? Optional.empty()
                : Optional.of(NodeZone.fileIn(settings.node().dataDir()));
        if (!settings.node().rememberZone()) {
            file.ifPresent(NodeZone::forget);
            file = Optional.empty();
        }
        Optional<String> configured = Optional.ofNullable(settings.node().zone());
        String service = settings.kubernetes().zoneService();
        String machine = settings.kubernetes().nodeName();
        if (configured.isPresent() || service == null || machine == null) {
            return NodeZone.of(configured, file);
        }
        return NodeZone.of(ApiServers.of(settings.kubernetes(), environment, "kadmos.kubernetes.zone-service requires ")
                .zoneOf(machine, service, TIMEOUT), file);
    }
}
