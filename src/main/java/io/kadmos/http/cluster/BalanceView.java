package io.kadmos.http.cluster;

import java.util.List;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.node.PlacementStatus;

/**
 * The member {@code placement} of {@code GET /cluster}.
 *
 * @param warning what the loss of a zone would stop, and why; null if nothing is at risk or no node has a zone
 */
record BalanceView(String rule, boolean survivesZoneLoss, @Nullable String warning, int misplacedSlots,
        List<PlacementStatus.Zone> zones, List<Node> nodes) {

    record Node(String name, String id, @Nullable String zone, int slots, long fairSlots) {}

    static BalanceView of(PlacementStatus status) {
        return new BalanceView(status.isBalanced() ? "balanced" : "nearest", status.survivesZoneLoss(),
                status.warning().orElse(null), status.misplaced(), status.zones(),
                status.shares().stream().map(share -> new Node(share.name(), share.id().hex(),
                        share.zone().orElse(null), share.slots(), Math.round(share.fairSlots()))).toList());
    }
}
