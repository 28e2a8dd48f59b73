package io.kadmos.dht.record;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The history of a record: the number of writes in its chain, the epoch in which the chain began, and the up to 8
 * newest writes, newest first; each may stand for several that were made together. By it a gateway recognises its own
 * write (protocol.md R11), and knows when a record could not show that write any more (protocol.md R12, G3, G7).
 */
public record WriteHistory(long chainCount, int createdEpoch, List<AppliedOp> newest) {

    /** The number of writes that a record remembers. */
    public static final int REMEMBERED = 8;

    /** For the number of a write: enough for 35 years of a thousand writes a second. */
    private static final int FENCE_BITS = 40;
    /** No chain reaches this count by writes alone, so a count from here on marks a timed chain. */
    private static final long MIN_TIMED_COUNT = 1L << 48;
    /** In microseconds since 1970, the year 2112. */
    private static final long MAX_TIMED_COUNT = (1L << 52) - 1;
    /** Above the fences of every ordinary chain whose slot has had fewer than 64 recoveries. */
    private static final long TIMED_FENCES = 1L << 62;
    /** The spacing of doubles above 2^62, so that JavaScript can still tell two timed fences apart. */
    private static final long TIMED_FENCE_STEP = 1L << 10;
    private static final long MICROS_PER_MILLI = 1_000;

    /** Copies the list and checks its bound. */
    public WriteHistory {
        newest = List.copyOf(newest);
        if (newest.size() > REMEMBERED || chainCount < count(newest)) {
            throw new IllegalArgumentException(newest.size() + " remembered writes in a chain of " + chainCount);
        }
    }

    /** The lineage of a key that has no record in an epoch: the chain begins in that epoch. */
    public static WriteHistory beginningIn(int epoch) {
        return new WriteHistory(0, epoch, List.of());
    }

    /** The remembered write with this id. */
    public Optional<AppliedOp> find(OpId op) {
        return newest.stream().filter(applied -> applied.op().equals(op)).findFirst();
    }

    /** The number of writes in the chain before a remembered one. */
    public long countBefore(AppliedOp applied) {
        return chainCount - count(newest.subList(0, newest.indexOf(applied) + 1));
    }

    /**
     * The number in the chain up to which writes are not remembered; 0 until the record remembers as many writes as it
     * can.
     */
    public long forgotten() {
        return isTimed() && newest.size() < REMEMBERED ? 0 : chainCount - count(newest);
    }

    /**
     * The fence of the write with this number in the chain: greater than that of every write before it, those of
     * earlier chains of the key included, because a chain is forgotten in a later epoch only (protocol.md G3, R20). The
     * fences of a timed chain depend on the number alone, and exceed those of ordinary chains (protocol.md R24).
     */
    public long fence(long number) {
        return isTimed()
                ? TIMED_FENCES + Math.min(number, MAX_TIMED_COUNT) * TIMED_FENCE_STEP
                : Integer.toUnsignedLong(createdEpoch) << FENCE_BITS | Math.min(number, (1L << FENCE_BITS) - 1);
    }

    /** The difference between the fences of two consecutive writes. */
    public long fenceStep() {
        return isTimed() ? TIMED_FENCE_STEP : 1;
    }

    /**
     * This lineage as a timed chain, whose count continues from the microseconds since 1970 (protocol.md R24). A chain
     * that is already timed is unchanged.
     */
    public WriteHistory timedFrom(Instant now) {
        long micros = Math.clamp(now.toEpochMilli() * MICROS_PER_MILLI, MIN_TIMED_COUNT,
                MAX_TIMED_COUNT - (1L << FENCE_BITS));
        return isTimed() ? this : new WriteHistory(micros, createdEpoch, newest);
    }

    private boolean isTimed() {
        return chainCount >= MIN_TIMED_COUNT;
    }

    /** The write that the next one will make the record forget; null while there is room for both. */
    public @Nullable AppliedOp leaving() {
        return newest.size() < REMEMBERED ? null : newest.getLast();
    }

    /** This lineage with one more write in front. The oldest remembered write is dropped at the bound. */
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
