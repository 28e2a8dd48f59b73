package io.kadmos.dht.record;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * What a node's version and settings say about features and placement. It is fixed while the process runs, and every
 * handshake carries it (protocol.md U1).
 *
 * @param supported the features that the node's version implements
 * @param requested the features that the node's settings turn on
 * @param declined the features that the node's settings turn off, even in a cluster that was bootstrapped with them
 * @param zone the node's failure domain; null if it has none
 */
public record NodeProfile(FeatureSet supported, FeatureSet requested, FeatureSet declined, @Nullable String zone) {

    /** The longest zone, in UTF-8 bytes. */
    public static final int MAX_ZONE_BYTES = 63;
    /** The profile of versions 0.1.0 and 0.2.0, which send none. */
    public static final NodeProfile NONE = new NodeProfile(FeatureSet.NONE, FeatureSet.NONE, FeatureSet.NONE, null);
    /** The profile of this version without any setting. */
    public static final NodeProfile DEFAULT = new NodeProfile(FeatureSet.ALL,
            FeatureSet.of(Feature.LEASE_GUARDS, Feature.HIDDEN_TOMBSTONES), FeatureSet.NONE, null);

    /** Checks the length of the zone. */
    public NodeProfile {
        if (zone != null && (zone.isEmpty() || zone.getBytes(StandardCharsets.UTF_8).length > MAX_ZONE_BYTES)) {
            throw new IllegalArgumentException("a zone must have 1 to " + MAX_ZONE_BYTES + " bytes: " + zone);
        }
    }

    /** This profile with a feature turned on by a setting. */
    public NodeProfile requesting(Feature feature) {
        return new NodeProfile(supported, requested.with(feature), declined, zone);
    }

    /** This profile with a feature turned off by a setting. */
    public NodeProfile declining(Feature feature) {
        return new NodeProfile(supported, requested, declined.with(feature), zone);
    }

    /** This profile in another zone, or in none. */
    public NodeProfile inZone(@Nullable String name) {
        return new NodeProfile(supported, requested, declined, name);
    }

    /**
     * Whether the node announces a feature, that is, agrees to use it.
     *
     * @param defaults the features that the cluster was bootstrapped with
     */
    public boolean announces(Feature feature, FeatureSet defaults) {
        return supported.contains(feature) && !declined.contains(feature)
                && (requested.contains(feature) || defaults.contains(feature));
    }
}
