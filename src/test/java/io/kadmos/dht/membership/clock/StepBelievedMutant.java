package io.kadmos.dht.membership.clock;

import java.time.Instant;

import io.kadmos.dht.membership.peer.Moment;

/** A mutant: once a time was agreed on, a node follows its own time of day wherever that steps. */
final class StepBelievedMutant {

    private StepBelievedMutant() {}

    static Instant at(AgreedTime time, Moment now) {
        return now.wall();
    }
}
