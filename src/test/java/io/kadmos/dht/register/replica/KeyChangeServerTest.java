package io.kadmos.dht.register.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.KeyChanges;
import io.kadmos.dht.message.Request.WatchKeys;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.ChangePoint;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.KeyEntry;
import io.kadmos.dht.record.KeyPrefixes;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.register.coordinator.write.Samples;
import io.kadmos.dht.slot.SlotTable;
import io.kadmos.dht.slot.transfer.LoneReplica;
import io.kadmos.dht.storage.Rows;

class KeyChangeServerTest {

    private static final Key KEY = Key.of("key");
    private static final StoredRecord RECORD = Samples.record(new Ballot(1, Samples.ballot(1).hlc(), 7), 1, "value",
            RecordHeader.NEVER);

    private final LoneReplica lone = new LoneReplica(request -> new Response.NotActive());
    private final SlotTable table = lone.context.table();
    private final KeyChangeServer server = new KeyChangeServer(lone.replica, lone.context.loop(),
            lone.context.clock(), 1);
    private final List<KeyChanges> reported = new ArrayList<>();

    @BeforeEach
    void aGatewayFollows() {
        table.adopt(LoneReplica.BOOTSTRAP_RECORD);
        ask(ChangePoint.NONE);
    }

    @Test
    void aRecordStoredByAnActiveReplicaCountsAsAccepted() {
        store();
        assertThat(next().rows()).extracting(KeyEntry::key).containsExactly(KEY);
        assertThat(reported.getLast().served()).isNull();
    }

    /** The gateway may not know the new epoch yet, and would count this node among the members that accepted. */
    @Test
    void transferredRowsDoNotCountAsAccepted() {
        Slot slot = table.slotOf(KEY);
        Configuration first = table.configuration(slot).orElseThrow();
        table.learn(slot, new ConfigurationTransition(first, new Configuration(2, first.members())));
        store();
        assertThat(next().rows()).extracting(KeyEntry::key).containsExactly(KEY);
        assertThat(reported.getLast().served()).isNotEmpty().doesNotContain(new SlotEpoch(slot, 1));
    }

    private void store() {
        Rows rows = lone.replica.rows();
        rows.cover(RECORD, () -> rows.load(table.slotOf(KEY), KEY, row -> rows.store(row, RECORD, () -> {})));
        lone.pass();
    }

    private KeyChanges next() {
        ask(reported.getLast().upTo());
        return reported.getLast();
    }

    private void ask(ChangePoint behind) {
        WatchKeys request = new WatchKeys(behind, KeyPrefixes.covering(List.of(Bytes.EMPTY)),
                table.open().digest());
        lone.ask(server::register, request, reply -> reported.add(((Response.KeysChanged) reply).changes()));
        lone.pass();
    }
}
