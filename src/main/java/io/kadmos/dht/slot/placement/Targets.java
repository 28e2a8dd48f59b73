package io.kadmos.dht.slot.placement;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotSpace;

/**
 * The members that each slot should have under balanced placement: the nodes nearest to it by XOR, skipping those that
 * have reached their bound and those whose zone has reached its limit (protocol.md C12).
 *
 * <p>
 * The constructor visits all pairs of node and slot by rising distance, so its cost is proportional to nodes times
 * slots. Without bounds and zones, the result would be the nearest nodes. Immutable after construction.
 */
public final class Targets {

    private final Shares shares;
    /** By slot index. */
    private final List<List<Holder>> holders = new ArrayList<>();
    /** In the order of the ID bits after the slot prefix, which decide between nodes with the same prefix. */
    private final List<Holder> nodes;
    /** By slot index. */
    private final List<List<Member>> members;

    /** A node and the slots that it has taken so far, nearest first. */
    private static final class Holder {
        private final Member member;
        private final String zone;
        /** By slot index: how many members are in this node's zone. The nodes of a zone share the array. */
        private final int[] inZone;
        /** By slot index. */
        private final boolean[] holds;
        private final int bound;
        private final int home;
        private final List<Integer> slots = new ArrayList<>();

        private Holder(Member member, Shares shares, Map<String, int[]> zones) {
            this.member = member;
            this.zone = shares.zone(member);
            this.inZone = zones.computeIfAbsent(zone, _ -> new int[shares.space().count()]);
            this.holds = new boolean[shares.space().count()];
            this.bound = shares.bound(member);
            this.home = shares.space().slotOf(member.node()).index();
        }

        private boolean hasCapacity() {
            return slots.size() < bound;
        }
    }

    /** A slot for a node, which the recipient of {@code cause} gives up in order to accept that earlier offer. */
    private record Offer(Holder to, int slot, @Nullable Offer cause) {}

    /** Assigns all slots. */
    public Targets(Shares shares) {
        this.shares = shares;
        SlotSpace space = shares.space();
        Map<String, int[]> zones = new HashMap<>();
        nodes = shares.members().stream()
                .sorted(Comparator.comparing(member -> space.point(space.slotOf(member.node()))
                        .distanceTo(member.node())))
                .map(member -> new Holder(member, shares, zones)).toList();
        IntStream.range(0, space.count()).forEach(_ -> holders.add(new ArrayList<>(shares.copies())));
        for (int distance = 0; distance < space.count(); distance++) {
            for (Holder node : nodes) {
                if (node.hasCapacity() && fits(node, node.home ^ distance)) {
                    assign(node, node.home ^ distance);
                }
            }
        }
        for (int slot = 0; slot < space.count(); slot++) {
            while (holders.get(slot).size() < shares.copies()) {
                complete(slot);
            }
        }
        members = IntStream.range(0, space.count()).mapToObj(Slot::new).map(this::nearestFirst).toList();
    }

    /** The shares from which the targets were computed. */
    public Shares shares() {
        return shares;
    }

    /** The members that a slot should have, nearest first. */
    public List<Member> of(Slot slot) {
        return members.get(slot.index());
    }

    private List<Member> nearestFirst(Slot slot) {
        return holders.get(slot.index()).stream().map(holder -> holder.member)
                .sorted(Comparator.comparing(Member::node, shares.space().point(slot).nearestFirst())).toList();
    }

    private boolean fits(Holder node, int slot) {
        return holders.get(slot).size() < shares.copies() && !node.holds[slot]
                && node.inZone[slot] < shares.zoneLimit();
    }

    private void assign(Holder node, int slot) {
        holders.get(slot).add(node);
        node.slots.add(slot);
        node.holds[slot] = true;
        node.inZone[slot]++;
    }

    private void unassign(Holder node, int slot) {
        holders.get(slot).remove(node);
        node.slots.remove(/* index */ node.slots.lastIndexOf(slot));
        node.holds[slot] = false;
        node.inZone[slot]--;
    }

    /**
     * Adds a member to a slot that the first pass left short, because all nodes that fit had reached their bounds. The
     * nearest such node takes the slot and passes its farthest slot on to a node with capacity. If necessary, several
     * nodes pass a slot on in a chain. This is a breadth-first search for an augmenting path in a flow network, and the
     * fair shares are a fractional solution of that network, so a chain always exists.
     */
    private void complete(int slot) {
        Queue<Offer> offers = nodes.stream().filter(node -> fits(node, slot))
                .sorted(Comparator.comparingInt(node -> node.home ^ slot)).map(node -> new Offer(node, slot, null))
                .collect(Collectors.toCollection(ArrayDeque::new));
        List<Holder> unreached = new ArrayList<>(nodes);
        offers.forEach(offer -> unreached.remove(offer.to));
        List<Holder> heirs = nodes.stream().filter(Holder::hasCapacity).toList();
        while (true) {
            Offer offer = offers.remove();
            Optional<Offer> last = offer.to.hasCapacity()
                    ? Optional.of(offer)
                    : passedOn(offer, heirs, 1).stream().findFirst();
            if (last.isPresent()) {
                accept(last.get());
                return;
            }
            for (Offer next : passedOn(offer, unreached, unreached.size())) {
                unreached.remove(next.to);
                offers.add(next);
            }
        }
    }

    /**
     * The farthest slot that the recipient of an offer can pass to each of these nodes, farthest first. Stops when it
     * has found enough. A small cluster may examine a million slots here, so the loop allocates nothing.
     */
    private List<Offer> passedOn(Offer offer, List<Holder> recipients, int enough) {
        List<Offer> found = new ArrayList<>();
        List<Holder> open = new ArrayList<>(recipients);
        open.remove(offer.to);
        for (int i = offer.to.slots.size() - 1; i >= 0 && found.size() < enough; i--) {
            int slot = offer.to.slots.get(i);
            int next = 0;
            while (next < open.size()) {
                if (mayReplace(open.get(next), offer.to, slot)) {
                    found.add(new Offer(open.remove(next), slot, offer));
                } else {
                    next++;
                }
            }
        }
        return found;
    }

    private boolean mayReplace(Holder node, Holder leaving, int slot) {
        return !node.holds[slot] && (node.zone.equals(leaving.zone) || node.inZone[slot] < shares.zoneLimit());
    }

    private void accept(Offer offer) {
        Offer cause = offer.cause;
        if (cause != null) {
            unassign(cause.to, offer.slot);
            accept(cause);
        }
        assign(offer.to, offer.slot);
    }
}
