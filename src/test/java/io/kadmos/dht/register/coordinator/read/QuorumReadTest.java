package io.kadmos.dht.register.coordinator.read;

import static io.kadmos.dht.register.coordinator.write.Samples.A;
import static io.kadmos.dht.register.coordinator.write.Samples.B;
import static io.kadmos.dht.register.coordinator.write.Samples.C;
import static io.kadmos.dht.register.coordinator.write.Samples.CONFIGURATION;
import static io.kadmos.dht.register.coordinator.write.Samples.EPOCH;
import static io.kadmos.dht.register.coordinator.write.Samples.NEWER;
import static io.kadmos.dht.register.coordinator.write.Samples.OUTSIDER;
import static io.kadmos.dht.register.coordinator.write.Samples.ballot;
import static io.kadmos.dht.register.coordinator.write.Samples.headerOnly;
import static io.kadmos.dht.register.coordinator.write.Samples.held;
import static io.kadmos.dht.register.coordinator.write.Samples.record;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.register.coordinator.read.QuorumRead.Step;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;

class QuorumReadTest {

    private static final Response.Current NOTHING = new Response.Current(null, null);

    private final QuorumRead read = new QuorumRead(CONFIGURATION);

    @Test
    void aQuorumThatHoldsTheSameAgrees() {
        assertThat(read.responded(A, current(record(1, "one")))).isEqualTo(new Step.Wait());
        assertThat(read.responded(B, header(record(1, "one"))))
                .isEqualTo(new Step.Agreed(held(record(1, "one")), Set.of(A, B)));
    }

    @Test
    void theBodyMayComeFromAnyOfThem() {
        read.responded(A, header(record(1, "one")));
        assertThat(read.responded(B, current(record(1, "one"))))
                .isEqualTo(new Step.Agreed(held(record(1, "one")), Set.of(A, B)));
    }

    @Test
    void aQuorumThatHoldsNothingAgrees() {
        read.responded(A, NOTHING);
        assertThat(read.responded(C, NOTHING)).isEqualTo(new Step.Agreed(ReplicaValue.NOTHING, Set.of(A, C)));
    }

    @Test
    void theBodyIsMissingIfNoMemberSentIt() {
        read.responded(A, header(record(1, "one")));
        assertThat(read.responded(B, header(record(1, "one"))))
                .isEqualTo(new Step.Agreed(headerOnly(record(1, "one")), Set.of(A, B)));
    }

    @Test
    void aNewerRecordOfOneMemberMustBeConfirmedByAnother() {
        read.responded(A, current(record(2, "two")));
        assertThat(read.responded(B, current(record(1, "one")))).isEqualTo(new Step.Wait());
        assertThat(read.responded(C, current(record(2, "two"))))
                .isEqualTo(new Step.Agreed(held(record(2, "two")), Set.of(A, C)));
    }

    @Test
    void aQuorumThatDisagreesDoesNotWaitForASuspectMember() {
        read.responded(A, current(record(2, "two")));
        assertThat(read.dependsOnlyOn(_ -> true)).as("without a quorum").isFalse();
        read.responded(B, current(record(1, "one")));
        assertThat(read.dependsOnlyOn(C::equals)).isTrue();
        assertThat(read.dependsOnlyOn(A::equals)).isFalse();
    }

    @Test
    void anOlderQuorumIsOutvotedByANewerRecord() {
        read.responded(A, current(record(2, "two")));
        read.responded(B, current(record(1, "one")));
        assertThat(read.responded(C, current(record(1, "one")))).isEqualTo(new Step.Disagreement());
        assertThat(read.hasQuorum()).isTrue();
    }

    @Test
    void aRecordThatOneMemberDoesNotHaveDisagreesWhenTheThirdIsSilent() {
        read.responded(A, current(record(1, "one")));
        read.responded(B, NOTHING);
        assertThat(read.failed(C)).isEqualTo(new Step.Disagreement());
    }

    @Test
    void aRecordOfAnOlderEpochIsReadIfAllMembersHoldIt() {
        StoredRecord older = record(new Ballot(EPOCH - 1, ballot(1).hlc(), 7), 1, "older", RecordHeader.NEVER);
        read.responded(A, current(older));
        assertThat(read.responded(B, header(older))).isEqualTo(new Step.Wait());
        assertThat(read.responded(C, header(older))).isEqualTo(new Step.Agreed(held(older), Set.of(A, B, C)));
    }

    @Test
    void aRecordOfAnOlderEpochIsNotReadFromAQuorum() {
        StoredRecord older = record(new Ballot(EPOCH - 1, ballot(1).hlc(), 7), 1, "older", RecordHeader.NEVER);
        assertThat(read.responded(A, current(older))).isEqualTo(new Step.Wait());
        assertThat(read.responded(B, current(older))).isEqualTo(new Step.Wait());
        assertThat(read.failed(C)).isEqualTo(new Step.Disagreement());
        assertThat(read.sawCurrentEpoch()).isFalse();
        assertThat(read.hasQuorum()).isTrue();
    }

    @Test
    void aMemberOfAnotherConfigurationHasNoVote() {
        read.responded(A, current(record(1, "one")));
        assertThat(read.responded(OUTSIDER, current(record(1, "one")))).isEqualTo(new Step.Wait());
        assertThat(read.responded(OUTSIDER, current(record(2, "two")))).isEqualTo(new Step.Wait());
        assertThat(read.hasQuorum()).isFalse();
        assertThat(read.responded(B, current(record(1, "one"))))
                .isEqualTo(new Step.Agreed(held(record(1, "one")), Set.of(A, B)));
    }

    @Test
    void withoutAQuorumThereIsNoResponse() {
        read.failed(A);
        read.responded(B, new Response.Corrupt());
        assertThat(read.responded(C, current(record(1, "one")))).isEqualTo(new Step.Disagreement());
        assertThat(read.hasQuorum()).isFalse();
    }

    @Test
    void silenceOfAllMembersEndsTheRead() {
        read.failed(A);
        assertThat(read.failed(B)).isEqualTo(new Step.Wait());
        assertThat(read.failed(C)).isEqualTo(new Step.Disagreement());
    }

    @Test
    void aNewerConfigurationIsFollowedAndAnOlderOneIsNot() {
        assertThat(read.responded(A, new Response.WrongEpoch(NEWER))).isEqualTo(new Step.Moved(NEWER));
        ConfigurationTransition ours = new ConfigurationTransition(null, CONFIGURATION);
        assertThat(read.responded(B, new Response.WrongEpoch(ours))).isEqualTo(new Step.Wait());
    }

    private static Response.Current current(StoredRecord record) {
        return new Response.Current(record.header(), record.body());
    }

    private static Response.Current header(StoredRecord record) {
        return new Response.Current(record.header(), null);
    }
}
