package io.kadmos.dht.slot.recovery;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.SlotSurvey;
import io.kadmos.dht.quorum.Votes;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.RecoveryOutcome.Loss;
import io.kadmos.dht.record.ReplicaState;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.record.SlotTransition;
import io.kadmos.dht.slot.transfer.StateTransferTrial;

/**
 * Computes which slots lose their quorum when some disks are permanently lost, and with which members they restart
 * (protocol.md V3, V4). The input is the state that every live node reports.
 *
 * <p>
 * A slot continues on the nodes that were active in the latest epoch of which any live node has rows, because their
 * rows contain everything that was chosen before that epoch. If no live node has rows, the nearest live node starts
 * with whatever its disk has left of the slot. Records that only lost disks accepted are lost. This class does no I/O.
 */
final class RecoveryPlan {

    /**
     * How far a recovered slot's first epoch is ahead of the newest known one. The lost disks may have decided further
     * epochs, and none of those may ever count (protocol.md V3).
     */
    static final int LEAP = 1 << 16;

    private static final Comparator<Member> BY_NODE = Comparator.comparing(Member::node)
            .thenComparing(member -> member.disk().hex());

    private final SlotSpace slots;
    private final Map<Slot, Map<Member, SlotSurvey>> surveys = new LinkedHashMap<>();
    private final Set<Member> living = new TreeSet<>(BY_NODE);
    private final Set<Slot> blocked = new HashSet<>();

    RecoveryPlan(SlotSpace slots) {
        this.slots = slots;
    }

    /** Adds a live node's report on some slots. A slot whose replica has changed no longer counts as blocked. */
    void surveyed(Member member, List<SlotSurvey> said) {
        living.add(member);
        for (SlotSurvey now : said) {
            SlotSurvey before = surveys.computeIfAbsent(now.slot(), _ -> new LinkedHashMap<>()).put(member, now);
            if (before == null || before.replica() != now.replica() || before.replicaEpoch() != now.replicaEpoch()) {
                blocked.remove(now.slot());
            }
        }
    }

    /** The members of any slot that are not live, including former members of slots whose state transfer is pending. */
    List<Member> missing() {
        Set<Member> missing = new TreeSet<>(BY_NODE);
        surveys.keySet().forEach(slot -> missing.addAll(responsibleFor(slot)));
        missing.removeAll(living);
        return List.copyOf(missing);
    }

    private Set<Member> responsibleFor(Slot slot) {
        ConfigurationTransition newest = newest(slot);
        Set<Member> members = new HashSet<>(newest.current().members());
        if (newest.previous() != null && !hasActiveReplica(slot, newest)) {
            members.addAll(newest.previous().members());
        }
        return members;
    }

    /**
     * A trial for each slot that a live member still has to receive from live ones. A former member without rows is the
     * last choice, because it has no page of its own and so waits for an active member (protocol.md T2).
     */
    List<StateTransferTrial> trials() {
        List<StateTransferTrial> trials = new ArrayList<>();
        surveys.forEach((slot, said) -> {
            ConfigurationTransition newest = newest(slot);
            Configuration previous = newest.previous();
            List<Member> holders = previous == null ? List.of() : holders(slot, previous.epoch());
            newest.current().members().stream().filter(member -> !holders.isEmpty() && said.containsKey(member)
                    && !holders(slot, newest.epoch()).contains(member))
                    .min(Comparator.comparing(
                            member -> previous != null && previous.contains(member) && !holders.contains(member)))
                    .map(taker -> new StateTransferTrial(new SlotTransition(slot, newest), taker, holders))
                    .ifPresent(trials::add);
        });
        return trials;
    }

    /** The live nodes that have the rows of an epoch or a later one. */
    private List<Member> holders(Slot slot, int epoch) {
        return living.stream().filter(member -> survey(slot, member).filter(RecoveryPlan::holdsRows)
                .filter(survey -> Integer.compareUnsigned(survey.replicaEpoch(), epoch) >= 0).isPresent()).toList();
    }

    /** Records that a trial has shown that a slot's state transfer cannot finish. */
    void block(Slot slot) {
        blocked.add(slot);
    }

    /** The slots that cannot continue without these disks, and the blocked slots. */
    List<Loss> losses(Set<Member> lost) {
        List<Loss> losses = new ArrayList<>();
        for (Slot slot : surveys.keySet()) {
            ConfigurationTransition newest = newest(slot);
            if (Votes.cast(newest.current(), member -> !lost.contains(member)).isLost() || waits(slot, newest, lost)
                    || blocked.contains(slot)) {
                losses.add(new Loss(slot, newest.current(), survivors(slot)));
            }
        }
        return losses;
    }

    /**
     * The slots of these missing disks that cannot continue on the live nodes alone. No other missing disk is counted
     * on, because it may never return.
     */
    List<Loss> needing(Set<Member> disks) {
        return losses(Set.copyOf(missing())).stream()
                .filter(loss -> !Collections.disjoint(responsibleFor(loss.slot()), disks)).toList();
    }

    /**
     * Whether no member has received a slot yet and its sources are lost: a quorum of them or, after a recovery, any of
     * them (protocol.md V4).
     */
    private boolean waits(Slot slot, ConfigurationTransition newest, Set<Member> lost) {
        Configuration previous = newest.previous();
        return previous != null && !hasActiveReplica(slot, newest) && (newest.isOfRecovery()
                ? previous.members().stream().anyMatch(lost::contains)
                : Votes.cast(previous, member -> !lost.contains(member)).isLost());
    }

    private boolean hasActiveReplica(Slot slot, ConfigurationTransition newest) {
        return surveysOf(slot).values().stream()
                .anyMatch(survey -> survey.replica() == ReplicaState.ACTIVE && survey.replicaEpoch() == newest.epoch());
    }

    /** The members with which a slot restarts: its survivors, or else the nearest live node. */
    List<Member> successors(Loss loss) {
        return loss.survivors().isEmpty()
                ? living.stream().min(nearestFirst(loss.slot())).stream().toList()
                : loss.survivors();
    }

    /** The transition with which the slot continues on these members. */
    SlotTransition transition(Loss loss, List<Member> successors) {
        int known = loss.configuration().epoch();
        int held = successors.stream().map(member -> survey(loss.slot(), member)).flatMap(Optional::stream)
                .filter(RecoveryPlan::holdsRows).map(SlotSurvey::replicaEpoch).max(Integer::compareUnsigned)
                .orElse(known);
        return new SlotTransition(loss.slot(), new ConfigurationTransition(new Configuration(held, successors),
                new Configuration(known + LEAP, successors)));
    }

    private ConfigurationTransition newest(Slot slot) {
        return surveysOf(slot).values().stream().map(SlotSurvey::transition)
                .max((a, b) -> Integer.compareUnsigned(a.epoch(), b.epoch())).orElseThrow();
    }

    private List<Member> survivors(Slot slot) {
        Map<Member, SlotSurvey> holders = new LinkedHashMap<>(surveysOf(slot));
        holders.values().removeIf(survey -> !holdsRows(survey));
        Optional<Integer> latest = holders.values().stream().map(SlotSurvey::replicaEpoch)
                .max(Integer::compareUnsigned);
        holders.values().removeIf(survey -> latest.filter(epoch -> epoch == survey.replicaEpoch()).isEmpty());
        return holders.keySet().stream().sorted(nearestFirst(slot)).limit(Configuration.MAX_MEMBERS).toList();
    }

    private Map<Member, SlotSurvey> surveysOf(Slot slot) {
        return surveys.getOrDefault(slot, Map.of());
    }

    private Optional<SlotSurvey> survey(Slot slot, Member member) {
        return Optional.ofNullable(surveysOf(slot).get(member));
    }

    private static boolean holdsRows(SlotSurvey survey) {
        return survey.replica() != ReplicaState.INACTIVE;
    }

    private Comparator<Member> nearestFirst(Slot slot) {
        Comparator<Id> nearestFirst = slots.point(slot).nearestFirst();
        return Comparator.comparing(Member::node, nearestFirst);
    }
}
