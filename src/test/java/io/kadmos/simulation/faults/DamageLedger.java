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
public final class DamageLedger {

    private final BooleanSupplier isBearable;
    private final Map<RowName, Set<Integer>> damaged = new HashMap<>();

    /** Creates a ledger; {@code isBearable} says when the cluster tolerates one corrupt copy of a row (never more). */
    public DamageLedger(BooleanSupplier isBearable) {
        this.isBearable = isBearable;
    }

    /**
     * Whether a copy may be corrupted now; if so, it counts as corrupt from now on. The same copy may be corrupted
     * again only if the cluster still tolerates that: after a transient read error the copy is intact, and its slot may
     * have fewer members by now.
     */
    public boolean mayDamage(RowName row, int machine) {
        Set<Integer> machines = damaged.computeIfAbsent(row, each -> new HashSet<>());
        boolean isOnlyOne = machines.stream().allMatch(other -> other == machine);
        return isOnlyOne && isBearable.getAsBoolean() && (machines.contains(machine) || machines.add(machine));
    }

    /** Records that a copy was rewritten. */
    public void mended(RowName row, int machine) {
        Set<Integer> machines = damaged.get(row);
        if (machines != null) {
            machines.remove(machine);
        }
    }

    /** Records that a machine's disk was replaced. */
    public void replaced(int machine) {
        damaged.values().forEach(machines -> machines.remove(machine));
    }

    /** Whether every copy of every row is readable. */
    public boolean isClean() {
        return damaged.values().stream().allMatch(Set::isEmpty);
    }

    /** The current number of corrupt copies of a row. */
    public int count(RowName row) {
        return damaged.getOrDefault(row, Set.of()).size();
    }
}
