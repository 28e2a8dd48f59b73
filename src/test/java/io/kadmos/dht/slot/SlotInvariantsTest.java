package io.kadmos.dht.slot;

import static io.kadmos.dht.slot.SlotTableTest.OTHER;
import static io.kadmos.dht.slot.SlotTableTest.SELF;
import static io.kadmos.dht.slot.SlotTableTest.SLOT;
import static io.kadmos.dht.slot.SlotTableTest.reloaded;
import static io.kadmos.dht.slot.SlotTableTest.tableOn;
import static io.kadmos.dht.slot.SlotTableTest.transition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.Decree;
import io.kadmos.dht.record.ReplicaState;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.record.SlotState;
import io.kadmos.dht.runtime.InvariantError;
import io.kadmos.dht.storage.ManualDisk;

/** The changes that a {@link SlotTable} rejects as bugs (protocol.md §12.5). */
class SlotInvariantsTest {

    private final ManualDisk disk = new ManualDisk();
    private final SlotTable table = tableOn(disk);

    @Test
    void loweringTheEpochIsFatalAndChangesNothing() {
        SlotState first = adopted();
        table.learn(SLOT, transition(2, SELF));

        assertThatThrownBy(() -> replace(first)).isInstanceOf(InvariantError.class)
                .hasMessage("slot 7: the epoch would fall from 2 to 1");
        disk.sync();
        assertThat(reloaded(disk).configuration(SLOT)).contains(transition(2, SELF).current());
    }

    @Test
    void loweringTheReconfigurationPromiseIsFatal() {
        SlotState first = adopted();
        replace(first.promising(Ballot.ceiling(1, 2)));

        assertThatThrownBy(() -> replace(first.promising(Ballot.ceiling(1, 1)))).isInstanceOf(InvariantError.class)
                .hasMessageContaining("reconfiguration ballot would fall");
    }

    @Test
    void writingToOrReopeningASealedReplicaIsFatal() {
        SlotState first = adopted();
        table.checkWritable(SLOT, 1);
        replace(first.accepting(new Decree(Ballot.ceiling(1, 1), List.of(OTHER))));

        assertThatThrownBy(() -> table.checkWritable(SLOT, 1)).isInstanceOf(InvariantError.class)
                .hasMessageContaining("SEALED in epoch 1");
        assertThatThrownBy(() -> replace(first)).isInstanceOf(InvariantError.class)
                .hasMessageContaining("sealed epoch 1 would serve again");
    }

    @Test
    void activatingAReplicaOfANonMemberIsFatalAndChangesNothing() {
        adopted();
        ConfigurationTransition second = transition(2, OTHER);
        table.learn(SLOT, second);

        assertThatThrownBy(() -> table.activate(SLOT, second, Set.of(), () -> {})).isInstanceOf(InvariantError.class)
                .hasMessage("slot 7: a node that is not a member would serve epoch 2");
        disk.sync();
        assertThat(reloaded(disk).state(SLOT).map(SlotState::replica)).contains(ReplicaState.SEALED);
    }

    @Test
    void activatingAnActiveReplicaIsFatal() {
        SlotState first = adopted();

        assertThatThrownBy(() -> table.activate(SLOT, first.transition(), Set.of(), () -> {}))
                .isInstanceOf(InvariantError.class).hasMessageContaining("would replace the rows that serve epoch 1");
    }

    @Test
    void servingANewEpochWithoutAnActivationIsFatal() {
        SlotState next = adopted().learning(transition(2, SELF));

        assertThatThrownBy(() -> replace(next.activated())).isInstanceOf(InvariantError.class)
                .hasMessage("slot 7: epoch 2 would serve without a state transfer");
    }

    @Test
    void stayingActiveInAnEpochThatHasEndedIsFatal() {
        adopted();

        assertThatThrownBy(() -> replace(new SlotState(transition(2, SELF), ReplicaState.ACTIVE, 1, null, null)))
                .isInstanceOf(InvariantError.class).hasMessage("slot 7: epoch 1 would serve after epoch 2 is known");
    }

    @Test
    void changingTheMembersWithinAnEpochIsFatal() {
        adopted();

        assertThatThrownBy(() -> replace(SlotState.first(new Configuration(1, List.of(SELF)), SELF)))
                .isInstanceOf(InvariantError.class).hasMessage("slot 7: the members of epoch 1 would change");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void retiringBeforeTheNextEpochIsKnownIsFatal(boolean sealed) {
        SlotState first = adopted();
        SlotState state = sealed ? first.accepting(new Decree(Ballot.ceiling(1, 1), List.of(OTHER))) : first;
        replace(state);

        assertThatThrownBy(() -> replace(state.retired())).isInstanceOf(InvariantError.class)
                .hasMessage("slot 7: the replica of epoch 1 would retire before the next epoch is known");
    }

    private SlotState adopted() {
        table.adopt(new BootstrapRecord(List.of(SELF, OTHER), 2, SlotSpace.DEFAULT));
        return table.state(SLOT).orElseThrow();
    }

    private void replace(SlotState state) {
        table.replace(Map.of(SLOT, state), () -> {});
    }
}
