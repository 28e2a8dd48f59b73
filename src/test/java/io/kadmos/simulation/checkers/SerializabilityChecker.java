package io.kadmos.simulation.checkers;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

import io.kadmos.dht.id.Key;

/**
 * Checks that operations on several keys are strictly serializable, by searching their dependency graph for a cycle
 * (Adya, 1999). An operation precedes another one if it ended before the other began, wrote what the other read or
 * overwrote, or read what the other overwrote. Every written value has a number of its own.
 */
public final class SerializabilityChecker {

    /** What a key holds before its first write. */
    public static final int INITIAL = -1;

    private final Function<Key, List<Integer>> order;
    private final Map<Access, Operation> writers = new HashMap<>();
    private final Map<Operation, Set<Operation>> successors = new LinkedHashMap<>();

    /** A value of a key. */
    public record Access(Key key, int value) {}

    /**
     * A transaction, or an operation on one key.
     *
     * @param endedAt {@link Attempt#NEVER} if the outcome is unknown; it then counts only if a write of it was read
     */
    public record Operation(int number, long calledAt, long endedAt, List<Access> reads, List<Access> writes) {}

    private SerializabilityChecker(Function<Key, List<Integer>> order) {
        this.order = order;
    }

    /**
     * Describes a violation; empty if there is none.
     *
     * @param order the values of a key, oldest first. It may include values of other writers and values that were
     *     never chosen. A value that it lacks counts as the newest
     */
    public static Optional<String> check(List<Operation> history, Function<Key, List<Integer>> order) {
        SerializabilityChecker checker = new SerializabilityChecker(order);
        history.forEach(operation -> operation.writes().forEach(write -> checker.writers.put(write, operation)));
        history.stream().filter(operation -> operation.endedAt() != Attempt.NEVER).forEach(checker::include);
        checker.successors.keySet().forEach(checker::connect);
        return checker.cycle().map(cycle -> "not strictly serializable; each must precede the next, and the last the"
                + " first: " + cycle);
    }

    private void include(Operation operation) {
        if (successors.putIfAbsent(operation, new LinkedHashSet<>()) == null) {
            operation.reads().stream().map(writers::get).filter(Objects::nonNull).forEach(this::include);
        }
    }

    private void connect(Operation first) {
        for (Operation second : successors.keySet()) {
            if (first.number() != second.number() && (first.endedAt() < second.calledAt()
                    || second.reads().stream().anyMatch(first.writes()::contains)
                    || isOverwritten(first.writes(), second) || isOverwritten(first.reads(), second))) {
                Objects.requireNonNull(successors.get(first)).add(second);
            }
        }
    }

    private boolean isOverwritten(List<Access> accesses, Operation by) {
        return accesses.stream().anyMatch(access -> by.writes().stream()
                .anyMatch(write -> write.key().equals(access.key()) && place(access) < place(write)));
    }

    private int place(Access access) {
        if (access.value() == INITIAL) {
            return -1;
        }
        int place = order.apply(access.key()).indexOf(access.value());
        return place < 0 ? Integer.MAX_VALUE : place;
    }

    private Optional<List<Operation>> cycle() {
        Set<Operation> finished = new HashSet<>();
        return successors.keySet().stream().flatMap(start -> cycle(start, new ArrayList<>(), finished).stream())
                .findFirst();
    }

    private Optional<List<Operation>> cycle(Operation next, List<Operation> path, Set<Operation> finished) {
        if (finished.contains(next)) {
            return Optional.empty();
        }
        if (path.contains(next)) {
            return Optional.of(List.copyOf(path.subList(path.indexOf(next), path.size())));
        }
        path.add(next);
        for (Operation successor : successors.getOrDefault(next, Set.of())) {
            Optional<List<Operation>> found = cycle(successor, path, finished);
            if (found.isPresent()) {
                return found;
            }
        }
        finished.add(path.removeLast());
        return Optional.empty();
    }
}
