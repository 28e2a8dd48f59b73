package io.kadmos.dht.slot;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.SlotDigest;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;

/**
 * The slots and epochs that each member serves, according to the newest configurations that a node knows. Immutable.
 */
public final class Roster {

    private final Map<Member, Duty> duties;
    private final Map<Id, Duty> ofNodes = new LinkedHashMap<>();
    /** The distinct lists of members in which each member occurs. A small cluster has far fewer lists than slots. */
    private final Map<Member, List<List<Member>>> replicaSets = new HashMap<>();

    private Roster(Map<Member, Duty> duties, List<Configuration> configurations) {
        this.duties = duties;
        configurations.stream().map(Configuration::members).distinct().forEach(members -> members
                .forEach(member -> replicaSets.computeIfAbsent(member, _ -> new ArrayList<>()).add(members)));
        duties.values().forEach(duty -> ofNodes.merge(duty.member().node(), duty,
                (a, b) -> a.epochs().size() >= b.epochs().size() ? a : b));
    }

    /**
     * The slots of one member.
     *
     * @param epochs the epoch of each slot
     * @param digest a digest of all slots and epochs; see {@link SlotDigest#of}
     */
    public record Duty(Member member, Map<Slot, Integer> epochs, long digest) {

        private static Duty of(Member member, List<SlotEpoch> slots) {
            return new Duty(member, Roster.epochs(slots), SlotDigest.of(slots));
        }
    }

    /** The roster of the configurations of all slots, in the order of slots. */
    static Roster of(List<Configuration> configurations) {
        Map<Member, List<SlotEpoch>> slots = new LinkedHashMap<>();
        for (int i = 0; i < configurations.size(); i++) {
            SlotEpoch where = new SlotEpoch(new Slot(i), configurations.get(i).epoch());
            configurations.get(i).members()
                    .forEach(member -> slots.computeIfAbsent(member, _ -> new ArrayList<>()).add(where));
        }
        Map<Member, Duty> duties = new LinkedHashMap<>();
        slots.forEach((member, served) -> duties.put(member, Duty.of(member, served)));
        return new Roster(duties, configurations);
    }

    /** The epochs of some slots, by slot. */
    public static Map<Slot, Integer> epochs(Collection<SlotEpoch> slots) {
        Map<Slot, Integer> epochs = HashMap.newHashMap(slots.size());
        slots.forEach(where -> epochs.put(where.slot(), where.epoch()));
        return epochs;
    }

    /** The slots of each node. An earlier disk of the same node may still have its own entry in {@link #duties}. */
    public Map<Id, Duty> ofNodes() {
        return ofNodes;
    }

    /** Whether each slot of a member has a quorum without some absent members. */
    public boolean hasQuorums(Member member, Set<Member> absent) {
        return replicaSets.getOrDefault(member, List.of()).stream().allMatch(members -> members.size()
                - members.stream().filter(absent::contains).count() >= Configuration.quorumOf(members.size()));
    }

    /** The members of all slots. */
    public Set<Member> members() {
        return duties.keySet();
    }

    /** The slots of each member. */
    public Collection<Duty> duties() {
        return duties.values();
    }
}
