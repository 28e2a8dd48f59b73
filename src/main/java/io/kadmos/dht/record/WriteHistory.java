package io.kadmos.dht.record;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The write history of a record: the number of writes in its chain, the epoch in which the chain began, and up to 8
 * recent entries, newest first. One entry may combine several writes. A gateway uses the history to recognize its own
 * write (protocol.md R11), and to detect when the history is too short to show that write (protocol.md R12, G3, G7).
 */
public record WriteHistory(long chainCount, int createdEpoch, List<AppliedOp> newest) {

    /** The number of entries that a record retains. */
    public static final int REMEMBERED = 8;

    /** The bits for the write number: enough for 1,000 writes per second for 35 years. */
    private static final int FENCE_BITS = 40;
    /** No chain reaches this count by writes alone, so a count from here on marks a timed chain. */
    private static final long MIN_TIMED_COUNT = 1L << 48;
    /** In microseconds since 1970, the year 2112. */
    private static final long MAX_TIMED_COUNT = (1L << 52) - 1;
    /** Greater than the fencing tokens of every ordinary chain whose slot has had fewer than 64 recoveries. */
    private static final long TIMED_FENCES = 1L << 62;
    /** The spacing of doubles above 2^62, so that JavaScript can still distinguish two timed fencing tokens. */
    private static final long TIMED_FENCE_STEP = 1L << 10;
    private static final long MICROS_PER_MILLI = 1_000;

    /** Copies the list and checks its bound. */
    public WriteHistory {
        newest = List.copyOf(newest);
        if (newest.size() > REMEMBERED || chainCount < count(newest)) {
            throw new IllegalArgumentException(
                    "invalid write history: " + newest.size() + " entries, chain count " + chainCount);
        }
    }

    /** The history of a key that has no record in an epoch: the chain begins in that epoch. */
    public static WriteHistory beginningIn(int epoch) {
        return new WriteHistory(0, epoch, List.of());
    }

    /** The entry with this operation ID. */
    public Optional<AppliedOp> find(OpId op) {
        for (AppliedOp applied : newest) {
            if (applied.op().equals(op)) {
                return Optional.of(applied);
            }
        }
        return Optional.empty();
    }

    /** The number of writes in the chain before an entry. */
    public long countBefore(AppliedOp applied) {
        return chainCount - count(newest.subList(0, newest.indexOf(applied) + 1));
    }

    /** The number of writes that have dropped out of the history; 0 until the history is full. */
    public long forgotten() {
        return isTimed() && newest.size() < REMEMBERED ? 0 : chainCount - count(newest);
    }

    /**
     * The fencing token of the write with this number in the chain. It exceeds the token of every earlier write,
     * including those of the key's earlier chains, because a chain is dropped only in a later epoch (protocol.md G3,
     * R20). The tokens of a timed chain depend on the number alone, and exceed those of ordinary chains
     * (protocol.md R24).
     */
    public long fence(long number) {
        return isTimed()
                ? TIMED_FENCES + Math.min(number, MAX_TIMED_COUNT) * TIMED_FENCE_STEP
                : Integer.toUnsignedLong(createdEpoch) << FENCE_BITS | Math.min(number, (1L << FENCE_BITS) - 1);
    }

    /** The difference between the fencing tokens of two consecutive writes. */
    public long fenceStep() {
        return isTimed() ? TIMED_FENCE_STEP : 1;
    }

    /**
     * Returns this history as a timed chain, whose count continues from the microseconds since 1970 (protocol.md R24).
     * A chain that is already timed is unchanged.
     */
    public WriteHistory timedFrom(Instant now) {
        long micros = Math.clamp(now.toEpochMilli() * MICROS_PER_MILLI, MIN_TIMED_COUNT,
                MAX_TIMED_COUNT - (1L << FENCE_BITS));
        return isTimed() ? this : new WriteHistory(micros, createdEpoch, newest);
    }

    private boolean isTimed() {
        return chainCount >= MIN_TIMED_COUNT;
    }

    /** The entry that the next write will evict; null while the history is not full. */
    public @Nullable AppliedOp nextToEvict() {
        return newest.size() < REMEMBERED ? null : newest.getLast();
    }

    /** Returns this history with a new first entry. If the history is full, the oldest entry is evicted. */
    public WriteHistory push(AppliedOp applied) {
        List<AppliedOp> ops = new ArrayList<>(REMEMBERED);
        ops.add(applied);
        ops.addAll(newest.subList(0, Math.min(newest.size(), REMEMBERED - 1)));
        return new WriteHistory(chainCount + applied.writes(), createdEpoch, ops);
    }

    private static long count(List<AppliedOp> ops) {
        long count = 0;
        for (AppliedOp op : ops) {
            count += op.writes();
        }
        return count;
    }
}
