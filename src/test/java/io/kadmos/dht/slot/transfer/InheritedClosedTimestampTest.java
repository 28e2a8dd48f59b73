package io.kadmos.dht.slot.transfer;

import static io.kadmos.dht.register.ThreeReplicaFixture.KEY;
import static io.kadmos.dht.register.ThreeReplicaFixture.SECOND_EPOCH;
import static io.kadmos.dht.register.ThreeReplicaFixture.SLOT;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.message.Request.Accept;
import io.kadmos.dht.message.Request.ListKeys;
import io.kadmos.dht.message.Request.WatchKeys;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.ChangePoint;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.KeyEntry;
import io.kadmos.dht.record.KeyPrefixes;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.register.ReplicaFixture;
import io.kadmos.dht.register.coordinator.write.Samples;

/**
 * Tests a subscriber that got its resume position from a slot's previous member, and resumes after a joining replica
 * has taken over the slot (protocol.md R22).
 */
class InheritedClosedTimestampTest {

    private final Handover handover = new Handover(new SlotSpace(1));
    private final ReplicaFixture joiner = handover.joiner;
    private final long now = joiner.context.clock().latest();

    @Test
    void theJoinerAcceptsNothingLongBeforeThePosition() {
        long position = positionOfTheGiver();
        moveTheSlot();
        assertThat(accept(position - HybridClock.span(ChangePoint.LATENESS) - 1))
                .isInstanceOf(Response.Preempted.class);
        assertThat(accept(position)).isInstanceOf(Response.Accepted.class);
    }

    @Test
    void aJoinerThatIsFarBehindThePositionTakesWritesAndListsThem() {
        handover.giver.context.clock().resume(now + HybridClock.span(Duration.ofDays(17)));
        long position = positionOfTheGiver();
        moveTheSlot();
        assertThat(accept(now)).isInstanceOf(Response.Accepted.class);
        assertThat(changedSince(position)).extracting(KeyEntry::key).containsExactly(KEY);
        joiner.context.clock().resume(position + 1);
        assertThat(changedSince(position)).extracting(KeyEntry::key).containsExactly(KEY);
        assertThat(changedSince(position + 1)).isEmpty();
    }

    private long positionOfTheGiver() {
        WatchKeys request = new WatchKeys(ChangePoint.NONE, KeyPrefixes.covering(List.of(Bytes.EMPTY)), 0);
        long until = ((Response.KeysChanged) handover.giver.ask(request).getFirst()).changes().until();
        joiner.context.clock().observe(until);
        return until;
    }

    private void moveTheSlot() {
        joiner.context.rows().keyOrder().start(handover.trio, 1);
        joiner.context.table().onChange(new StateTransfers(joiner.context, new TransferProgress(), _ -> {})::changed);
        handover.appoint(SLOT, 2);
        handover.trio.pass(Duration.ofSeconds(1));
    }

    private Response accept(long reading) {
        return joiner.ask(new Accept(SECOND_EPOCH, KEY,
                Samples.record(new Ballot(2, reading, 7), 1, "value", RecordHeader.NEVER))).getFirst();
    }

    private List<KeyEntry> changedSince(long reading) {
        return ((Response.KeysListed) joiner.ask(new ListKeys(KeyRange.of("", ""), 10, 0, reading)).getFirst())
                .rows();
    }
}
