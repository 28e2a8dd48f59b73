package io.kadmos.simulation.checkers;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.OpId;

/**
 * Checks a backup against what clients have observed (protocol.md §14). It must have every write that was acknowledged
 * before it began, or before any write that it has began, and each transaction wholly or not at all. As after a crash,
 * it may have a write that was in flight and failed later.
 */
public final class BackupChecker {

    /** The value of a delete. */
    public static final int NONE = Integer.MIN_VALUE;

    private final List<Write> writes;
    private final Function<Key, List<Integer>> order;
    private final Map<Integer, Write> byValue = new HashMap<>();

    /**
     * One attempt to write a key.
     *
     * @param request is equal for the retries of a write, and for the writes of a transaction
     * @param firstCalledAt when the first attempt of the request began
     * @param ackedAt when any attempt of the request was first acknowledged; {@link Attempt#NEVER} if none was
     * @param refusedAt when this attempt was reported as not applied; {@link Attempt#NEVER} if it was not
     * @param mayRemove whether it is a delete, or has a TTL
     */
    public record Write(Key key, int value, Object request, long firstCalledAt, long ackedAt, long refusedAt,
            boolean mayRemove) {}

    /** The values of a backup, and the times between which its snapshot was taken. */
    public record Backup(long beganAt, long takenAt, Map<Key, Integer> values) {}

    /** Checks against these writes; {@code order} lists the values of a key that never loses its value. */
    public BackupChecker(List<Write> writes, Function<Key, List<Integer>> order) {
        this.writes = writes;
        this.order = order;
        writes.forEach(write -> byValue.put(write.value(), write));
    }

    /** The writes among the attempts on one key. */
    public static List<Write> writesOf(Key key, List<Attempt> attempts) {
        Map<OpId, Long> called = new HashMap<>();
        Map<OpId, Long> acked = new HashMap<>();
        for (Attempt attempt : attempts) {
            attempt.op().ifPresent(op -> called.merge(op, attempt.calledAt(), Math::min));
            if (attempt.outcome() instanceof Attempt.Outcome.Written) {
                acked.merge(attempt.op().orElseThrow(), attempt.endedAt(), Math::min);
            }
        }
        return attempts.stream().filter(attempt -> attempt.op().isPresent()).map(attempt -> {
            OpId op = attempt.op().orElseThrow();
            boolean isRefused = attempt.outcome() instanceof Attempt.Outcome.Failed
                    || attempt.outcome() instanceof Attempt.Outcome.NeverHappened;
            return new Write(key, attempt.action() instanceof Attempt.Action.Put ? attempt.number() : NONE, op,
                    called.getOrDefault(op, 0L), acked.getOrDefault(op, Attempt.NEVER),
                    isRefused ? attempt.endedAt() : Attempt.NEVER,
                    !(attempt.action() instanceof Attempt.Action.Put put) || put.ttlNanos() != Attempt.NEVER);
        }).toList();
    }

    /** Describes a violation; empty if there is none. */
    public Optional<String> check(Backup backup) {
        List<Write> included = backup.values().values().stream().map(byValue::get).filter(Objects::nonNull).toList();
        long cut = Math.max(backup.beganAt(), included.stream().mapToLong(Write::firstCalledAt).max().orElse(0));
        return included.stream()
                .filter(write -> write.refusedAt() < backup.beganAt() || write.firstCalledAt() > backup.takenAt())
                .map(write -> "has a write that was refused before it, or began after it: " + write).findFirst()
                .or(() -> writes.stream().filter(write -> write.ackedAt() < cut && lacks(backup, write))
                        .map(write -> "lacks the acknowledged " + write).findFirst())
                .or(() -> included.stream().flatMap(write -> missingParts(backup, write))
                        .map(write -> "has only a part of the transaction with " + write).findFirst())
                .map(what -> "a backup " + what + "; " + backup);
    }

    /** Whether the key's state in the backup is certainly older than an acknowledged write. */
    private boolean lacks(Backup backup, Write acked) {
        Integer value = backup.values().get(acked.key());
        if (value != null) {
            Write writer = byValue.get(value);
            return writer != null && writer.ackedAt() < acked.firstCalledAt();
        }
        return writes.stream().noneMatch(other -> other.mayRemove() && other.key().equals(acked.key())
                && other.firstCalledAt() <= backup.takenAt() && other.ackedAt() >= acked.firstCalledAt());
    }

    private Stream<Write> missingParts(Backup backup, Write included) {
        return writes.stream().filter(other -> other.request().equals(included.request())
                && !other.key().equals(included.key()) && precedes(backup.values().get(other.key()), other));
    }

    /** Only an acknowledged value has a certain place. A write that reached no disk can have no successor. */
    private boolean precedes(@Nullable Integer value, Write write) {
        if (value == null || value == write.value()) {
            return value == null;
        }
        List<Integer> values = order.apply(write.key());
        Write writer = byValue.get(value);
        return !values.contains(write.value()) || (writer != null && writer.ackedAt() != Attempt.NEVER
                && values.contains(value) && values.indexOf(value) < values.indexOf(write.value()));
    }
}
