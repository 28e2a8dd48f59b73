package io.kadmos.dht.register.upkeep;

import static io.kadmos.dht.register.ThreeReplicaFixture.KEY;
import static io.kadmos.dht.register.ThreeReplicaFixture.SECOND_EPOCH;
import static io.kadmos.dht.register.ThreeReplicaFixture.SLOT;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.message.Request.CompareSlots;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.Response.DifferingSlots;
import io.kadmos.dht.message.SlotDigest;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.register.ReplicaFixture;
import io.kadmos.dht.register.ThreeReplicaFixture;
import io.kadmos.dht.slot.transfer.LoneReplica;
import io.kadmos.dht.storage.ConfirmedSlots;

/** Tests what equal digests prove (protocol.md R33, R34). */
class EqualSlotsTest {

    private final ThreeReplicaFixture trio = new ThreeReplicaFixture();
    private final StoredRecord older = trio.value(1);
    private final ConfirmedSlots confirmed = trio.first.replica.rows().confirmedSlots();

    @BeforeEach
    void inheritARecord() {
        trio.allHold(KEY, older);
        trio.beginSecondEpoch();
    }

    @Test
    void confirmsOnlyRecordsThatAreReadAfterAllMembersWereEqual() {
        compareWith(trio.second);
        compareWith(trio.second);
        long before = confirmed.now();
        assertThat(confirmed.confirms(SECOND_EPOCH, older.accepted(), before)).isFalse();

        compareWith(trio.third);

        assertThat(confirmed.confirms(SECOND_EPOCH, older.accepted(), confirmed.now())).isTrue();
        assertThat(confirmed.confirms(SECOND_EPOCH, older.accepted(), before)).isFalse();
        assertThat(confirmed.confirms(new SlotEpoch(SLOT, 3), older.accepted(), confirmed.now())).isFalse();
    }

    @Test
    void aResponseOfAnOlderVersionConfirmsNothing() {
        trio.third.on(CompareSlots.class, (_, _, reply) -> reply.accept(new DifferingSlots(List.of())));

        compareWith(trio.second);
        compareWith(trio.third);

        assertThat(confirmed.confirms(SECOND_EPOCH, older.accepted(), confirmed.now())).isFalse();
    }

    @Test
    void aSlotThatIsServedInAnotherEpochIsNotEqual() {
        assertThat(trio.second.ask(comparison(new SlotEpoch(SLOT, 3)))).containsExactly(new DifferingSlots(List.of()));
    }

    @Test
    void aSlotIsReportedEqualOnlyAfterASync() {
        List<Response> responses = new ArrayList<>();
        trio.second.handle(comparison(SECOND_EPOCH), LoneReplica.OTHER_CONTACT, responses::add);
        assertThat(responses).isEmpty();

        trio.second.disk.sync();

        assertThat(responses).containsExactly(new DifferingSlots(List.of(), List.of(SLOT)));
    }

    private CompareSlots comparison(SlotEpoch where) {
        return new CompareSlots(List.of(new SlotDigest(where, trio.first.replica.rows().digest(SLOT))), true);
    }

    private void compareWith(ReplicaFixture other) {
        new EqualSlots(trio.first.replica, trio.first.gateway().gateway().members()).confirm(other.member,
                List.of(SECOND_EPOCH));
        trio.pass(Duration.ofSeconds(1));
    }
}
