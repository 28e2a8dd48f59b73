package io.kadmos.http.admin;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.node.NodeStatus;
import io.kadmos.dht.node.PlacementStatus;

/**
 * The member {@code placement} of {@code GET /cluster}.
 *
 * @param warning what the loss of a zone would stop and why, or which nodes lack a zone; null if all is well
 */
record BalanceView(String rule, boolean survivesZoneLoss, @Nullable String warning, int misplacedSlots,
        List<PlacementStatus.Zone> zones, List<Node> nodes) {

    record Node(String name, String id, @Nullable String zone, int slots, long fairSlots) {}

    /** A layout that survives the loss of a zone promises nothing while some of its replicas are already down. */
    static BalanceView of(NodeStatus cluster) {
        PlacementStatus status = cluster.placement();
        List<String> down = cluster.nodes().stream().filter(node -> node.slots() > 0 && !node.state().serves())
                .map(NodeStatus.Peer::name).sorted().toList();
        boolean isWhole = down.isEmpty()
                && (cluster.slots().underReplicated() == 0 || status.shares().size() < cluster.replicationFactor());
        String cause = down.isEmpty()
                ? "some copies are missing"
                : "these nodes are already down: " + String.join(", ", down);
        Optional<String> warning = !isWhole && status.survivesZoneLoss()
                ? Optional.of("the loss of a zone could leave slots without a majority, because " + cause)
                : status.warning();
        return new BalanceView(status.isBalanced() ? "balanced" : "nearest", status.survivesZoneLoss() && isWhole,
                warning.orElse(null),
                status.misplaced(), status.zones(),
                status.shares().stream().map(share -> new Node(share.name(), share.id().hex(),
                        share.zone().orElse(null), share.slots(), Math.round(share.fairSlots()))).toList());
    }
}
