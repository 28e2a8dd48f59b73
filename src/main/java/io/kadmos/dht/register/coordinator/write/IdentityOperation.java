package io.kadmos.dht.register.coordinator.write;

import java.time.Duration;

import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.TrustedTime;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;

/**
 * Has a quorum accept the newest record again unchanged, so that the gateway may return it (protocol.md R8). A
 * tombstone replaces an expired value (protocol.md G5).
 */
public record IdentityOperation() implements RegisterOperation {

    /** An identity round fails early on a corrupt key, so that its repair can fetch the value while clients wait. */
    private static final Duration PATIENCE_OF_REPAIR = Duration.ofMillis(100);

    @Override
    public Decision decide(Promises promises, Ballot ballot, TrustedTime now) {
        ReplicaValue current = promises.newest(ballot.epoch()).at(now, ballot);
        Result kept = new Result.Kept(current);
        return promises.areAllAbsent(ballot.epoch())
                ? new Decision.Resolution(kept)
                : Decision.reaccept(current, ballot, kept);
    }

    @Override
    public Duration patienceWithCorruption() {
        return PATIENCE_OF_REPAIR;
    }
}
