package io.kadmos.dht.slot;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.Decree;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.ReplicaState;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.record.SlotState;
import io.kadmos.dht.runtime.FakeLoop;
import io.kadmos.dht.storage.ManualDisk;
import io.kadmos.dht.storage.NodeMetadata;
import io.kadmos.dht.storage.PlainRows;
import io.kadmos.dht.storage.PromiseCeiling;
import io.kadmos.dht.storage.SlotStates;
import io.kadmos.dht.storage.StorageException;

class SlotTableTest {

    static final Member SELF = new Member(Id.ofNode("c", "self"), new DiskId(1, 1));
    static final Member OTHER = new Member(Id.ofNode("c", "other"), new DiskId(2, 2));
    static final Slot SLOT = new Slot(7);

    private final ManualDisk disk = new ManualDisk();
    private final SlotTable table = tableOn(disk);

    @Test
    void servesNothingBeforeTheClusterHasBootstrapped() {
        assertThat(table.served()).isEmpty();
        assertThat(table.configuration(SLOT)).isEmpty();
        assertThat(table.refusal(new SlotEpoch(SLOT, 1))).contains(new Response.NotActive());
    }

    @Test
    void servesTheSlotsOfWhichItIsAMember() {
        table.adopt(new BootstrapRecord(List.of(SELF, OTHER), 2, SlotSpace.DEFAULT));
        assertThat(table.served()).hasSize(SlotSpace.DEFAULT.count());
        assertThat(table.refusal(new SlotEpoch(SLOT, 1))).isEmpty();
    }

    @Test
    void servesNothingThatItsDiskIsNotTrustedWith() {
        table.adopt(new BootstrapRecord(List.of(SELF, OTHER), 2, SlotSpace.DEFAULT));
        table.trust().seen(OTHER, 1);
        assertThat(table.refusal(new SlotEpoch(SLOT, 1))).contains(new Response.NotActive());
    }

    @Test
    void theOpenSlotsFollowEveryChangeOfAState() {
        assertThat(table.open().epochs()).isEmpty();
        table.adopt(new BootstrapRecord(List.of(SELF, OTHER), 2, SlotSpace.DEFAULT));
        OpenSlots first = table.open();
        assertThat(first.contains(SLOT)).isTrue();
        assertThat(table.stillOpen(first)).isSameAs(first);

        ConfigurationTransition second = transition(2, SELF);
        table.learn(SLOT, second);
        table.activate(SLOT, second, Set.of(), () -> {});
        assertThat(table.open().contains(SLOT)).isFalse();

        disk.sync();
        assertThat(table.open().epochs()).contains(new SlotEpoch(SLOT, 2));
        assertThat(table.stillOpen(first).contains(SLOT)).as("open in another epoch").isFalse();
    }

    @Test
    void noSlotStaysOpenWhenTheDiskProvesToBeRolledBack() {
        table.adopt(new BootstrapRecord(List.of(SELF, OTHER), 2, SlotSpace.DEFAULT));
        OpenSlots before = table.open();
        table.trust().seen(OTHER, 1);
        assertThat(table.stillOpen(before).epochs()).isEmpty();
    }

    @Test
    void noSlotStaysOpenWhenAnotherProcessHasTheDisk() {
        table.adopt(new BootstrapRecord(List.of(SELF, OTHER), 2, SlotSpace.DEFAULT));
        OpenSlots before = table.open();
        table.trust().contested("10.0.0.9:7400");
        assertThat(table.stillOpen(before).epochs()).isEmpty();
    }

    @Test
    void theSameNodeWithAnotherDiskServesNothing() {
        Member coordinatorSelf = new Member(SELF.node(), new DiskId(9, 9));
        table.adopt(new BootstrapRecord(List.of(coordinatorSelf, OTHER), 2, SlotSpace.DEFAULT));
        assertThat(table.served()).isEmpty();
        assertThat(table.refusal(new SlotEpoch(SLOT, 1))).contains(new Response.NotActive());
    }

    @Test
    void rejectsOtherEpochsAndReturnsItsTransitionForOlderOnes() {
        table.adopt(new BootstrapRecord(List.of(SELF, OTHER), 2, SlotSpace.DEFAULT));
        ConfigurationTransition third = transition(3, OTHER);
        table.learn(SLOT, third);
        assertThat(table.refusal(new SlotEpoch(SLOT, 1))).contains(new Response.WrongEpoch(third));
        assertThat(table.refusal(new SlotEpoch(SLOT, 4))).contains(new Response.NotActive());
        assertThat(table.served()).doesNotContain(SLOT);
    }

    @Test
    void neverGoesBackToAnOlderConfiguration() {
        table.adopt(new BootstrapRecord(List.of(SELF, OTHER), 2, SlotSpace.DEFAULT));
        ConfigurationTransition third = transition(3, OTHER);
        table.learn(SLOT, third);
        table.learn(SLOT, transition(2, SELF));
        assertThat(table.configuration(SLOT)).contains(third.current());
    }

    @Test
    void aSlotBeyondTheSpaceIsNotServed() {
        table.adopt(new BootstrapRecord(List.of(SELF), 1, SlotSpace.DEFAULT));
        Slot beyond = new Slot(SlotSpace.DEFAULT.count());
        table.learn(beyond, transition(2, SELF));
        assertThat(table.refusal(new SlotEpoch(beyond, 1))).contains(new Response.NotActive());
    }

    @Test
    void servesANewEpochOnlyWhenItsRowsAreCompleteAndDurable() {
        table.adopt(new BootstrapRecord(List.of(SELF, OTHER), 2, SlotSpace.DEFAULT));
        ConfigurationTransition second = transition(2, SELF);
        table.learn(SLOT, second);
        assertThat(table.refusal(new SlotEpoch(SLOT, 2))).contains(new Response.NotActive());
        table.activate(SLOT, second, Set.of(), () -> {});
        assertThat(table.refusal(new SlotEpoch(SLOT, 2))).contains(new Response.NotActive());
        disk.sync();
        assertThat(table.refusal(new SlotEpoch(SLOT, 2))).isEmpty();
    }

    @Test
    void doesNotActivateAnEpochThatEndedMeanwhile() {
        table.adopt(new BootstrapRecord(List.of(SELF, OTHER), 2, SlotSpace.DEFAULT));
        ConfigurationTransition second = transition(2, SELF);
        table.learn(SLOT, second);
        table.activate(SLOT, second, Set.of(), () -> {});
        table.learn(SLOT, transition(3, SELF, OTHER));
        disk.sync();
        assertThat(table.state(SLOT).map(SlotState::isActive)).contains(false);
        assertThat(reloaded(disk).state(SLOT)).isEqualTo(table.state(SLOT));
    }

    @Test
    void anActivationDoesNotOverwriteAnEpochLearnedWhileItsRowsWereLoading() {
        table.adopt(new BootstrapRecord(List.of(SELF, OTHER), 2, SlotSpace.DEFAULT));
        ConfigurationTransition second = transition(2, SELF);
        table.learn(SLOT, second);
        disk.keepNextResponse();
        table.activate(SLOT, second, Set.of(Key.of("obsolete")), () -> {});
        ConfigurationTransition third = transition(3, OTHER);
        table.learn(SLOT, third);
        disk.reply();
        disk.sync();
        assertThat(reloaded(disk).state(SLOT).map(SlotState::transition)).contains(third);
        assertThat(reloaded(disk).state(SLOT)).isEqualTo(table.state(SLOT));
        assertThat(table.isActivating(SLOT)).isFalse();
    }

    /** A recovery contacts every node, so it can change the state of a replica within one epoch. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anActivationDoesNotOverwriteAConcurrentRecoveryDecree(boolean whileRowsAreLoading) {
        table.adopt(new BootstrapRecord(List.of(SELF, OTHER), 2, SlotSpace.DEFAULT));
        ConfigurationTransition second = transition(2, SELF);
        table.learn(SLOT, second);
        Runnable recover = () -> table.replace(Map.of(SLOT, table.state(SLOT).orElseThrow()
                .recovering(new Decree(new Ballot(1, 5, 5), List.of(SELF)), SELF)), () -> {});
        disk.keepNextResponse();
        table.activate(SLOT, second, Set.of(Key.of("obsolete")), () -> {});
        (whileRowsAreLoading ? List.of(recover, disk::reply) : List.of(disk::reply, recover)).forEach(Runnable::run);
        disk.sync();
        assertThat(table.state(SLOT).map(SlotState::replica)).contains(ReplicaState.SEALED);
        assertThat(reloaded(disk).state(SLOT)).isEqualTo(table.state(SLOT));
    }

    @Test
    void aLearnedTransitionKeepsTheOldEpochSealedAfterARestart() {
        table.adopt(new BootstrapRecord(List.of(SELF, OTHER), 2, SlotSpace.DEFAULT));
        table.learn(SLOT, transition(2, SELF, OTHER));
        disk.sync();
        SlotState state = reloaded(disk).state(SLOT).orElseThrow();
        assertThat(state.replica()).isEqualTo(ReplicaState.SEALED);
        assertThat(state.replicaEpoch()).isEqualTo(1);
        assertThat(state.current().epoch()).isEqualTo(2);
    }

    @Test
    void reportsWhichSlotsChange() {
        List<Slot> changed = new ArrayList<>();
        table.onChange(changed::add);
        table.adopt(new BootstrapRecord(List.of(SELF, OTHER), 2, SlotSpace.DEFAULT));
        assertThat(changed).hasSize(SlotSpace.DEFAULT.count()).contains(SLOT);
        changed.clear();
        ConfigurationTransition second = transition(2, SELF);
        table.learn(SLOT, second);
        assertThat(changed).containsExactly(SLOT);
        table.activate(SLOT, second, Set.of(), () -> {});
        disk.sync();
        assertThat(changed).containsExactly(SLOT, SLOT);
    }

    @Test
    void activatesAnEpochOnce() {
        table.adopt(new BootstrapRecord(List.of(SELF, OTHER), 2, SlotSpace.DEFAULT));
        ConfigurationTransition second = transition(2, SELF);
        table.learn(SLOT, second);
        AtomicInteger active = new AtomicInteger();
        table.activate(SLOT, second, Set.of(), active::incrementAndGet);
        table.activate(SLOT, second, Set.of(), active::incrementAndGet);
        assertThat(table.isActivating(SLOT)).isTrue();
        disk.sync();
        assertThat(active).hasValue(1);
        assertThat(table.isActivating(SLOT)).isFalse();
    }

    @Test
    void theNumberOfOtherMembersIsUnknownBeforeTheBootstrap() {
        assertThat(table.otherMembers()).isEmpty();
        table.adopt(new BootstrapRecord(List.of(SELF), 1, new SlotSpace(3)));
        assertThat(table.otherMembers()).hasValue(0);
    }

    @Test
    void aSlotThatItHandsOverIsForeignAndMoving() {
        table.adopt(new BootstrapRecord(List.of(SELF, OTHER), 2, new SlotSpace(3)));
        table.learn(SLOT, transition(2, OTHER));
        assertThat(table.foreign()).containsExactly(SLOT);
        assertThat(table.moving()).containsExactly(SLOT);
        assertThat(table.count(configuration -> configuration.contains(SELF))).isEqualTo(7);
    }

    @Test
    void aSlotThatItTakesOverIsMoving() {
        table.adopt(new BootstrapRecord(List.of(OTHER), 1, new SlotSpace(3)));
        table.learn(SLOT, transition(3, SELF));
        assertThat(table.moving()).containsExactly(SLOT);
    }

    @Test
    void theOpenSlotsHaveTheDigestThatTheRosterExpects() {
        table.adopt(new BootstrapRecord(List.of(SELF), 1, new SlotSpace(3)));
        assertThat(table.roster().duties()).extracting(Roster.Duty::digest).containsExactly(table.open().digest());
    }

    @Test
    void theRosterUsesTheDiskWithMoreSlotsWhenANodeHasTwo() {
        table.adopt(new BootstrapRecord(List.of(OTHER), 1, new SlotSpace(3)));
        table.learn(SLOT, transition(2, new Member(OTHER.node(), new DiskId(9, 9))));
        assertThat(table.roster().ofNodes().values()).extracting(Roster.Duty::member).containsExactly(OTHER);
    }

    @Test
    void noChangeOfTrustHidesAnotherFromTheOpenSlots() {
        List<Consumer<DiskTrust>> changes = List.of(DiskTrust::trustAsSoleReplica, trust -> trust.excuse(OTHER),
                trust -> trust.seen(OTHER, 0));
        assertThat(changes).allSatisfy(change -> {
            SlotTable fresh = tableOn(disk);
            fresh.adopt(new BootstrapRecord(List.of(SELF, OTHER), 2, new SlotSpace(3)));
            OpenSlots before = fresh.open();
            change.accept(fresh.trust());
            fresh.trust().contested("10.0.0.9:7400");
            assertThat(fresh.stillOpen(before).epochs()).isEmpty();
        });
    }

    static SlotTable reloaded(ManualDisk disk) {
        SlotTable again = tableOn(disk);
        List<Optional<StorageException>> ended = new ArrayList<>();
        again.load(ended::add);
        assertThat(ended).containsExactly(Optional.empty());
        again.adopt(new BootstrapRecord(List.of(SELF, OTHER), 2, SlotSpace.DEFAULT));
        return again;
    }

    static SlotTable tableOn(ManualDisk disk) {
        NodeMetadata metadata = new NodeMetadata(disk);
        PromiseCeiling ceiling = new PromiseCeiling(metadata, new FakeLoop());
        return new SlotTable(SELF, new SlotStates(disk), PlainRows.of(disk, ceiling, 1 << 20, event -> {}),
                trust());
    }

    private static DiskTrust trust() {
        DiskTrust trust = new DiskTrust(SELF, 0);
        trust.seen(OTHER, 0);
        trust.trustAsSoleReplica();
        return trust;
    }

    static ConfigurationTransition transition(int epoch, Member... members) {
        return new ConfigurationTransition(new Configuration(epoch - 1, List.of(SELF, OTHER)),
                new Configuration(epoch, List.of(members)));
    }
}
