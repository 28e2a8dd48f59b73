package io.kadmos.dht.register.coordinator.write;

import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.TrustedTime;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;

/**
 * An identity round that has a record accepted even if the key is absent. Its result therefore outranks every ACCEPT of
 * a round that had its promises earlier (protocol.md L5).
 */
public record SettlingOperation() implements RegisterOperation {

    @Override
    public Decision decide(Promises promises, Ballot ballot, TrustedTime now) {
        ReplicaValue current = promises.newest(ballot.epoch()).at(now, ballot);
        return Decision.reaccept(current, ballot, new Result.Kept(current));
    }
}
