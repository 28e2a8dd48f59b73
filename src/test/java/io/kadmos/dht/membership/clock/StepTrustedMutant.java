package io.kadmos.dht.membership.clock;

import java.time.Instant;

import io.kadmos.dht.membership.peer.Moment;

/** Mutant: once a time has been agreed, a node follows every step of its own wall clock. */
final class StepTrustedMutant {

    private StepTrustedMutant() {}

    static Instant at(AgreedTime time, Moment now) {
        return now.wall();
    }
}
