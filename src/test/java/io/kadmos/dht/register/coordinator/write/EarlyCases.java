package io.kadmos.dht.register.coordinator.write;

import static io.kadmos.dht.register.coordinator.write.Samples.A;
import static io.kadmos.dht.register.coordinator.write.Samples.B;
import static io.kadmos.dht.register.coordinator.write.Samples.C;
import static io.kadmos.dht.register.coordinator.write.Samples.CONFIGURATION;
import static io.kadmos.dht.register.coordinator.write.Samples.TIME;
import static io.kadmos.dht.register.coordinator.write.Samples.ballot;
import static io.kadmos.dht.register.coordinator.write.Samples.body;
import static io.kadmos.dht.register.coordinator.write.Samples.held;
import static io.kadmos.dht.register.coordinator.write.Samples.promises;
import static io.kadmos.dht.register.coordinator.write.Samples.record;
import static io.kadmos.dht.register.coordinator.write.Samples.version;

import java.util.List;
import java.util.Optional;

import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;

/** Feeds scripted responses to a round whose near member is A and whose far member is B (protocol.md R27, X3). */
public final class EarlyCases {

    private final Write write;
    private final Proposal proposal;

    private EarlyCases(long seed) {
        write = new Write(new Mutation(OpId.once(seed), Conditions.NONE, new Mutation.Effect.Put(body("new"), null)),
                version(5), Optional.empty());
        proposal = new Proposal(write, CONFIGURATION, ballot(5));
    }

    private static Optional<EarlyCases> sentEarly(long seed) {
        EarlyCases round = new EarlyCases(seed);
        round.proposal.onPrepareResponse(A, new Response.Promised(null, null, false), TIME);
        return Optional.of(round)
                .filter(_ -> round.proposal.proposeEarly(B, List.of(), TIME) instanceof Proposal.Step.AcceptEarly);
    }

    /** The far member declines a duplicate of what it has accepted. Returns whether the write counts as not sent. */
    public static Optional<Boolean> declinedDuplicate(long seed) {
        return sentEarly(seed).map(round -> {
            round.proposal.onEarlyResponse(new Response.Declined(), TIME);
            return !round.write.isSent();
        });
    }

    /** The far member has accepted, and rejects a duplicate PREPARE. Returns whether the write counts as not sent. */
    public static Optional<Boolean> preemptedDuplicate(long seed) {
        return sentEarly(seed).map(round -> {
            round.proposal.onPrepareResponse(B, new Response.Preempted(ballot(6)), TIME);
            return !round.write.isSent();
        });
    }

    /** The far member is silent, and the third has a newer record. Returns whether the ballot gets a second record. */
    public static Optional<Boolean> newerAtTheThird(long seed) {
        StoredRecord newer = record(2, "newer");
        return sentEarly(seed).map(round -> round.proposal.onPrepareResponse(C,
                new Response.Promised(newer.header(), newer.body(), false), TIME) instanceof Proposal.Step.Accept);
    }

    /** One member of a quorum has removed a lock. Returns whether the round ends although the other still has it. */
    public static Optional<Boolean> unlockedAtOneMember(long seed) {
        StoredRecord old = record(1, "old");
        StoredRecord locked = new StoredRecord(old.header().lockedBy(version(9), seed), old.body());
        return Optional
                .of(new ReleaseTransactionLock(version(9), null).decide(promises(held(record(2, "new")), held(locked)),
                        ballot(3), TIME) instanceof Decision.Resolution);
    }
}
