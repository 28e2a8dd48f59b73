package io.kadmos.dht.slot.change;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.quorum.Votes;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.Member;

/**
 * The rule that says which members a slot should have in its next epoch (protocol.md C9). It goes towards the nearest
 * nodes that take part, by one member at a time, so that the quorums of neighbouring epochs share living replicas.
 * Pure.
 */
final class NextMembers {

    private final int replicationFactor;
    private final Map<Member, Condition> nodes;
    private final List<Member> ready;

    /** The condition of a node with its disk, as far as this node knows; the most urgent one to replace comes last. */
    enum Condition {
        /** It takes part. */
        READY,
        /** It drains, and serves meanwhile. */
        LEAVING,
        /** It does not serve. It keeps its slots, unless another member wants to leave them. */
        SUSPECT,
        /** It has left after a drain. */
        GONE,
        /** It has not served for longer than {@code replace-after}, was given up, or its node has another disk now. */
        LOST;

        /** Whether the node answers, as far as is known. */
        boolean isAlive() {
            return this == READY || this == LEAVING;
        }
    }

    /** The rule for these nodes. A member that is not among them counts as suspect. */
    NextMembers(int replicationFactor, Map<Member, Condition> nodes) {
        this.replicationFactor = replicationFactor;
        this.nodes = nodes;
        this.ready = nodes.keySet().stream().filter(member -> nodes.get(member) == Condition.READY).toList();
    }

    /** The members after the next step towards the nearest nodes; empty if no step is needed or none is safe. */
    Optional<List<Member>> after(Configuration current, Comparator<Id> nearestFirst) {
        Comparator<Member> order = Comparator.comparing(Member::node, nearestFirst);
        boolean isLeft = current.members().stream().map(this::condition)
                .anyMatch(condition -> condition == Condition.LEAVING || condition == Condition.GONE);
        List<Member> wanted = wanted(current, order, isLeft);
        List<Member> joining = new ArrayList<>(wanted);
        joining.removeAll(current.members());
        List<Member> leaving = new ArrayList<>(current.members());
        leaving.removeAll(wanted);
        leaving.sort(Comparator.comparing(this::condition).reversed().thenComparing(order.reversed()));
        return step(current, joining, leaving, isLeft).map(next -> next.stream().sorted(order).toList())
                .filter(next -> isSafe(current, next, isLeft));
    }

    /** The same members for a new epoch; empty unless all of them take part (protocol.md G4). */
    Optional<List<Member>> again(Configuration current) {
        return Optional.of(current.members())
                .filter(members -> members.stream().allMatch(member -> condition(member) == Condition.READY));
    }

    /** A silent member keeps its place, but not in a slot that another member wants to leave. */
    private List<Member> wanted(Configuration current, Comparator<Member> order, boolean isLeft) {
        Stream<Member> staying = current.members().stream()
                .filter(member -> !isLeft && condition(member) == Condition.SUSPECT);
        return Stream.concat(staying, ready.stream()).sorted(order).limit(replicationFactor).toList();
    }

    /**
     * Adds the nearest newcomer. It takes the place of the most urgent leaver, unless the slot has room for both, or
     * that leaver is the only one of several copies to be. With no newcomer, a slot that a member wants to leave lets
     * its lost members go, and then that one.
     */
    private Optional<List<Member>> step(Configuration current, List<Member> joining, List<Member> leaving,
            boolean isLeft) {
        List<Member> next = new ArrayList<>(current.members());
        boolean hasRoom = next.size() < replicationFactor;
        if (!joining.isEmpty()) {
            boolean isReplaced = !hasRoom || (!leaving.isEmpty() && condition(leaving.getFirst()) != Condition.READY);
            if (isReplaced && !leaving.isEmpty() && (next.size() > 1 || replicationFactor == 1)) {
                next.remove(leaving.getFirst());
            }
            next.add(joining.getFirst());
            return Optional.of(next);
        }
        Optional<Member> going = leaving.stream().filter(_ -> isLeft)
                .filter(member -> condition(member) != Condition.SUSPECT).findFirst();
        return going.filter(member -> next.size() > 1 && next.remove(member)).map(_ -> next);
    }

    /**
     * Whether a quorum of the next members is alive, and those of them that are members already can decide who comes
     * after them, whatever becomes of the newcomer (protocol.md C11); there is none of them where a slot has one copy.
     * None is suspect, unless a member wants to leave. A lost member may stay until its own turn to be replaced.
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
