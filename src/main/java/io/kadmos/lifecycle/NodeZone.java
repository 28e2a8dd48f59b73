package io.kadmos.lifecycle;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.kubernetes.ZoneLookup;
import io.kadmos.platform.files.Directories;

/**
 * Determines this node's zone at startup: from the setting, or else from Kubernetes. A node that holds slots and has no
 * zone turns zones off for the whole cluster, which moves data. The zone is therefore kept in the data directory, for
 * a later start that lacks the setting or cannot reach the API server.
 */
public final class NodeZone {

    private static final Logger LOG = LoggerFactory.getLogger(NodeZone.class);

    private static final String FILE = "zone";

    private NodeZone() {}

    /** The file in which a node keeps its zone. */
    public static Path fileIn(Path dataDirectory) {
        return dataDirectory.resolve(FILE);
    }

    /** Deletes the stored zone. */
    public static void forget(Path file) {
        store(file, Optional.empty());
    }

    /** Stores a configured zone in the file. Without one, returns the zone of the previous start, if any. */
    public static Optional<String> of(Optional<String> configured, Optional<Path> file) {
        if (configured.isPresent()) {
            file.ifPresent(path -> store(path, configured));
            return configured;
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
                Directories.replace(file, zone.get() + "\n");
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
