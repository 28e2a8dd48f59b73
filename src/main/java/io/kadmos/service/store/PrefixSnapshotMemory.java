package io.kadmos.service.store;

import java.util.IdentityHashMap;
import java.util.Optional;

import io.kadmos.dht.register.RangePage;
import io.kadmos.service.limits.MemoryBudget;
import io.kadmos.service.limits.Reserved;

/** Reserves the memory of a snapshot once, however many requests share it. Thread-safe. */
final class PrefixSnapshotMemory {

    private final MemoryBudget budget;
    private final IdentityHashMap<RangePage, Integer> holders = new IdentityHashMap<>();

    PrefixSnapshotMemory(MemoryBudget budget) {
        this.budget = budget;
    }

    /** Adds a holder of the snapshot. Returns empty if the first one finds no memory. */
    synchronized Optional<Reserved<RangePage>> hold(RangePage snapshot) {
        if (!holders.containsKey(snapshot) && !budget.tryReserve(bytes(snapshot))) {
            return Optional.empty();
        }
        holders.merge(snapshot, 1, Integer::sum);
        return Optional.of(new Reserved<>(snapshot, () -> release(snapshot)));
    }

    private synchronized void release(RangePage snapshot) {
        if (holders.computeIfPresent(snapshot, (_, count) -> count == 1 ? null : count - 1) == null) {
            budget.release(bytes(snapshot));
        }
    }

    private static int bytes(RangePage snapshot) {
        return snapshot.footprintBytes() + snapshot.bodyBytes();
    }
}
