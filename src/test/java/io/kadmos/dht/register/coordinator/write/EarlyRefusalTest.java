package io.kadmos.dht.register.coordinator.write;

import static io.kadmos.dht.register.coordinator.write.Samples.OP;
import static io.kadmos.dht.register.coordinator.write.Samples.TIME;
import static io.kadmos.dht.register.coordinator.write.Samples.ballot;
import static io.kadmos.dht.register.coordinator.write.Samples.body;
import static io.kadmos.dht.register.coordinator.write.Samples.headerOnly;
import static io.kadmos.dht.register.coordinator.write.Samples.held;
import static io.kadmos.dht.register.coordinator.write.Samples.promises;
import static io.kadmos.dht.register.coordinator.write.Samples.put;
import static io.kadmos.dht.register.coordinator.write.Samples.record;
import static io.kadmos.dht.register.coordinator.write.Samples.tombstone;
import static io.kadmos.dht.register.coordinator.write.Samples.version;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Conditions.Tags;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;
import io.kadmos.dht.register.coordinator.write.Decision.Propose;
import io.kadmos.dht.register.coordinator.write.RegisterOperation.Result;

/** When a failed condition may be reported after the first phase (protocol.md R10). */
class EarlyRefusalTest {

    private static final Ballot BALLOT = ballot(100);
    private static final Conditions CREATE_ONLY = new Conditions(null, new Tags.Any());

    @Test
    void aConditionThatFailsAgainstAChosenRecordNeedsNeitherAnAcceptNorTheBody() {
        ReplicaValue chosen = headerOnly(record(3, "there"));
        assertThat(endingEarly(put("new", CREATE_ONLY)).decide(promises(chosen, chosen), BALLOT, TIME))
                .isEqualTo(new Decision.Resolution(new Result.Failed(Optional.of(version(3)))));
    }

    @Test
    void aConditionNeverFailsEarlyAgainstARecordThatMayNotBeChosen() {
        ReplicaValue older = held(record(new Ballot(BALLOT.epoch() - 1, ballot(1).hlc(), 7), 1, "older",
                RecordHeader.NEVER));
        assertThat(propose(endingEarly(put("new", CREATE_ONLY)), older, older).record().accepted()).isEqualTo(BALLOT);
        assertThat(propose(endingEarly(put("new", CREATE_ONLY)), held(record(3, "there")), held(record(2, "two")))
                .record()).isEqualTo(record(3, "there").at(BALLOT));
    }

    /** The third member may hold the write at a higher ballot than the chosen record, and pass it on later. */
    @Test
    void aConditionNeverFailsEarlyIfAnAcceptOfTheWriteMayExist() {
        ReplicaValue chosen = held(record(3, "there"));
        Write sent = endingEarly(put("new", CREATE_ONLY));
        propose(sent, held(tombstone(4)), chosen);
        assertThat(sent.decide(promises(chosen, chosen), ballot(200), TIME)).isInstanceOf(Propose.class);
        Write keyed = endingEarly(new Mutation(new OpId(1, 2), CREATE_ONLY, new Effect.Put(body("new"), null)));
        assertThat(keyed.decide(promises(chosen, chosen), BALLOT, TIME)).isInstanceOf(Propose.class);
    }

    @Test
    void aConditionNeverFailsEarlyAgainstAnExpiredValue() {
        ReplicaValue expired = held(record(ballot(3), 3, "expired", 1));
        assertThat(propose(endingEarly(put("new", new Conditions(new Tags.Any(), null))), expired, expired).record()
                .header().tombstone()).isTrue();
    }

    private static Write endingEarly(Mutation mutation) {
        return new Write(new Mutation(mutation.op().equals(OP) ? OpId.once(1) : mutation.op(),
                mutation.conditions(), mutation.effect()), version(50), Optional.empty());
    }

    private static Propose propose(Write write, ReplicaValue... held) {
        return (Propose) write.decide(promises(held), BALLOT, TIME);
    }
}
