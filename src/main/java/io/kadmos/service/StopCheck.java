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
import java.util.stream.Collectors;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.node.NodeStatus.Peer;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.record.StorageReport;
import io.kadmos.dht.status.DuplicateNode;
import io.kadmos.dht.status.SlotActivity;
import io.kadmos.dht.text.Counts;

/**
 * Whether a node can stop without costing any slot its majority; the JSON of {@code GET /cluster/stop-check}. A slot
 * that has lacked a majority for minutes even with the node is not at risk, so the check does not block the repair of a
 * cluster that is down.
 *
 * @param slotsAtRisk the number of slots that have or recently had a majority with the node, and have none without it
 * @param waitingHelps whether some of those slots can spare the node later, because they have or are about to get
 *     three replicas, or need it only during a state transfer
 * @param waitingFor the sorted names of the other replicas of those slots that are down or about to stop
 * @param duplicateNodes the processes that have recently used the name of a running member
 */
public record StopCheck(String node, boolean safe, int slotsAtRisk, boolean waitingHelps, List<String> waitingFor,
        List<DuplicateNode> duplicateNodes, String detail) {

    private static final int MIN_REPLICAS_TO_SPARE_ONE = 3;

    /**
     * Evaluates the stop of {@code target}.
     *
     * @param staying whether a node certainly remains available. Only those nodes count after the stop, whereas every
     *     replica that is not lost counts before it, so that any doubt makes the stop unsafe
     */
    public static StopCheck of(Peer target, List<Peer> nodes, List<SlotActivity> slots,
            int replicationFactor, Predicate<Peer> staying) {
        Map<Id, String> names = new HashMap<>();
        Set<Member> after = new HashSet<>();
        for (Peer node : nodes) {
            names.put(node.id(), node.name());
            if (node.state().serves() && staying.test(node) && !node.id().equals(target.id())) {
                after.add(member(node));
            }
        }
        int atRisk = 0;
        boolean waitingHelps = false;
        SortedSet<String> absent = new TreeSet<>();
        for (SlotActivity slot : slots) {
            Stop stop = new Stop(target, slot, after);
            Configuration current = slot.transition().current();
            boolean losesMajority = stop.losesMajority();
            List<Member> needed = new ArrayList<>(losesMajority ? current.members() : List.of());
            needed.addAll(stop.neededSources());
            if (!needed.isEmpty() || slot.isOutdated()) {
                atRisk++;
                waitingHelps |= !losesMajority || !Configuration.needsAll(current.members())
                        || canSpareOneLater(current, nodes, replicationFactor);
                needed.stream().filter(each -> !after.contains(each) && !each.node().equals(target.id()))
                        .forEach(each -> absent.add(names.getOrDefault(each.node(), each.node().hex())));
            }
        }
        return new StopCheck(target.name(), atRisk == 0, atRisk, waitingHelps, List.copyOf(absent), List.of(),
                detail(target.name(), atRisk, waitingHelps, absent));
    }

    /** This check with the processes that use the name of a member. That member must not stop before they do. */
    public StopCheck beside(List<DuplicateNode> duplicates) {
        String addresses = duplicates.stream().filter(each -> each.name().equals(node)).map(DuplicateNode::address)
                .collect(Collectors.joining(", "));
        if (addresses.isEmpty()) {
            return new StopCheck(node, safe, slotsAtRisk, waitingHelps, waitingFor, duplicates, detail);
        }
        return new StopCheck(node, false, slotsAtRisk, safe || waitingHelps, waitingFor, duplicates,
                "another process, at " + addresses + ", has the name " + node + " and would take its place; stop that"
                        + " process first" + (safe ? "" : "; in addition, " + detail));
    }

    /** The stop of a target for one slot; {@code after} has the nodes that certainly remain available. */
    private record Stop(Peer target, SlotActivity slot, Set<Member> after) {

        /** Whether the slot may have a majority with the target, and is not known to have one without it. */
        boolean losesMajority() {
            Configuration current = slot.transition().current();
            return isAmongEnough(current.members(), current.quorum())
                    && countAfter(activeMembers(slot)) < current.quorum();
        }

        /**
         * The previous members of a slot if its state transfer cannot end without the target, or else none. A transfer
         * needs one active member, or enough of the previous ones (protocol.md T1, V4).
         */
        List<Member> neededSources() {
            Configuration current = slot.transition().current();
            Configuration previous = slot.transition().previous();
            List<Member> active = activeMembers(slot);
            if (previous == null || countBefore(current.members()) < current.quorum() || countAfter(active) > 0) {
                return List.of();
            }
            int enough = slot.transition().sourcesNeeded();
            boolean isSource = isAmongEnough(previous.members(), enough) || isAmongEnough(active, 1);
            return isSource && countAfter(previous.members()) < enough ? previous.members() : List.of();
        }

        /** Whether the target is one of the members, and enough of them may be available before the stop. */
        private boolean isAmongEnough(List<Member> members, int enough) {
            return members.contains(member(target)) && mayBeAvailable(member(target)) && countBefore(members) >= enough;
        }

        /** A suspect target counts, because it may be this node that is cut off. */
        private boolean mayBeAvailable(Member member) {
            return !slot.lost().contains(member)
                    || (target.state() == NodeState.SUSPECT && member.equals(member(target)));
        }

        private long countBefore(List<Member> members) {
            return members.stream().filter(this::mayBeAvailable).count();
        }

        private long countAfter(List<Member> members) {
            return members.stream().filter(after::contains).count();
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
        String risk = Counts.of(atRisk, "slot would lose its", "slots would lose their") + " majority if " + node
                + " stopped, because ";
        if (!waitingHelps) {
            return risk + "they have fewer than three replicas";
        }
        return risk + (absent.isEmpty()
                ? "a replica has not confirmed them, or they are still being copied to a new replica"
                : "these replicas are down, stopping or not yet restored: " + String.join(", ", absent));
    }
}
