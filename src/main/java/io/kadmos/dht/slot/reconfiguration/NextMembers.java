package io.kadmos.dht.slot.reconfiguration;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.quorum.Votes;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.Member;

/**
 * Computes the members that a slot should have in its next epoch (protocol.md C9, C12). It moves towards the nearest
 * serving nodes, or towards a balanced target, one member at a time, so that the quorums of consecutive epochs share
 * live replicas. This class does no I/O.
 */
final class NextMembers {

    private final int replicationFactor;
    private final Map<Member, Condition> nodes;
    private final List<Member> ready;
    private final Set<Member> full;

    /** The condition of a member as this node sees it, ordered by how urgently it must be replaced. */
    enum Condition {
        /** It serves. */
        READY,
        /** It is draining, and still serves. */
        LEAVING,
        /** It does not serve. It keeps its slots, unless another member wants to leave them. */
        SUSPECT,
        /** It has left after a drain. */
        GONE,
        /** It has been down for longer than {@code replace-after}, was force-removed, or its node has a new disk. */
        LOST;

        /** Whether the node is responding, as far as this node knows. */
        boolean isAlive() {
            return this == READY || this == LEAVING;
        }
    }

    /**
     * The rule for these nodes. A member that is not among them counts as suspect.
     *
     * @param full the nodes above their disk watermark, which keep their slots and receive no more
     */
    NextMembers(int replicationFactor, Map<Member, Condition> nodes, Set<Member> full) {
        this.full = full;
        this.replicationFactor = replicationFactor;
        this.nodes = nodes;
        this.ready = nodes.keySet().stream().filter(member -> nodes.get(member) == Condition.READY).toList();
    }

    /** The members after the next step towards the nearest nodes; empty if no step is needed or none is safe. */
    Optional<List<Member>> after(Configuration current, Comparator<Id> nearestFirst) {
        Comparator<Member> order = Comparator.comparing(Member::node, nearestFirst);
        boolean isLeft = isLeft(current);
        List<Member> wanted = wanted(current, order, isLeft);
        List<Member> joining = new ArrayList<>(wanted);
        joining.removeAll(current.members());
        List<Member> leaving = new ArrayList<>(current.members());
        leaving.removeAll(wanted);
        return safeStep(current, joining, leaving, order);
    }

    /** The members after the next step that a balanced slot cannot do without: a replacement or a missing copy. */
    Optional<List<Member>> required(Configuration current, TargetMoves moves) {
        if (current.members().size() >= replicationFactor && areAllReady(current)) {
            return Optional.empty();
        }
        boolean isLeft = isLeft(current);
        List<Member> leaving = current.members().stream().filter(member -> condition(member) != Condition.READY
                && (isLeft || condition(member) != Condition.SUSPECT)).toList();
        List<Member> staying = current.members().stream().filter(member -> !leaving.contains(member)).toList();
        List<Member> remaining = new ArrayList<>(current.members());
        leaving.stream().min(byUrgency(moves.nearestFirst())).ifPresent(remaining::remove);
        Optional<Member> joining = staying.size() < replicationFactor
                ? moves.replacement(staying, remaining, ready.stream().filter(node -> mayJoin(node, current)).toList())
                : Optional.empty();
        return safeStep(current, joining.stream().toList(), leaving, moves.nearestFirst());
    }

    /** The members after the next step towards a balanced target; empty unless all current members are ready. */
    Optional<List<Member>> optional(Configuration current, TargetMoves moves) {
        return moves.target().stream().filter(node -> condition(node) == Condition.READY && mayJoin(node, current))
                .findFirst().filter(_ -> areAllReady(current))
                .flatMap(joining -> moves.departingFor(joining, current.members()).flatMap(
                        leaving -> safeStep(current, List.of(joining), List.of(leaving), moves.nearestFirst())));
    }

    private Optional<List<Member>> safeStep(Configuration current, List<Member> joining, List<Member> leaving,
            Comparator<Member> order) {
        boolean isLeft = isLeft(current);
        List<Member> mostUrgentFirst = leaving.stream().sorted(byUrgency(order)).toList();
        return step(current, joining, mostUrgentFirst, isLeft).map(next -> next.stream().sorted(order).toList())
                .filter(next -> isSafe(current, next, isLeft));
    }

    private Comparator<Member> byUrgency(Comparator<Member> nearestFirst) {
        return Comparator.comparing(this::condition).reversed().thenComparing(nearestFirst.reversed());
    }

    /** Whether a member wants to leave the slot. */
    private boolean isLeft(Configuration current) {
        return current.members().stream().map(this::condition)
                .anyMatch(condition -> condition == Condition.LEAVING || condition == Condition.GONE);
    }

    private boolean mayJoin(Member node, Configuration current) {
        return !current.contains(node) && !full.contains(node);
    }

    /** The same members for a new epoch; empty unless all of them serve (protocol.md G4). */
    Optional<List<Member>> again(Configuration current) {
        return areAllReady(current) ? Optional.of(current.members()) : Optional.empty();
    }

    private boolean areAllReady(Configuration current) {
        for (Member member : current.members()) {
            if (condition(member) != Condition.READY) {
                return false;
            }
        }
        return true;
    }

    /** An unresponsive member stays, except in a slot that another member wants to leave. */
    private List<Member> wanted(Configuration current, Comparator<Member> order, boolean isLeft) {
        Stream<Member> staying = current.members().stream()
                .filter(member -> !isLeft && condition(member) == Condition.SUSPECT);
        Stream<Member> available = ready.stream().filter(node -> current.contains(node) || mayJoin(node, current));
        return Stream.concat(staying, available).sorted(order).limit(replicationFactor).toList();
    }

    /**
     * Adds the nearest joining node. It replaces the most urgent leaving member, unless the slot has space for both, or
     * that member is the only replica of a slot that should have several. Without a joining node, a slot that a member
     * wants to leave first drops its lost members, and then that member. It does not shrink while a node is merely
     * short of disk space.
     */
    private Optional<List<Member>> step(Configuration current, List<Member> joining, List<Member> leaving,
            boolean isLeft) {
        List<Member> next = new ArrayList<>(current.members());
        boolean hasCapacity = next.size() < replicationFactor;
        if (!joining.isEmpty()) {
            boolean isReplaced = !hasCapacity
                    || (!leaving.isEmpty() && condition(leaving.getFirst()) != Condition.READY);
            if (isReplaced && !leaving.isEmpty() && (next.size() > 1 || replicationFactor == 1)) {
                next.remove(leaving.getFirst());
            }
            next.add(joining.getFirst());
            return Optional.of(next);
        }
        boolean awaitsSpace = full.stream()
                .anyMatch(node -> condition(node) == Condition.READY && !current.contains(node));
        Optional<Member> going = leaving.stream().filter(_ -> isLeft && !awaitsSpace)
                .filter(member -> condition(member) != Condition.SUSPECT).findFirst();
        return going.filter(member -> next.size() > 1 && next.remove(member)).map(_ -> next);
    }

    /**
     * Whether a quorum of the next members is alive, and whether those that are already members can decide the
     * following epoch even if the joining replica fails (protocol.md C11). With a replication factor of 1 there are no
     * such members. No member may be suspect, unless another wants to leave. A lost member may stay until it is
     * replaced in its turn.
     */
    private boolean isSafe(Configuration current, List<Member> next, boolean isLeft) {
        ConfigurationTransition transition = new ConfigurationTransition(current,
                new Configuration(current.epoch() + 1, next));
        Votes known = Votes.deciding(transition);
        next.stream().filter(member -> isAlive(member) && current.contains(member)).forEach(known::grant);
        return (isLeft || next.stream().noneMatch(member -> condition(member) == Condition.SUSPECT))
                && (known.isWon() || replicationFactor == 1) && Votes.cast(transition.current(), this::isAlive).isWon();
    }

    private boolean isAlive(Member member) {
        return condition(member).isAlive();
    }

    private Condition condition(Member member) {
        return nodes.getOrDefault(member, Condition.SUSPECT);
    }
}
