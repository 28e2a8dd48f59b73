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
        Conditions ifThere = new Conditions(new Tags.OneOf(Set.of(version(1))), null);
        Write write = new Write(
                new Mutation(OpId.once(seed), ifThere, new Effect.Put(body("new"), null)), version(2),
                Optional.empty());
        if (!(write.decide(promises(held(record(1, "there")), ReplicaValue.NOTHING), ballot(2),
                TIME) instanceof Decision.Propose)) {
            return Optional.empty();
        }
        return Optional
                .of(write.decide(promises(ReplicaValue.NOTHING, ReplicaValue.NOTHING), ballot(3),
                        TIME) instanceof Decision.Resolution);
    }
}
