package io.kadmos.dht.register.coordinator.write;

import static io.kadmos.dht.register.coordinator.write.Samples.TIME;
import static io.kadmos.dht.register.coordinator.write.Samples.ballot;
import static io.kadmos.dht.register.coordinator.write.Samples.body;
import static io.kadmos.dht.register.coordinator.write.Samples.held;
import static io.kadmos.dht.register.coordinator.write.Samples.promises;
import static io.kadmos.dht.register.coordinator.write.Samples.record;
import static io.kadmos.dht.register.coordinator.write.Samples.version;

import java.util.Optional;
import java.util.Set;

import io.kadmos.dht.record.OpId;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Conditions.Tags;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;

/** Feeds scripted promises directly to an operation that has already sent an ACCEPT (protocol.md R10). */
public final class SentCases {

    private SentCases() {}

    /**
     * One member holds a value, and accepts a write that replaces it. The next round reaches two other members, which
     * hold nothing. Returns whether the gateway immediately reports that there is nothing to replace, although the
     * write may still be chosen; empty if the first round sends no ACCEPT.
     */
    public static Optional<Boolean> acceptedByAnother(long seed) {
        return sentWrite(seed).map(write -> write.decide(promises(ReplicaValue.NOTHING, ReplicaValue.NOTHING),
                ballot(3), TIME) instanceof Decision.Resolution);
    }

    /**
     * A write has sent an ACCEPT, has met a lock, and waits in its key's queue again. Returns whether a later version
     * of the key fails its condition, although that version may follow its own.
     */
    public static Optional<Boolean> queuedAfterALock(long seed) {
        return sentWrite(seed).map(write -> write.isRefusedBy(Optional.of(version(3))));
    }

    /**
     * A write has sent an ACCEPT, and then reads the chosen record that the ACCEPT would replace. Returns whether the
     * write no longer counts as sent, so that it could end as not applied.
     */
    public static Optional<Boolean> readsItsPredecessor(long seed) {
        return sentWrite(seed).map(write -> {
            write.learnChosen(held(record(1, "there")));
            return !write.isSent();
        });
    }

    /** A compare-and-set whose first round has sent an ACCEPT; empty if that round sends none. */
    static Optional<Write> sentWrite(long seed) {
        Conditions ifThere = new Conditions(new Tags.OneOf(Set.of(version(1))), null);
        Write write = new Write(new Mutation(OpId.once(seed), ifThere, new Effect.Put(body("new"), null)), version(2),
                Optional.empty());
        Decision first = write.decide(promises(held(record(1, "there")), ReplicaValue.NOTHING), ballot(2), TIME);
        return first instanceof Decision.Propose ? Optional.of(write) : Optional.empty();
    }
}
