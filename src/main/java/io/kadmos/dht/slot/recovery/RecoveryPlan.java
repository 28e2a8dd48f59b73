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
import io.kadmos.dht.slot.transfer.TakeoverTrial;

/**
 * Which slots have lost a quorum when some disks are lost for good, and which members begin anew with them
 * (protocol.md V3, V4). It follows from what every living node knows and holds. The slot goes on with the nodes whose
 * replicas were active in the latest epoch of which a living node has rows, because everything that was chosen before
 * is in their rows. If no living node has any, the nearest living node begins with what its disk may have left of the
 * slot. A slot takes what any of these replicas has; records that only lost disks accepted are lost. Pure.
 */
final class RecoveryPlan {

    /**
     * How many epochs the first epoch of a recovered slot lies ahead of the newest known one. The lost disks may have
     * decided on some more epochs, and none of these must ever count (protocol.md V3).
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

    /** Takes the answer of a living node about some slots. One whose replica has changed is not proven blocked. */
    void surveyed(Member member, List<SlotSurvey> said) {
        living.add(member);
        for (SlotSurvey now : said) {
            SlotSurvey before = surveys.computeIfAbsent(now.slot(), _ -> new LinkedHashMap<>()).put(member, now);
            if (before == null || before.replica() != now.replica() || before.replicaEpoch() != now.replicaEpoch()) {
                blocked.remove(now.slot());
            }
        }
    }

    /** The members of any slot that are not living, and the former ones of a slot that is not taken over yet. */
    List<Member> missing() {
        Set<Member> missing = new TreeSet<>(BY_NODE);
        surveys.keySet().forEach(slot -> missing.addAll(responsibleFor(slot)));
        missing.removeAll(living);
        return List.copyOf(missing);
    }

    private Set<Member> responsibleFor(Slot slot) {
        ConfigurationTransition newest = newest(slot);
        Set<Member> members = new HashSet<>(newest.current().members());
        if (newest.previous() != null && !isTakenOver(slot, newest)) {
            members.addAll(newest.previous().members());
        }
        return members;
    }

    /**
     * A trial for each slot that a living member has still to take over from living ones. A former member without rows
     * is the last choice: it has no page of its own, so it waits for another one to be active (protocol.md T2).
     */
    List<TakeoverTrial> trials() {
        List<TakeoverTrial> trials = new ArrayList<>();
        surveys.forEach((slot, said) -> {
            ConfigurationTransition newest = newest(slot);
            Configuration previous = newest.previous();
            List<Member> holders = previous == null ? List.of() : holders(slot, previous.epoch());
            newest.current().members().stream().filter(member -> !holders.isEmpty() && said.containsKey(member)
                    && !holders(slot, newest.epoch()).contains(member))
                    .min(Comparator.comparing(
                            member -> previous != null && previous.contains(member) && !holders.contains(member)))
                    .map(taker -> new TakeoverTrial(new SlotTransition(slot, newest), taker, holders))
                    .ifPresent(trials::add);
        });
        return trials;
    }

    /** The living nodes that have the rows of an epoch, or of a later one. */
    private List<Member> holders(Slot slot, int epoch) {
        return living.stream().filter(member -> survey(slot, member).filter(RecoveryPlan::holdsRows)
                .filter(survey -> Integer.compareUnsigned(survey.replicaEpoch(), epoch) >= 0).isPresent()).toList();
    }

    /** A trial has shown that the takeover of a slot cannot end. */
    void block(Slot slot) {
        blocked.add(slot);
    }

    /** The slots that cannot go on without these disks, and the blocked ones. */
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
     * The slots of these missing disks that cannot go on with the living nodes alone. No other missing disk is counted
     * on: it may be the one that never comes back.
     */
    List<Loss> needing(Set<Member> disks) {
        return losses(Set.copyOf(missing())).stream()
                .filter(loss -> !Collections.disjoint(responsibleFor(loss.slot()), disks)).toList();
    }

    /**
     * Whether no member has taken a slot over yet, and those that should hand it over are lost by now: a quorum of them
     * or, after a recovery, any of them (protocol.md V4).
     */
    private boolean waits(Slot slot, ConfigurationTransition newest, Set<Member> lost) {
        Configuration previous = newest.previous();
        return previous != null && !isTakenOver(slot, newest) && (newest.isOfRecovery()
                ? previous.members().stream().anyMatch(lost::contains)
                : Votes.cast(previous, member -> !lost.contains(member)).isLost());
    }

    private boolean isTakenOver(Slot slot, ConfigurationTransition newest) {
        return surveysOf(slot).values().stream()
                .anyMatch(survey -> survey.replica() == ReplicaState.ACTIVE && survey.replicaEpoch() == newest.epoch());
    }

    /** The members with which a slot begins anew: its survivors, otherwise the nearest living node. */
    List<Member> successors(Loss loss) {
        return loss.survivors().isEmpty()
                ? living.stream().min(nearestFirst(loss.slot())).stream().toList()
                : loss.survivors();
    }

    /** The succession by which the slot goes on with these members. */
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
