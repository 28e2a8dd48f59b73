package io.kadmos.testing.load;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

import io.kadmos.simulation.checkers.LinearizabilityChecker;

/**
 * The keys that clients contend for: a few hot keys and some cold ones. A key is replaced by a new one once it has
 * enough attempts for the linearizability check. Thread-safe.
 */
final class SharedKeys {

    private static final int HOT = 4;
    private static final int COLD = 40;
    private static final int HOT_PERCENT = 60;
    /** Leaves a margin for operations in flight, their retries, and the final reads. */
    private static final int MAX_ATTEMPTS = LinearizabilityChecker.MAX_ATTEMPTS / 2;

    private final String prefix;
    private final ObservedHistory history;
    private final List<String> keys = new ArrayList<>();
    private int made;

    SharedKeys(String prefix, ObservedHistory history) {
        this.prefix = prefix;
        this.history = history;
        for (int i = 0; i < HOT + COLD; i++) {
            keys.add(next());
        }
    }

    synchronized String draw(RandomGenerator random) {
        int index = random.nextInt(100) < HOT_PERCENT ? random.nextInt(HOT) : random.nextInt(HOT, keys.size());
        if (history.size(keys.get(index)) >= MAX_ATTEMPTS) {
            keys.set(index, next());
        }
        return keys.get(index);
    }

    private String next() {
        return prefix + "shared-" + made++;
    }
}
