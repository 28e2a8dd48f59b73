package io.kadmos.dht.slot.reconfiguration;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.kadmos.dht.record.Member;
import io.kadmos.dht.slot.placement.Shares;

/**
 * Chooses which node joins a slot and which member leaves it, on the way to the slot's balanced target
 * (protocol.md C12). This class does no I/O.
 *
 * @param zones the zones of all known nodes, including those that are leaving
 * @param target the members that the slot should have, nearest first
 * @param nearestFirst the order of distance to the slot
 */
record TargetMoves(Shares shares, Map<Member, String> zones, List<Member> target, Comparator<Member> nearestFirst) {

    /**
     * The best replacement for a member that must go: one that keeps the zone limit, if possible from the target, and
     * otherwise the nearest one in the least used zone.
     *
     * @param staying the members that need no replacement
     * @param remaining the members that are still there in the next epoch, even if they leave afterwards
     */
    Optional<Member> replacement(List<Member> staying, List<Member> remaining, List<Member> candidates) {
        return candidates.stream().min(Comparator
                .<Member, Boolean>comparing(candidate -> inZoneOf(candidate, staying) >= shares.zoneLimit())
                .thenComparing(candidate -> !shares.contains(candidate))
                .thenComparing(candidate -> crowds(candidate, remaining))
                .thenComparing(candidate -> !target.contains(candidate))
                .thenComparingLong(candidate -> inZoneOf(candidate, staying)).thenComparing(nearestFirst));
    }

    /**
     * The member that makes way for a node of the target. It must be from that node's zone if possible, or the next
     * epoch would have an extra copy there. Otherwise it is the farthest one in the most used zone.
     */
    Optional<Member> departingFor(Member joining, List<Member> current) {
        return current.stream().filter(member -> !target.contains(member)).max(Comparator
                .<Member, Boolean>comparing(member -> shares.zone(member).equals(shares.zone(joining)))
                .thenComparingLong(member -> inZoneOf(member, current)).thenComparing(nearestFirst));
    }

    private boolean crowds(Member joining, List<Member> remaining) {
        return remaining.stream().map(zones::get).filter(shares.zone(joining)::equals).count() >= shares.zoneLimit();
    }

    private long inZoneOf(Member node, List<Member> members) {
        return members.stream().filter(member -> shares.zone(member).equals(shares.zone(node))).count();
    }
}
