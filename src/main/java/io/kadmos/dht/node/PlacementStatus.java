package io.kadmos.dht.node;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.text.Counts;

/**
 * How the slots are spread over nodes and zones, as one node sees it. Immutable and thread-safe.
 *
 * @param isBalanced whether balanced placement applies; otherwise slots go to the nearest nodes
 * @param shares one entry for each node that holds slots or is ready, ordered by name
 * @param zones the zones of those nodes, ordered by name
 * @param misplaced the number of slots that do not have their balanced target yet; 0 unless placement is balanced
 * @param hasMovesAhead whether some slot is about to move, under either rule. False while a link is broken, because the
 *     members may then refuse a move indefinitely (protocol.md C13)
 * @param brokenLinks the pairs of live nodes that cannot reach each other
 */
public record PlacementStatus(boolean isBalanced, List<Share> shares, List<Zone> zones, int misplaced,
        boolean hasMovesAhead, List<Link> brokenLinks) {

    /** The status of a node that has not joined a cluster. */
    public static final PlacementStatus NONE = new PlacementStatus(false, List.of(), List.of(), 0, false, List.of());

    /** Copies the lists. */
    public PlacementStatus {
        shares = List.copyOf(shares);
        zones = List.copyOf(zones);
        brokenLinks = List.copyOf(brokenLinks);
    }

    /**
     * The load of one node.
     *
     * @param zone empty if the node has none, or has not responded since this node started
     * @param fairSlots the node's fair share; 0 for a node that is draining, lost or left out for lack of a zone
     */
    public record Share(Id id, String name, Optional<String> zone, int slots, double fairSlots,
            boolean isSelf) {}

    /**
     * One zone.
     *
     * @param slotsAtRisk the number of slots that have no majority of their members outside this zone. A member whose
     *     zone is unknown may be in any zone, so it does not count as outside
     */
    public record Zone(String name, int nodes, int slotsAtRisk) {}

    /** The names of two nodes. */
    public record Link(String one, String other) {}

    /** This node's fair share in slots; 0 while it is not ready. */
    public double ownFairSlots() {
        return shares.stream().filter(Share::isSelf).mapToDouble(Share::fairSlots).sum();
    }

    /** The most slots that the loss of one zone could leave without a majority; 0 if no node has a zone. */
    public int slotsAtRisk() {
        return zones.stream().mapToInt(Zone::slotsAtRisk).max().orElse(0);
    }

    /** Whether nodes have zones, and every slot keeps a majority when any one zone is lost. */
    public boolean survivesZoneLoss() {
        return !zones.isEmpty() && slotsAtRisk() == 0;
    }

    /** The names of the nodes without a known zone in a cluster in which other nodes have one. */
    public List<String> unlabelled() {
        return shares.stream().filter(share -> !zones.isEmpty() && share.zone().isEmpty()).map(Share::name).toList();
    }

    /** What the loss of a zone would stop and why, or else which nodes stay empty for lack of a zone. */
    public Optional<String> warning() {
        return zones.stream().filter(zone -> zone.slotsAtRisk() > 0).max(Comparator.comparingInt(Zone::slotsAtRisk))
                .map(worst -> "the loss of zone " + worst.name() + " could leave "
                        + Counts.of(worst.slotsAtRisk(), "slot") + " without a majority: " + cause())
                .or(() -> lacksZonesOnlyOnEmptyNodes() ? Optional.of(cause()) : Optional.empty());
    }

    private boolean lacksZonesOnlyOnEmptyNodes() {
        return !unlabelled().isEmpty() && shares.stream().filter(share -> share.zone().isEmpty())
                .allMatch(share -> share.slots() == 0 && share.fairSlots() == 0);
    }

    /** Why slots are at risk, and what to do about it. */
    String cause() {
        if (lacksZonesOnlyOnEmptyNodes()) {
            return "these nodes receive no slots, because they have no zone: " + String.join(", ", unlabelled())
                    + "; set kadmos.node.zone there, or restart the pod if its zone lookup has failed";
        }
        if (!unlabelled().isEmpty()) {
            return "zones count only if every node has one, and none is known for " + String.join(", ", unlabelled())
                    + "; set kadmos.node.zone there, or start the node if it is down";
        }
        if (!isBalanced) {
            return "placement ignores zones until every node has kadmos.replication.placement=balanced";
        }
        return misplaced > 0
                ? "slots are still moving, or are waiting for a node that is down, unreachable or out of disk space"
                : "protection needs at least 3 copies, and enough zones that none holds half of them";
    }
}
