package io.kadmos.dht.record;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Id;

class SlotStateTest {

    private static final Member SELF = new Member(new Id(1, 2, 3), new DiskId(4, 5));
    private static final Configuration FIRST = new Configuration(1, List.of(SELF));
    private static final ConfigurationTransition SECOND = new ConfigurationTransition(FIRST,
            new Configuration(2, List.of(SELF)));
    private static final ConfigurationTransition THIRD = new ConfigurationTransition(SECOND.current(),
            new Configuration(3, List.of(SELF)));

    @Test
    void aSealedReplicaIsUndecidedUntilItKnowsWhatFollows() {
        SlotState active = SlotState.first(FIRST, SELF);
        SlotState sealed = active.accepting(new Decree(Decree.ballot(1, 1), FIRST.members()));
        assertThat(active.isUndecided()).isFalse();
        assertThat(sealed.isUndecided()).isTrue();
        assertThat(sealed.learning(SECOND).isUndecided()).isFalse();
    }

    @Test
    void aSealedReplicaHandsItsRowsToTheNextEpochOnly() {
        SlotState active = SlotState.first(FIRST, SELF);
        SlotState sealed = active.learning(SECOND);
        assertThat(active.isSealedFor(SECOND)).isFalse();
        assertThat(sealed.isSealedFor(SECOND)).isTrue();
        assertThat(sealed.isSealedFor(THIRD)).isFalse();
        assertThat(sealed.isSealedFor(new ConfigurationTransition(null, FIRST))).isFalse();
    }

    @Test
    void aReplicaThatMissedAnEpochHandsNothingOver() {
        SlotState active = SlotState.first(FIRST, SELF);
        assertThat(active.learning(THIRD).replica()).isEqualTo(ReplicaState.INACTIVE);
        assertThat(active.learning(SECOND).learning(THIRD).replica()).isEqualTo(ReplicaState.INACTIVE);
    }

    @Test
    void aNodeThatARecoveryDoesNotChooseKeepsTheDecreeAndHandsNothingOver() {
        Member other = new Member(new Id(6, 7, 8), new DiskId(9, 9));
        Decree decree = new Decree(Decree.recoveryBallot(1, 1), List.of(SELF));
        SlotState state = SlotState.first(FIRST, other).recovering(decree, other);
        assertThat(state.accepted()).isEqualTo(decree);
        assertThat(state.replica()).isEqualTo(ReplicaState.INACTIVE);
    }
}
