package io.kadmos.dht.slot.rollback;

import static io.kadmos.dht.slot.rollback.RollbackFixture.SELF;
import static io.kadmos.dht.slot.rollback.RollbackFixture.STARTED_WITH;
import static io.kadmos.dht.slot.rollback.RollbackFixture.member;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.message.Request.CompareDisk;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.runtime.Disk.Edit;
import io.kadmos.dht.storage.NodeMetadata;

/** Tests which verifiers a node queries about its disk, which it notifies, and how it responds as a verifier. */
class RollbackDetectorTest {

    private static final Member ONE = member("one", 2);
    private static final Member TWO = member("two", 3);
    private static final Member JOINER = member("newcomer", 4);
    private static final SlotSpace SLOTS = new SlotSpace(1);
    private static final Response SAW_NO_MORE = new Response.DiskSeen(STARTED_WITH);

    private final RollbackFixture node = new RollbackFixture();

    @Test
    void asksEachOtherMemberUntilItHasResponded() {
        begin(SELF, ONE, TWO);
        node.reply(ONE, new Response.Busy());
        assertThat(node.nextRequests()).isEqualTo(Map.of(ONE.disk(), STARTED_WITH, TWO.disk(), STARTED_WITH));
        node.reply(ONE, SAW_NO_MORE);
        assertThat(node.nextRequests()).containsOnlyKeys(ONE.disk(), TWO.disk());
        node.silent.add(TWO);
        assertThat(node.nextRequests()).doesNotContainKey(TWO.disk());
    }

    @Test
    void reportsAHigherWatermarkAndStopsAsking() {
        begin(SELF, ONE, TWO);
        node.reply(ONE, new Response.DiskSeen(STARTED_WITH + 1));
        node.nextRequests();
        assertThat(node.contradictions).isEqualTo(Map.of(ONE, STARTED_WITH + 1));
        assertThat(node.nextRequests()).isEmpty();
        assertThat(node.responseTo(TWO, new CompareDisk(SELF.disk(), TWO.disk(), 1))).isEqualTo(new Response.Busy());
    }

    @Test
    void aVerifierThatReturnsNoWatermarkDoesNotConfirmTheDisk() {
        begin(SELF, ONE);
        node.reply(ONE, new Response.Disagrees("has another disk by now"));
        node.nextRequests();
        assertThat(isTrustedAmong(SELF, ONE)).isFalse();
    }

    @Test
    void sendsItsWriteSequenceNumberToItsVerifiers() {
        begin(SELF, ONE, TWO);
        node.reply(ONE, SAW_NO_MORE);
        node.nextRequests();
        write();
        long edits = node.disk.durableEdits();
        assertThat(node.nextRequests()).isEqualTo(Map.of(ONE.disk(), edits, TWO.disk(), STARTED_WITH));
        assertThat(node.nextRequests()).as("nothing new").containsEntry(ONE.disk(), edits);
    }

    /** Otherwise, two nodes would write forever, each in response to the other's write. */
    @Test
    void doesNotAnnounceWritesOfPeerWatermarks() {
        begin(SELF, ONE);
        node.reply(ONE, SAW_NO_MORE);
        node.nextRequests();
        Map<DiskId, Long> reported = node.nextRequests();
        node.responseTo(ONE, new CompareDisk(SELF.disk(), ONE.disk(), 1));
        long before = node.disk.durableEdits();
        node.nextRequests();
        assertThat(node.disk.durableEdits()).isGreaterThan(before);
        assertThat(node.nextRequests()).isNotEmpty().isEqualTo(reported);
    }

    @Test
    void aWatermarkAboveItsOwnSequenceNumberIsARollbackAtAnyTime() {
        begin(SELF, ONE);
        node.reply(ONE, SAW_NO_MORE);
        node.nextRequests();
        LongStream.rangeClosed(0, STARTED_WITH).forEach(_ -> write());
        long edits = node.disk.durableEdits();
        node.reply(ONE, new Response.DiskSeen(edits));
        node.nextRequests();
        assertThat(node.contradictions).isEmpty();
        node.reply(ONE, new Response.DiskSeen(edits + 1));
        node.nextRequests();
        assertThat(node.contradictions).isEqualTo(Map.of(ONE, edits + 1));
        assertThat(isTrustedAmong(SELF, ONE)).isFalse();
    }

    @Test
    void asksANewMemberAtOnceAndDoesNotWaitForIt() {
        begin(SELF, ONE, TWO);
        node.reply(ONE, SAW_NO_MORE);
        node.nextRequests();
        change(0, SELF, TWO, JOINER);
        assertThat(isTrustedAmong(SELF, JOINER)).isTrue();
        assertThat(isTrustedAmong(SELF, TWO)).as("one that it still waits for").isFalse();
        node.loop.run();
        assertThat(node.requests()).containsKey(JOINER.disk());
        change(1, SELF, TWO);
        node.loop.run();
        assertThat(node.requests()).as("no member is new").isEmpty();
    }

    @Test
    void aNodeThatWasAloneDoesNotWaitForItsFirstJoiner() {
        begin(SELF);
        node.trust.trustAsSoleReplica();
        change(0, SELF, JOINER);
        assertThat(isTrustedAmong(SELF, JOINER)).isTrue();
    }

    /** The next members accept the node's rows only if the previous members trust its disk. */
    @Test
    void asksTheMembersOfASlotUntilItIsHandedOver() {
        begin(SELF, ONE);
        slots().forEach(slot -> change(slot.index(), TWO));
        node.nextRequests();
        assertThat(node.nextRequests()).containsOnlyKeys(ONE.disk());
        slots().forEach(slot -> node.table
                .replace(Map.of(slot, node.table.state(slot).orElseThrow().retired()), () -> {}));
        node.nextRequests();
        assertThat(node.nextRequests()).isEmpty();
    }

    /** Too few members respond to the node, and then the unresponsive members are replaced. */
    @Test
    void isConfirmedWhenNoSlotNeedsMoreResponses() {
        begin(SELF, ONE, TWO, member("three", 5));
        node.reply(ONE, SAW_NO_MORE);
        node.nextRequests();
        slots().forEach(slot -> change(slot.index(), SELF, ONE));
        node.nextRequests();
        write();
        assertThat(node.nextRequests()).containsEntry(ONE.disk(), node.disk.durableEdits());
    }

    @Test
    void verifiesOnlyRequestsThatNameItsOwnDisk() {
        CompareDisk request = new CompareDisk(SELF.disk(), ONE.disk(), 5);
        assertThat(node.responseTo(ONE, request)).as("before it knows its marks").isEqualTo(new Response.Busy());
        begin(SELF, ONE);
        assertThat(node.responseTo(ONE, new CompareDisk(new DiskId(9, 9), ONE.disk(), 5)))
                .isInstanceOf(Response.Disagrees.class);
        assertThat(node.responseTo(ONE, request)).isEqualTo(new Response.DiskSeen(0));
        assertThat(node.responseTo(ONE, request)).isEqualTo(new Response.DiskSeen(5));
    }

    /** The disk may have been rolled back to its initial state. */
    @Test
    void aDiskWithoutKnownPeersWaitsForTheInitialMembers() {
        node.trust.trustAsSoleReplica();
        begin(SELF, ONE, TWO);
        assertThat(isTrustedAmong(SELF, ONE)).isFalse();
    }

    @Test
    void aJoinerWaitsForTheMembersThatItJoins() {
        node.trust.trustAsSoleReplica();
        begin(ONE, TWO);
        change(0, SELF, ONE, TWO);
        assertThat(isTrustedAmong(SELF, ONE)).isFalse();
    }

    @Test
    void aConfirmedDiskWaitsForUnknownNodesWithWhomItIsSaidToHaveSharedASlot() {
        begin(SELF, ONE);
        node.reply(ONE, SAW_NO_MORE);
        node.nextRequests();
        node.table.learn(new Slot(0), new ConfigurationTransition(new Configuration(7, List.of(SELF, TWO)),
                new Configuration(8, List.of(SELF, TWO, JOINER))));
        assertThat(isTrustedAmong(SELF, JOINER)).isFalse();
    }

    @Test
    void aLateContradictionTakesTheConfirmationBackForTheNextStart() {
        begin(SELF, ONE, TWO);
        node.reply(ONE, SAW_NO_MORE);
        node.nextRequests();
        LongStream.rangeClosed(0, STARTED_WITH).forEach(_ -> write());
        node.reply(TWO, new Response.DiskSeen(STARTED_WITH + 1));
        node.nextRequests();
        node.disk.sync();

        NodeMetadata next = new NodeMetadata(node.disk);
        next.load(_ -> {});
        node.nextRequests();

        assertThat(next.unconfirmedEdits()).isEqualTo(STARTED_WITH);
    }

    /** The member that confirmed may have been offline since the snapshot, and replaced long ago. */
    @Test
    void amongThreeMembersAJoinerCountsOnlyWhenItHasConfirmed() {
        begin(SELF, ONE, TWO);
        node.reply(ONE, SAW_NO_MORE);
        node.nextRequests();
        change(0, SELF, TWO, JOINER);
        assertThat(isTrustedAmong(SELF, TWO, JOINER)).isFalse();
        node.reply(JOINER, SAW_NO_MORE);
        node.nextRequests();
        assertThat(isTrustedAmong(SELF, TWO, JOINER)).isTrue();
    }

    @Test
    void aDiskThatIsUnverifiedInAnotherSlotWaitsForAJoiner() {
        begin(SELF, ONE, TWO, member("three", 5));
        node.reply(ONE, SAW_NO_MORE);
        change(0, SELF, ONE);
        node.nextRequests();
        assertThat(isTrustedAmong(SELF, ONE)).isTrue();
        change(0, SELF, JOINER);
        assertThat(isTrustedAmong(SELF, JOINER)).isFalse();
    }

    @Test
    void asksAtOnceWhenANodeComesBack() {
        begin(SELF, ONE);
        node.nextRequests();
        node.verifiers.entered(NodeState.SUSPECT);
        assertThat(node.requests()).isEmpty();
        node.verifiers.entered(NodeState.ACTIVE);
        assertThat(node.requests()).containsOnlyKeys(ONE.disk());
    }

    private void begin(Member... members) {
        node.table.adopt(new BootstrapRecord(List.of(members), members.length, SLOTS));
        node.verifiers.start();
    }

    private void change(int slot, Member... members) {
        Configuration present = node.table.configuration(new Slot(slot)).orElseThrow();
        node.table.learn(new Slot(slot),
                new ConfigurationTransition(present, new Configuration(present.epoch() + 1, List.of(members))));
    }

    private boolean isTrustedAmong(Member... members) {
        return node.trust.covers(new Configuration(1, List.of(members)));
    }

    private static Stream<Slot> slots() {
        return IntStream.range(0, SLOTS.count()).mapToObj(Slot::new);
    }

    private void write() {
        node.disk.write(List.of(new Edit(new byte[]{'x'}, new byte[1])), () -> {});
        node.disk.sync();
    }
}
