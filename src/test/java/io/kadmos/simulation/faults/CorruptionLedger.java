package io.kadmos.simulation.faults;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

import io.kadmos.simulation.runtime.RowName;

/**
 * Limits injected corruption to what the protocol guarantees to survive: a quorum of the copies of every row must stay
 * readable. A copy counts as corrupt until it is durably rewritten.
 */
public final class CorruptionLedger {

    private final BooleanSupplier isBearable;
    private final Map<RowName, Set<Integer>> corrupt = new HashMap<>();

    /** Creates a ledger; {@code isBearable} says when the cluster tolerates one corrupt copy of a row (never more). */
    public CorruptionLedger(BooleanSupplier isBearable) {
        this.isBearable = isBearable;
    }

    /**
     * Whether a copy may be corrupted now; if so, it counts as corrupt from now on. The same copy may be corrupted
     * again only if the cluster still tolerates that: after a transient read error the copy is intact, and its slot may
     * have fewer members by now.
     */
    public boolean mayCorrupt(RowName row, int machine) {
        Set<Integer> machines = corrupt.computeIfAbsent(row, each -> new HashSet<>());
        boolean isOnlyOne = machines.stream().allMatch(other -> other == machine);
        return isOnlyOne && isBearable.getAsBoolean() && (machines.contains(machine) || machines.add(machine));
    }

    /** Records that a copy was rewritten. */
    public void mended(RowName row, int machine) {
        Set<Integer> machines = corrupt.get(row);
        if (machines != null) {
            machines.remove(machine);
        }
    }

    /** Records that a machine's disk was replaced. */
    public void replaced(int machine) {
        corrupt.values().forEach(machines -> machines.remove(machine));
    }

    /** Whether every copy of every row is readable. */
    public boolean isClean() {
        return corrupt.values().stream().allMatch(Set::isEmpty);
    }

    /** The current number of corrupt copies of a row. */
    public int count(RowName row) {
        return corrupt.getOrDefault(row, Set.of()).size();
    }
}
