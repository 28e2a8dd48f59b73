package io.kadmos.dht.register.coordinator.write;

import io.kadmos.dht.quorum.Votes;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.TrustedTime;

/**
 * An identity round whose quorum omits a member that has no row for the key. The value of the other members therefore
 * survives, and its ACCEPT restores the row (protocol.md R16). Any quorum is valid for a round, so the result is one
 * that a client's read could have had.
 */
public record RestoringOperation(Member omitted) implements RegisterOperation {

    @Override
    public Decision decide(Promises promises, Ballot ballot, TrustedTime now) {
        return new SettlingOperation().decide(promises, ballot, now);
    }

    /** The round fails if the other members are too few. */
    @Override
    public Votes promisesNeeded(Configuration configuration) {
        return Votes.of(configuration.members().stream().filter(member -> !member.equals(omitted)).toList(),
                configuration.quorum());
    }
}
