package io.kadmos.dht.register.coordinator.round;

import java.time.Duration;
import java.util.Deque;

import io.kadmos.simulation.mutants.Private;

/** A mutant: a queue starts its oldest operation, however little time that operation has left. */
final class OldestAlwaysFirstMutant {

    private OldestAlwaysFirstMutant() {}

    static void acquire(AsyncSemaphore permits, Deadline deadline, Runnable task, Runnable refused) {
        permits.acquire(deadline, task, refused);
        Object newest = ((Deque<?>) Private.get(permits, "line")).peekLast();
        if (newest != null) {
            Private.set(newest, "halfOfItsTime", Duration.ZERO);
        }
    }
}
