package io.kadmos.service;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.node.NodeStatus.Peer;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.record.StorageReport;
import io.kadmos.dht.status.SlotActivity;

/**
 * Whether a node can stop without costing any slot its majority; the JSON of {@code GET /cluster/stop-check}. A slot
 * that has no majority even with the node is not at risk, so the check never blocks the repair of a cluster that is
 * down.
 *
 * @param slotsAtRisk the number of slots that have a majority with the node, and none without it
 * @param waitingHelps whether some of those slots can spare the node later, because they have or are about to get
 *     three replicas, or need it only during a state transfer
 * @param waitingFor the sorted names of the other replicas of those slots that are down or about to stop
 */
public record StopCheck(String node, boolean safe, int slotsAtRisk, boolean waitingHelps, List<String> waitingFor,
        String detail) {

    private static final int MIN_REPLICAS_TO_SPARE_ONE = 3;

    /**
     * Evaluates the stop of {@code target}.
     *
     * @param staying whether a node certainly remains available. Only those nodes count after the stop, whereas every
     *     node that may be serving counts before it, so that any doubt makes the stop unsafe
     */
    public static StopCheck of(Peer target, List<Peer> nodes, List<SlotActivity> slots,
            int replicationFactor, Predicate<Peer> staying) {
        Map<Id, String> names = new HashMap<>();
        Set<Member> before = new HashSet<>();
        Set<Member> after = new HashSet<>();
        for (Peer node : nodes) {
            names.put(node.id(), node.name());
            if (node.state().serves()) {
                before.add(member(node));
            }
            if (node.state().serves() && staying.test(node) && !node.id().equals(target.id())) {
                after.add(member(node));
            }
        }
        if (target.state() == NodeState.SUSPECT) { // it may be this node that is cut off
            before.add(member(target));
        }
        Stop stop = new Stop(member(target), before, after);
        int atRisk = 0;
        boolean waitingHelps = false;
        SortedSet<String> absent = new TreeSet<>();
        for (SlotActivity slot : slots) {
            Configuration current = slot.transition().current();
            boolean losesMajority = stop.leavesTooFew(current.members(), current.quorum());
            List<Member> needed = new ArrayList<>();
            if (losesMajority || stop.leavesTooFew(activeMembers(slot), current.quorum())) {
                needed.addAll(current.members());
            }
            needed.addAll(stop.neededSources(slot));
            if (!needed.isEmpty() || slot.isOutdated()) {
                atRisk++;
                waitingHelps |= !losesMajority || !Configuration.needsAll(current.members())
                        || canSpareOneLater(current, nodes, replicationFactor);
                needed.stream().filter(each -> !after.contains(each) && !each.node().equals(target.id()))
                        .forEach(each -> absent.add(names.getOrDefault(each.node(), each.node().hex())));
            }
        }
        return new StopCheck(target.name(), atRisk == 0, atRisk, waitingHelps, List.copyOf(absent),
                detail(target.name(), atRisk, waitingHelps, absent));
    }

    /** The nodes that are available before and after the stop of a target. */
    private record Stop(Member target, Set<Member> before, Set<Member> after) {

        /** Whether the target is one of the members, and enough of them are available only before the stop. */
        boolean leavesTooFew(List<Member> members, int enough) {
            return before.contains(target) && members.contains(target) && count(members, before) >= enough
                    && count(members, after) < enough;
        }

        /**
         * The previous members of a slot if its state transfer cannot end without the target, or else none. A transfer
         * needs one active member, or enough of the previous ones (protocol.md T1, V4).
         */
        List<Member> neededSources(SlotActivity slot) {
            Configuration current = slot.transition().current();
            Configuration previous = slot.transition().previous();
            List<Member> active = activeMembers(slot);
            if (previous == null || count(current.members(), before) < current.quorum() || count(active, after) > 0) {
                return List.of();
            }
            int enough = slot.transition().sourcesNeeded();
            boolean isNeeded = leavesTooFew(previous.members(), enough)
                    || (leavesTooFew(active, 1) && count(previous.members(), after) < enough);
            return isNeeded ? previous.members() : List.of();
        }

        private static long count(List<Member> members, Set<Member> available) {
            return members.stream().filter(available::contains).count();
        }
    }

    private static List<Member> activeMembers(SlotActivity slot) {
        return slot.transition().current().members().stream().filter(each -> slot.active().contains(each.node()))
                .toList();
    }

    /** Whether a slot will grow to three replicas. A full node keeps its slots, but receives no more. */
    private static boolean canSpareOneLater(Configuration slot, List<Peer> nodes, int replicationFactor) {
        long candidates = nodes.stream().filter(node -> node.state() == NodeState.ACTIVE)
                .filter(node -> slot.contains(member(node)) || node.storage().filter(StorageReport::isFull).isEmpty())
                .count();
        return Math.min(candidates, replicationFactor) >= MIN_REPLICAS_TO_SPARE_ONE;
    }

    private static Member member(Peer node) {
        return new Member(node.id(), node.disk());
    }

    private static String detail(String node, int atRisk, boolean waitingHelps, Set<String> absent) {
        if (atRisk == 0) {
            return "no slot loses its majority if " + node + " stops";
        }
        String risk = atRisk + " slots would lose their majority if " + node + " stopped, because ";
        if (!waitingHelps) {
            return risk + "they have fewer than three replicas";
        }
        return risk + (absent.isEmpty()
                ? "they are still being copied to a new replica"
                : "these replicas are down, stopping or not yet restored: " + String.join(", ", absent));
    }
}
