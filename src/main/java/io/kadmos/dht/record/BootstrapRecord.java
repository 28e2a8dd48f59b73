package io.kadmos.dht.record;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

import io.kadmos.dht.id.Id;

/**
 * The bootstrap record of a cluster: its initial members, replication factor (1 to 15) and slot space. Every
 * configuration of epoch 1 is derived from it, so it is all that the initial members must agree on (protocol.md §9).
 *
 * @param members 1 to 255 distinct nodes, in ascending order of node ID
 * @param flags what the bootstrapping version has fixed for this cluster (protocol.md U2)
 */
public record BootstrapRecord(List<Member> members, int replicationFactor, SlotSpace slots, BootstrapFlags flags) {

    /** The epoch that a bootstrap record defines. */
    public static final int EPOCH = 1;
    /** Maximum number of initial members. */
    public static final int MAX_MEMBERS = 255;

    /** Sorts the members and checks every bound. */
    public BootstrapRecord {
        members = members.stream().sorted(Comparator.comparing(Member::node)).toList();
        if (members.isEmpty() || members.size() > MAX_MEMBERS) {
            throw new IllegalArgumentException(
                    "initial member count must be 1.." + MAX_MEMBERS + ": " + members.size());
        }
        if (members.stream().map(Member::node).distinct().count() < members.size()) {
            throw new IllegalArgumentException("initial members must be distinct nodes");
        }
        if (replicationFactor < 1 || replicationFactor > Configuration.MAX_MEMBERS) {
            throw new IllegalArgumentException("the replication factor must be 1.." + Configuration.MAX_MEMBERS + ": "
                    + replicationFactor);
        }
    }

    /** A record without flags. */
    public BootstrapRecord(List<Member> members, int replicationFactor, SlotSpace slots) {
        this(members, replicationFactor, slots, BootstrapFlags.NONE);
    }

    /** This record with its flags, which are sent and stored separately. */
    public BootstrapRecord with(BootstrapFlags others) {
        return new BootstrapRecord(members, replicationFactor, slots, others);
    }

    /** A slot's first configuration: the {@code replicationFactor} members closest to the slot's point. */
    public Configuration configuration(Slot slot) {
        Comparator<Member> nearestFirst = Comparator.comparing(Member::node, slots.point(slot).nearestFirst());
        List<Member> closest = new ArrayList<>();
        for (Member member : members) { // sorting all members for all slots would delay the start of a large cluster
            if (closest.size() < replicationFactor || nearestFirst.compare(member, closest.getLast()) < 0) {
                closest.add(-1 - Collections.binarySearch(closest, member, nearestFirst), member);
            }
            if (closest.size() > replicationFactor) {
                closest.removeLast();
            }
        }
        return new Configuration(EPOCH, closest);
    }

    /** The cluster ID: the hash of the bootstrap record without its flags, independent of the cluster name. */
    public Id clusterId() {
        ByteBuffer buffer = ByteBuffer.allocate(2 + members.size() * (Id.BYTES + 16));
        buffer.put((byte) replicationFactor).put((byte) slots.bits());
        for (Member member : members) {
            member.node().writeTo(buffer);
            buffer.putLong(member.disk().high()).putLong(member.disk().low());
        }
        return Id.ofKey(buffer.array());
    }
}
