package io.kadmos.dht.slot.transfer;

import static io.kadmos.dht.register.ThreeReplicaFixture.FIRST_EPOCH;
import static io.kadmos.dht.register.ThreeReplicaFixture.KEY;
import static io.kadmos.dht.register.ThreeReplicaFixture.SLOT;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.dht.event.NodeEvent.Direction;
import io.kadmos.dht.event.NodeEvent.RowsMoved;
import io.kadmos.dht.message.RowDigest;
import io.kadmos.dht.record.RecordCodec;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.register.ThreeReplicaFixture;
import io.kadmos.dht.slot.transfer.SlotTransfer.Pace;
import io.kadmos.dht.slot.transfer.StateTransferMerge.Winner;
import io.kadmos.dht.status.TransferStatus;

class RowFetchTest {

    private final ThreeReplicaFixture trio = new ThreeReplicaFixture();
    private final TransferProgress sent = new TransferProgress();
    private final TransferProgress received = new TransferProgress();
    private final List<StoredRecord> stored = new ArrayList<>();
    private final List<Boolean> outcomes = new ArrayList<>();
    private final StoredRecord held = trio.value(1);

    @BeforeEach
    void theFirstMemberOffersARecord() {
        new TransferServer(trio.first.context, sent).register(trio.first);
        trio.first.hold(KEY, held);
    }

    @Test
    void bothSidesCountTheBytesOfKeyAndRecord() {
        fetch(held, Pace.AT_ONCE);
        trio.pass(ofSeconds(1));
        int bytes = KEY.length() + RecordCodec.size(held);
        assertThat(stored).containsExactly(held);
        assertThat(List.of(sent.status(0), received.status(0))).containsOnly(new TransferStatus(0, 0, 1, bytes));
        assertThat(trio.first.events).containsExactly(new RowsMoved(SLOT.index(), Direction.SENT, 1, bytes));
        assertThat(trio.third.events).containsExactly(new RowsMoved(SLOT.index(), Direction.RECEIVED, 1, bytes));
    }

    @Test
    void aRecordThatIsOlderThanTheListedOneFailsTheFetch() {
        fetch(trio.value(1), Pace.AT_ONCE);
        trio.pass(ofSeconds(1));
        assertThat(stored).isEmpty();
        assertThat(outcomes).containsExactly(false);
    }

    /** The response takes 2 ms. */
    @ParameterizedTest
    @CsvSource({"AT_ONCE, 2", "BELOW_CLIENTS, 4"})
    void onlyAFetchBelowClientsRestsAsLongAsItWaited(Pace pace, int endsAfterMillis) {
        fetch(held, pace);
        trio.pass(ofMillis(endsAfterMillis - 1));
        assertThat(outcomes).isEmpty();
        trio.pass(ofMillis(1));
        assertThat(outcomes).containsExactly(true);
    }

    @Test
    void aFetchEndsOnceIfItsLastRecordIsStoredWhileTheDiskIsBehind() {
        Winner winner = new Winner(new RowDigest(KEY, held.accepted()), trio.first.member);
        new RowFetch(trio.third.context, FIRST_EPOCH, List.of(winner), Pace.AT_ONCE,
                (_, _, done) -> trio.execute(done), (_, _) -> {}).start(outcomes::add);
        trio.third.disk.fallBehind();
        trio.pass(ofMillis(50));
        trio.third.disk.catchUp();
        trio.pass(ofSeconds(1));
        assertThat(outcomes).containsExactly(true);
    }

    private void fetch(StoredRecord listed, Pace pace) {
        Winner winner = new Winner(new RowDigest(KEY, listed.accepted()), trio.first.member);
        new RowFetch(trio.third.context, FIRST_EPOCH, List.of(winner), pace, (_, record, done) -> {
            stored.add(record);
            done.run();
        }, received::moved).start(outcomes::add);
    }
}
