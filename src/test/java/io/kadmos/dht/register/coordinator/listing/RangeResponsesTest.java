package io.kadmos.dht.register.coordinator.listing;

import static io.kadmos.dht.register.coordinator.ScriptedGateway.KEY;
import static io.kadmos.dht.register.coordinator.ScriptedGateway.listed;
import static io.kadmos.dht.register.coordinator.ScriptedGateway.row;
import static io.kadmos.dht.register.coordinator.write.Samples.A;
import static io.kadmos.dht.register.coordinator.write.Samples.B;
import static io.kadmos.dht.register.coordinator.write.Samples.C;
import static io.kadmos.dht.register.coordinator.write.Samples.EPOCH;
import static io.kadmos.dht.register.coordinator.write.Samples.TIME;
import static io.kadmos.dht.register.coordinator.write.Samples.record;
import static io.kadmos.dht.register.coordinator.write.Samples.tombstone;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Response.KeysListed;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.KeyEntry;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.register.coordinator.ScriptedGateway;
import io.kadmos.dht.register.coordinator.listing.RangeResponses.Candidate;
import io.kadmos.dht.register.coordinator.listing.RangeResponses.Merged;
import io.kadmos.dht.slot.SlotTable;

class RangeResponsesTest {

    private static final StoredRecord VALUE = record(1, "v");

    private final SlotTable table = ScriptedGateway.bootstrapped().context.table();
    private final RangeResponses responses = new RangeResponses(table, KeyRange.of("", "/"), false);

    @Test
    void aResponseCountsOnlyForTheSlotsThatItsNodeServedInTheKnownEpoch() {
        List<SlotEpoch> served = List.of(new SlotEpoch(new Slot(0), EPOCH), new SlotEpoch(new Slot(1), EPOCH - 1));
        take(listed(), A);
        take(new KeysListed(served, List.of(), null), B);
        assertThat(responses.missing()).containsExactly(new Slot(1));
    }

    @Test
    void aKeyAtThePointWhereAResponseEndsIsLeftForLater() {
        Bytes point = Bytes.wrap(Key.of("a0").utf8());
        take(new KeysListed(null, List.of(row("a/1", VALUE)), point), A, B);
        take(listed(row("a/1", VALUE), row("a0", VALUE)), C);
        assertThat(responses.merge(10).candidates()).map(Candidate::key).containsExactly(Key.of("a/1"));
        assertThat(responses.merge(10).until()).isEqualTo(point);
    }

    @Test
    void aFolderCountsAsOneWhicheverOfItsKeysTheNodesReport() {
        take(listed(row("a/1", VALUE), row("b", VALUE)), A, B);
        take(listed(row("a/2", VALUE), row("b", VALUE)), C);
        assertThat(responses.merge(2).candidates()).map(Candidate::key).containsExactly(Key.of("a/1"), Key.of("b"));
    }

    @Test
    void theResponsesEndAfterADeletedKeyForWhichANodeLeftOutTheRestOfItsFolder() {
        take(listed(row("a/1", tombstone(2)), row("b", VALUE)), A, B);
        take(listed(row("a/1", VALUE), row("b", VALUE)), C);
        assertThat(responses.merge(10)).isEqualTo(new Merged(List.of(), KeyRange.justAfter(Key.of("a/1"))));
    }

    @Test
    void corruptRowsProveNoAbsence() {
        take(listed(new KeyEntry(KEY, null)), A, B);
        assertThat(responses.merge(10).toRead(TIME)).containsExactly(KEY);
    }

    @Test
    void aMemberWithoutARowCountsAsHoldingNothing() {
        take(listed(), A, B);
        take(listed(new KeyEntry(KEY, null)), C);
        assertThat(responses.merge(10).candidates()).isEmpty();
    }

    private void take(KeysListed reply, Member... members) {
        table.roster().duties().stream().filter(duty -> List.of(members).contains(duty.member()))
                .forEach(duty -> responses.take(duty, reply));
    }
}
