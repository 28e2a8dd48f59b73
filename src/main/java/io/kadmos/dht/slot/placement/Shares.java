package io.kadmos.dht.slot.placement;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.SlotSpace;

/**
 * How many slots each node should hold, and how many copies of a slot one zone may hold (protocol.md C12). Shares are
 * equal, except in a zone whose nodes would otherwise exceed the zone limit. Zones count only if every node names one:
 * otherwise the first node to get a label would be a zone of its own, and receive every slot. Immutable.
 */
public final class Shares {

    /** A node may hold this multiple of its fair share. Less would move more data when a node joins or leaves. */
    private static final double SLACK = 1.10;
    /** Part of the digest, so that nodes whose versions compute different targets never appear to agree. */
    private static final byte RULE_VERSION = 1;

    /** In the order of node IDs. */
    private final Map<Member, String> zones = new LinkedHashMap<>();
    private final SlotSpace space;
    private final int copies;
    private final int zoneLimit;
    private final Map<String, Double> fairByZone = new HashMap<>();

    /**
     * The shares of these nodes.
     *
     * @param labels the zone of each node; empty text for a node without one
     */
    public Shares(Map<Member, String> labels, int replicationFactor, SlotSpace space) {
        boolean areAllLabelled = labels.values().stream().noneMatch(String::isEmpty);
        labels.keySet().stream().sorted(Comparator.comparing(Member::node))
                .forEach(member -> zones.put(member, areAllLabelled ? labels.getOrDefault(member, "") : ""));
        this.space = space;
        this.copies = Math.min(replicationFactor, zones.size());
        Map<String, Integer> sizes = new TreeMap<>();
        zones.values().forEach(zone -> sizes.merge(zone, 1, Integer::sum));
        this.zoneLimit = smallestLimit(sizes.values(), copies);
        divide(sizes);
    }

    private static int smallestLimit(Collection<Integer> sizes, int copies) {
        return IntStream.rangeClosed(1, copies)
                .filter(limit -> sizes.stream().mapToInt(size -> Math.min(limit, size)).sum() >= copies).findFirst()
                .orElse(1);
    }

    /** Serves first the zones whose nodes can hold the least. The other zones share the rest equally. */
    private void divide(Map<String, Integer> sizes) {
        double replicas = (double) copies * space.count();
        int nodes = zones.size();
        for (Map.Entry<String, Integer> zone : sizes.entrySet().stream()
                .sorted(Comparator.comparingDouble(each -> mostPerNode(each.getValue()))).toList()) {
            double share = Math.min(mostPerNode(zone.getValue()), replicas / nodes);
            fairByZone.put(zone.getKey(), share);
            replicas -= share * zone.getValue();
            nodes -= zone.getValue();
        }
    }

    private double mostPerNode(int zoneSize) {
        return (double) Math.min(zoneLimit, zoneSize) * space.count() / zoneSize;
    }

    /** The nodes, in the order of their IDs. */
    public List<Member> members() {
        return List.copyOf(zones.keySet());
    }

    /** Whether a member is among the nodes. */
    public boolean contains(Member member) {
        return zones.containsKey(member);
    }

    /** The zone of a node; empty text if zones do not count or the node is not among these nodes. */
    public String zone(Member member) {
        return zones.getOrDefault(member, "");
    }

    /** The smallest number of copies per zone with which a slot can get all its copies. */
    public int zoneLimit() {
        return zoneLimit;
    }

    /** A node's fair share in slots; 0 if the node is not among these nodes. */
    public double fair(Member member) {
        return contains(member) ? fairByZone.getOrDefault(zone(member), 0.0) : 0;
    }

    /** The most slots that a node may hold. A very small share is rounded up, so that every copy finds a node. */
    public int bound(Member member) {
        return (int) Math.max(Math.ceil(fair(member)), Math.floor(fair(member) * SLACK));
    }

    /** A digest of the nodes and zones. Nodes of one cluster with equal digests compute equal targets. */
    public long digest() {
        long digest = RULE_VERSION;
        for (Map.Entry<Member, String> node : zones.entrySet()) {
            byte[] zone = node.getValue().getBytes(StandardCharsets.UTF_8);
            ByteBuffer bytes = ByteBuffer.allocate(3 * Long.BYTES + Id.BYTES + zone.length).putLong(digest);
            node.getKey().node().writeTo(bytes);
            bytes.putLong(node.getKey().disk().high()).putLong(node.getKey().disk().low()).put(zone);
            digest = Id.ofKey(bytes.array()).high();
        }
        return digest;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Shares that && zones.equals(that.zones) && copies == that.copies
                && space.equals(that.space);
    }

    @Override
    public int hashCode() {
        return Objects.hash(zones, copies, space);
    }

    SlotSpace space() {
        return space;
    }

    /** The replication factor, or the number of nodes if that is smaller. */
    int copies() {
        return copies;
    }
}
