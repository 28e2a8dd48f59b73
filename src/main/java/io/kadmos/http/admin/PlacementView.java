package io.kadmos.http.admin;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Placement;
import io.kadmos.dht.record.Version;

/** The JSON of {@code GET /cluster/placement}. */
record PlacementView(String key, String id, int slot, int epoch, List<Member> members, List<Skipped> skipped) {

    record Member(String name, String id, String distance, int sharedBits, String state, @Nullable String version,
            @Nullable String zone) {}

    record Skipped(String name, String id, String distance, int sharedBits, @Nullable String zone, String reason,
            String detail) {}

    static PlacementView of(Key key, Placement placement) {
        return new PlacementView(key.text(), placement.id().hex(), placement.slot().index(), placement.epoch(),
                placement.replicas().stream().map(PlacementView::member).toList(),
                placement.skipped().stream().map(PlacementView::skipped).toList());
    }

    private static Member member(Placement.Replica replica) {
        return new Member(replica.name(), replica.id().hex(), replica.distance().toString(),
                replica.distance().leadingZeros(), ClusterView.word(replica.state()),
                replica.version().map(Version::text).orElse(null), replica.zone().orElse(null));
    }

    private static Skipped skipped(Placement.Skipped node) {
        return new Skipped(node.name(), node.id().hex(), node.distance().toString(), node.distance().leadingZeros(),
                node.zone().orElse(null), node.reason().name().toLowerCase(Locale.ROOT).replace('_', '-'),
                detail(node.reason()));
    }

    private static String detail(Placement.Skipped.Reason reason) {
        return switch (reason) {
            case ZONE -> "Its zone already has a copy on a nearer node.";
            case SHARE -> "It already holds its share of the slots.";
            case NOT_READY -> "It is down, joining or draining, or was recently down for too long.";
            case DISK_FULL -> "Its disk is above the high watermark.";
            case PENDING -> "It should hold a copy, and the slot has not moved yet.";
        };
    }
}
