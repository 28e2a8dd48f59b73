package io.kadmos.dht.slot.reconfiguration;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.ReconfigurationVerdict;
import io.kadmos.dht.message.Request.AcceptReconfiguration;
import io.kadmos.dht.message.Request.PrepareReconfiguration;
import io.kadmos.dht.message.Response;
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
import io.kadmos.dht.runtime.FakeLoop;
import io.kadmos.dht.slot.DiskTrust;
import io.kadmos.dht.slot.SlotTable;
import io.kadmos.dht.storage.ManualDisk;
import io.kadmos.dht.storage.NodeMetadata;
import io.kadmos.dht.storage.PlainRows;
import io.kadmos.dht.storage.PromiseCeiling;
import io.kadmos.dht.storage.SlotStates;

class ReconfigurationAcceptorTest {

    private static final Member SELF = new Member(Id.ofNode("c", "self"), new DiskId(1, 1));
    private static final Member OTHER = new Member(Id.ofNode("c", "other"), new DiskId(2, 2));
    private static final Slot SLOT = new Slot(7);
    private static final SlotEpoch FIRST = new SlotEpoch(SLOT, 1);

    private final ManualDisk disk = new ManualDisk();
    private final SlotTable table = table();
    private final ReconfigurationAcceptor acceptor = new ReconfigurationAcceptor(table);
    private final List<ReconfigurationVerdict> verdicts = new ArrayList<>();

    @Test
    void respondsOnlyWhenItsStateIsDurable() {
        prepare(FIRST, 5);
        assertThat(verdicts).isEmpty();
        disk.sync();
        assertThat(verdicts).containsExactly(new ReconfigurationVerdict.Granted(SLOT, null));
    }

    @Test
    void hasNoVoteWithADiskThatWasRolledBack() {
        table.trust().seen(OTHER, 1);
        prepare(FIRST, 5);
        disk.sync();
        assertThat(verdicts).containsExactly(new ReconfigurationVerdict.NoVote(SLOT));
    }

    @Test
    void acceptingSealsAtOnce() {
        accept(FIRST, 5);
        assertThat(table.refusal(FIRST)).contains(new Response.NotActive());
        assertThat(table.state(SLOT).orElseThrow().isUndecided()).isTrue();
    }

    @Test
    void refusesWhatIsBelowItsPromise() {
        prepare(FIRST, 5);
        prepare(FIRST, 4);
        accept(FIRST, 4);
        disk.sync();
        ReconfigurationVerdict preempted = new ReconfigurationVerdict.Preempted(SLOT, Decree.ballot(5, 1));
        assertThat(verdicts).containsExactly(new ReconfigurationVerdict.Granted(SLOT, null), preempted, preempted);
        assertThat(table.refusal(FIRST)).isEmpty();
    }

    @Test
    void reportsALaterProposerWhatItAccepted() {
        accept(FIRST, 5);
        prepare(FIRST, 6);
        disk.sync();
        assertThat(verdicts).last().isEqualTo(new ReconfigurationVerdict.Granted(SLOT, decree(5)));
    }

    @Test
    void hasNoVoteInAnotherEpochAndReportsANewerOne() {
        ConfigurationTransition second = new ConfigurationTransition(new Configuration(1, List.of(SELF)),
                new Configuration(2, List.of(OTHER)));
        table.learn(SLOT, second);
        prepare(FIRST, 5);
        prepare(new SlotEpoch(SLOT, 3), 5);
        disk.sync();
        assertThat(verdicts).containsExactly(new ReconfigurationVerdict.Moved(SLOT, second),
                new ReconfigurationVerdict.NoVote(SLOT));
    }

    @Test
    void anInactiveReplicaVotesOnlyInARecovery() {
        Configuration both = new Configuration(2, List.of(SELF, OTHER));
        table.learn(SLOT, new ConfigurationTransition(new Configuration(1, both.members()), both));
        SlotEpoch second = new SlotEpoch(SLOT, 2);
        prepare(second, 5);
        acceptor.prepare(new PrepareReconfiguration(List.of(second), Decree.recoveryBallot(5, 1)), this::take);
        disk.sync();
        assertThat(verdicts).containsExactly(new ReconfigurationVerdict.NoVote(SLOT),
                new ReconfigurationVerdict.Granted(SLOT, null));
    }

    @Test
    void aRecoverySealsOnlyTheMembersOfItsDecree() {
        acceptor.accept(
                new AcceptReconfiguration(List.of(FIRST), new Decree(Decree.recoveryBallot(5, 1), List.of(OTHER))),
                this::take);
        assertThat(table.state(SLOT).orElseThrow().replica()).isEqualTo(ReplicaState.ACTIVE);
        acceptor.accept(
                new AcceptReconfiguration(List.of(FIRST), new Decree(Decree.recoveryBallot(6, 1), List.of(SELF))),
                this::take);
        assertThat(table.state(SLOT).orElseThrow().replica()).isEqualTo(ReplicaState.SEALED);
    }

    @Test
    void oneRefusedSlotHoldsUpNoOther() {
        Slot other = new Slot(8);
        acceptor.prepare(new PrepareReconfiguration(List.of(new SlotEpoch(SLOT, 3), new SlotEpoch(other, 1)),
                Decree.ballot(5, 1)), this::take);
        disk.sync();
        assertThat(verdicts).containsExactly(new ReconfigurationVerdict.NoVote(SLOT),
                new ReconfigurationVerdict.Granted(other, null));
    }

    private void prepare(SlotEpoch where, long hlc) {
        acceptor.prepare(new PrepareReconfiguration(List.of(where), Decree.ballot(hlc, 1)), this::take);
    }

    private void accept(SlotEpoch where, long hlc) {
        acceptor.accept(new AcceptReconfiguration(List.of(where), decree(hlc)), this::take);
    }

    private void take(Response response) {
        assertThat(response).isInstanceOfSatisfying(Response.ReconfigurationVerdicts.class,
                reply -> verdicts.addAll(reply.verdicts()));
    }

    private static Decree decree(long hlc) {
        return new Decree(Decree.ballot(hlc, 1), List.of(OTHER));
    }

    private static DiskTrust trust() {
        DiskTrust trust = new DiskTrust(SELF, 0);
        trust.seen(OTHER, 0);
        return trust;
    }

    private SlotTable table() {
        PromiseCeiling ceiling = new PromiseCeiling(new NodeMetadata(disk), new FakeLoop());
        SlotTable adopted = new SlotTable(SELF, new SlotStates(disk), PlainRows.of(disk, ceiling, 1 << 20, event -> {}),
                trust());
        adopted.adopt(new BootstrapRecord(List.of(SELF, OTHER), 2, SlotSpace.DEFAULT));
        return adopted;
    }
}
