package io.kadmos.dht.register.coordinator.write;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;

/**
 * The promises of the quorum of a round.
 *
 * @param held what each member of the quorum holds
 * @param full whether the disk of a member of the quorum is above its high watermark
 * @param wasAbsent whether a member knows that no record of the key was chosen in the previous epoch
 */
record Promises(List<ReplicaValue> held, boolean full, boolean wasAbsent) {

    Promises(List<ReplicaValue> held, boolean full) {
        this(held, full, false);
    }

    Promises {
        held = List.copyOf(held);
    }

    /** Stands for a record that a round is about to propose. A member lacks it, so it never counts as chosen. */
    static Promises ofUnchosen(StoredRecord record) {
        return new Promises(List.of(new ReplicaValue(record.header(), record.body()), ReplicaValue.NOTHING), false);
    }

    /** What was accepted at the greatest ballot (protocol.md R7). */
    ReplicaValue newest(int epoch) {
        ReplicaValue newest = held.getFirst();
        for (ReplicaValue each : held) {
            newest = ReplicaValue.newer(newest, each, epoch);
        }
        return newest;
    }

    /**
     * Whether all members of the quorum hold the same accepted ballot, or nothing. The floor of the epoch counts as the
     * ballot of nothing.
     */
    boolean unanimous(int epoch) {
        Ballot first = held.getFirst().accepted(epoch);
        for (ReplicaValue each : held) {
            if (!each.accepted(epoch).equals(first)) {
                return false;
            }
        }
        return true;
    }

    /**
     * The promises of another quorum, in which a member that holds the newest record takes the place of one that does
     * not. The newest record stays the same, but may now be known to be chosen.
     */
    Promises including(ReplicaValue late, int epoch) {
        if (late.header() == null || !late.accepted(epoch).equals(newest(epoch).accepted(epoch))) {
            return this;
        }
        return new Promises(Stream.concat(held.stream(), Stream.of(late))
                .sorted(Comparator.comparing((ReplicaValue each) -> each.accepted(epoch)).reversed())
                .limit(held.size()).toList(), full, wasAbsent);
    }

    /** Whether no member of the quorum has a row for the key. */
    boolean areAllAbsent(int epoch) {
        return newest(epoch).header() == null && unanimous(epoch);
    }

    /** Whether an absent row outranks a value of an older epoch, so that the round discards it (protocol.md R6). */
    boolean discardValue(int epoch) {
        return newest(epoch).header() == null
                && held.stream().anyMatch(each -> each.header() != null && !each.header().tombstone());
    }

    /**
     * Whether the promises prove that their record is chosen: all members of the quorum accepted it at one ballot of
     * this epoch (protocol.md R8, R9).
     */
    boolean areChosen(int epoch) {
        return held.getFirst().accepted(epoch).epoch() == epoch && unanimous(epoch);
    }
}
