package io.kadmos.dht.register.upkeep;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.quorum.Parallel;
import io.kadmos.dht.quorum.Votes;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.register.coordinator.read.ReadRun;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.coordinator.round.GatewayContext;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;
import io.kadmos.dht.register.replica.ReplicaContext;
import io.kadmos.dht.storage.ConfirmedSlots;
import io.kadmos.dht.storage.TombstoneEntry;

/**
 * Finds out which of this replica's tombstones are chosen (protocol.md R33). It compares the digests of their slots,
 * which costs the other members no disk access. Only the tombstones of slots that keep differing are read one by one.
 * The result holds only for rows that have not changed meanwhile. It calls its listener once. Event loop only.
 */
final class ChosenTombstones {

    /** A write in flight makes a slot differ briefly. */
    private static final int COMPARISONS = 3;
    private static final int CONCURRENCY = 16;
    private static final Call ALL_READS = Call.within(Duration.ofSeconds(2));

    private final ReplicaContext replica;
    private final GatewayContext gateway;
    private final Consumer<List<TombstoneEntry>> done;
    private final Map<Slot, Candidates> open = new LinkedHashMap<>();
    private final List<TombstoneEntry> chosen = new ArrayList<>();

    /** The undecided tombstones of a slot, and the members that are known to have held them. */
    record Candidates(SlotEpoch where, Configuration configuration, Votes holders, List<TombstoneEntry> tombstones) {}

    ChosenTombstones(ReplicaContext replica, GatewayContext gateway, Consumer<List<TombstoneEntry>> done) {
        this.replica = replica;
        this.gateway = gateway;
        this.done = done;
    }

    void findAmong(List<TombstoneEntry> tombstones) {
        for (TombstoneEntry tombstone : tombstones) {
            Slot slot = replica.table().slotOf(tombstone.key());
            if (replica.table().open().contains(slot)) {
                open.computeIfAbsent(slot, this::noCandidates).tombstones.add(tombstone);
            }
        }
        if (open.isEmpty()) {
            done.accept(chosen);
        } else {
            replica.rows().whenDigestsAreDurable(() -> compare(COMPARISONS));
        }
    }

    private Candidates noCandidates(Slot slot) {
        Configuration configuration = replica.table().configuration(slot).orElseThrow();
        Votes holders = Votes.of(configuration);
        holders.grant(replica.self());
        return new Candidates(new SlotEpoch(slot, configuration.epoch()), configuration, holders, new ArrayList<>());
    }

    private void compare(int comparisonsLeft) {
        takeChosen();
        if (comparisonsLeft == 0) {
            readRemaining();
            return;
        }
        Map<Member, List<SlotEpoch>> asked = new LinkedHashMap<>();
        for (Candidates slot : open.values()) {
            for (Member member : slot.configuration.members()) {
                if (!slot.holders.hasGranted(member)) {
                    asked.computeIfAbsent(member, _ -> new ArrayList<>()).add(slot.where);
                }
            }
        }
        asked.keySet().removeIf(gateway.members()::isSuspected);
        Parallel.forEach(List.copyOf(asked.entrySet()), CONCURRENCY,
                (each, ended) -> compareWith(each.getKey(), each.getValue(), ended),
                () -> compare(comparisonsLeft - 1));
    }

    private void compareWith(Member member, List<SlotEpoch> slots, Runnable ended) {
        new EqualSlots(replica, gateway.members()).compare(member, slots, equal -> {
            equal.forEach(where -> Objects.requireNonNull(open.get(where.slot())).holders.grant(member));
            ended.run();
        });
    }

    private void takeChosen() {
        for (Candidates slot : open.values()) {
            slot.tombstones.removeIf(tombstone -> isChosen(slot, tombstone.accepted()) && chosen.add(tombstone));
        }
        open.values().removeIf(slot -> slot.tombstones.isEmpty());
    }

    /** Whether the tombstone is chosen, by the rules of a read (protocol.md R8, R9, R34). */
    private boolean isChosen(Candidates slot, Ballot accepted) {
        ConfirmedSlots confirmed = replica.rows().confirmedSlots();
        return accepted.epoch() == slot.where.epoch()
                ? slot.holders.isWon()
                : slot.holders.isUnanimous() || confirmed.confirms(slot.where, accepted, confirmed.now());
    }

    /**
     * Reads the keys whose tombstones of the current epoch are not yet known to be chosen. A tombstone of an older
     * epoch is not worth a read, because it will be dropped soon (protocol.md G1).
     */
    private void readRemaining() {
        List<TombstoneEntry> remaining = open.values().stream()
                .filter(slot -> gateway.members().hasLikelyMajority(slot.configuration))
                .flatMap(slot -> slot.tombstones.stream().filter(each -> each.accepted().epoch() == slot.where.epoch()))
                .toList();
        Deadline deadline = Deadline.of(ALL_READS, gateway.loop());
        Parallel.forEach(remaining, CONCURRENCY, (tombstone, ended) -> read(tombstone, deadline, ended),
                () -> done.accept(chosen));
    }

    private void read(TombstoneEntry tombstone, Deadline deadline, Runnable ended) {
        ReadRun.ofHeader(gateway, tombstone.key(), deadline, ending -> {
            if (ending instanceof ReadRun.Ending.Agreed(ReplicaValue(var header, _)) && header != null
                    && header.accepted().equals(tombstone.accepted())) {
                chosen.add(tombstone);
            }
            ended.run();
        }).start();
    }
}
