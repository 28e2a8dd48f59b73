package io.kadmos.dht.register.coordinator.write;

import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.WriteHistory;

/**
 * Tells whether a {@link Write} may be proposed again without being applied twice (protocol.md R12). Event loop only.
 *
 * <p><b>Problem.</b> An ACCEPT without a response may still have been chosen. The next round looks for the write in the
 * history of the key's record, but a history keeps only the latest writes. A missing write may have been evicted.
 *
 * <p><b>Approach.</b> The <i>chain</i> of a key is the sequence of all its writes since its creation. This class
 * remembers how long the chain was when the ACCEPT was sent, which is the earliest place that the write can have. If
 * the history still reaches back to that place, a missing write was not applied.
 */
final class SentAccepts {

    private final OpId op;
    private @Nullable Sent sent;

    /**
     * The chains on which the ACCEPTs of the mutation were built.
     *
     * @param epoch of the first ACCEPT
     * @param base the number of writes in the shortest chain that the mutation extended
     * @param latest the ballot of the latest ACCEPT
     */
    private record Sent(int epoch, long base, Ballot latest) {}

    SentAccepts(OpId op) {
        this.op = op;
    }

    boolean isEmpty() {
        return sent == null;
    }

    void clear() {
        sent = null;
    }

    /**
     * Records that an ACCEPT of the mutation was sent on a chain of {@code base} writes, in this round or an earlier
     * one. From now on, the gateway must not return "not applied" (protocol.md R13).
     */
    void add(Ballot ballot, long base) {
        sent = sent == null
                ? new Sent(ballot.epoch(), base, ballot)
                : new Sent(sent.epoch, Math.min(sent.base, base), ballot);
    }

    /**
     * Counts the ACCEPTs so far as sent in this epoch if the key is absent, and not because it was written and deleted
     * since the epoch of the first ACCEPT.
     */
    void carryOverIfLost(Promises promises, int epoch) {
        if (sent != null && epoch == sent.epoch + 1 && promises.wasAbsent()
                && promises.newest(epoch).header() == null) {
            sent = new Sent(epoch, 0, sent.latest);
        }
    }

    /**
     * Whether no ACCEPT sent so far can apply the mutation any more: what was accepted at a later ballot is chosen, and
     * the mutation is not in its chain.
     */
    boolean isLeftBehindBy(RecordHeader chosen) {
        return sent != null && chosen.accepted().compareTo(sent.latest) > 0 && !isUntraceable(chosen.history())
                && chosen.history().find(op).isEmpty();
    }

    /** Whether the mutation may have dropped out of the history. */
    boolean isUntraceable(WriteHistory history) {
        return sent != null && (history.forgotten() > sent.base || isOfLaterChain(history));
    }

    boolean isOfLaterChain(WriteHistory history) {
        return sent != null && Integer.compareUnsigned(history.createdEpoch(), sent.epoch) > 0;
    }
}
