package io.kadmos.lifecycle;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.env.Environment;

import io.kadmos.config.settings.KadmosSettings;
import io.kadmos.kubernetes.ZoneLookup;

/**
 * Determines this node's zone at startup: from the setting, or else from Kubernetes. A node that holds slots and has no
 * zone turns zones off for the whole cluster, which moves data. The zone is therefore kept in the data directory, for
 * a later start that lacks the setting or cannot reach the API server.
 */
public final class NodeZone {

    private static final Logger LOG = LoggerFactory.getLogger(NodeZone.class);

    private static final String FILE = "zone";
    /** A new pod is listed within seconds. The chart's startup probe allows two minutes. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private NodeZone() {}

    /** The zone; empty if the node has none. The data directory must be open. Blocks. */
    public static Optional<String> of(KadmosSettings settings, Environment environment) {
        Optional<Path> file = settings.storage().engine() == KadmosSettings.Storage.Engine.MEMORY
                ? Optional.empty()
                : Optional.of(settings.node().dataDir().resolve(FILE));
        if (!settings.node().rememberZone()) {
            file.ifPresent(path -> store(path, Optional.empty()));
            file = Optional.empty();
        }
        Optional<String> configured = Optional.ofNullable(settings.node().zone());
        if (configured.isPresent()) {
            file.ifPresent(path -> store(path, configured));
            return configured;
        }
        String service = settings.kubernetes().zoneService();
        String machine = settings.kubernetes().nodeName();
        if (service != null && machine != null) {
            return of(ApiServers.of(settings.kubernetes(), environment, "kadmos.kubernetes.zone-service requires ")
                    .zoneOf(machine, service, TIMEOUT), file);
        }
        Optional<String> stored = file.flatMap(NodeZone::read);
        stored.ifPresent(zone -> LOG.warn("kadmos.node.zone is not set; using the zone of the previous start, {};"
                + " to remove the zone, start with kadmos.node.remember-zone=false", zone));
        return stored;
    }

    /** Stores a successful lookup in the file, and falls back on the file after a failed one. */
    public static Optional<String> of(ZoneLookup lookup, Optional<Path> file) {
        return switch (lookup) {
            case ZoneLookup.Found(var zone) -> {
                LOG.info("zone of the Kubernetes node: {}", zone.orElse("none"));
                file.ifPresent(path -> store(path, zone));
                yield zone;
            }
            case ZoneLookup.Failed(var reason) -> {
                Optional<String> stored = file.flatMap(NodeZone::read);
                LOG.warn("cannot look up the zone: {}; {}", reason,
                        stored.map(zone -> "using the zone of the previous start, " + zone)
                                .orElse("starting without a zone; restart this pod to repeat the lookup"));
                yield stored;
            }
        };
    }

    /** A node must be able to start on a full disk, so a failure is only logged. */
    private static void store(Path file, Optional<String> zone) {
        try {
            if (zone.isEmpty()) {
                Files.deleteIfExists(file);
            } else if (!zone.equals(read(file))) {
                Path draft = Files.writeString(file.resolveSibling(FILE + ".new"), zone.get() + "\n",
                        StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.SYNC);
                Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
            }
        } catch (IOException e) {
            LOG.warn("cannot store the zone in {}: {}", file, e.toString());
        }
    }

    private static Optional<String> read(Path file) {
        try {
            return Files.exists(file)
                    ? Optional.of(Files.readString(file).strip()).filter(ZoneLookup::isZone)
                    : Optional.empty();
        } catch (IOException e) {
            LOG.warn("cannot read the stored zone from {}: {}", file, e.toString());
            return Optional.empty();
        }
    }
}
