package io.kadmos.dht.register.coordinator.write;

import java.time.Duration;

import io.kadmos.dht.register.coordinator.write.ProposalRun.Seen;

/** Mutant: a write's condition fails against a value that was observed before the write arrived. */
final class SeenBeforeMutant {

    private SeenBeforeMutant() {}

    static boolean hasWaited(Duration since, Seen seen) {
        return true;
    }
}
