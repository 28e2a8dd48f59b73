package io.kadmos.dht.slot.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.KeyedRecord;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Request.FetchRecords;
import io.kadmos.dht.message.Request.ListStateTransfer;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.RowDigest;
import io.kadmos.dht.record.ClosedTimestamp;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.record.SlotTransition;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.register.coordinator.write.Samples;
import io.kadmos.dht.storage.Rows;

class TransferServerTest {

    private static final Configuration FIRST = new Configuration(1, List.of(LoneReplica.SELF, LoneReplica.OTHER));
    private static final ConfigurationTransition SECOND = new ConfigurationTransition(FIRST,
            new Configuration(2, List.of(LoneReplica.OTHER)));
    private static final ListStateTransfer REQUEST = transferRequest(SECOND);
    private static final Key KEY = Key.of("key");
    private static final StoredRecord RECORD = Samples.record(1, "value");
    private static final SlotEpoch WHERE = new SlotEpoch(LoneReplica.SLOT, 1);

    private final LoneReplica replica = new LoneReplica(request -> new Response.NotActive());
    private final TransferProgress progress = new TransferProgress();
    private final TransferServer server = new TransferServer(replica.context, progress);
    private final List<Response> responses = new ArrayList<>();

    @Test
    void handsOverWhatItSealed() {
        replica.context.table().adopt(LoneReplica.BOOTSTRAP_RECORD);
        store(KEY, RECORD);
        ask(REQUEST);
        ask(new FetchRecords(WHERE, List.of(Key.of("absent"), KEY)));
        replica.pass();
        assertThat(responses).containsExactlyInAnyOrder(
                new Response.StateTransferPage(false, List.of(new RowDigest(KEY, RECORD.accepted())), List.of(), false,
                        ClosedTimestamp.NONE, replica.context.rows().fingerprint(WHERE.slot())),
                new Response.Records(List.of(new KeyedRecord(KEY, RECORD))));
    }

    @Test
    void sendsAsManyRecordsAsFitAndAtLeastOne() {
        replica.context.table().adopt(LoneReplica.BOOTSTRAP_RECORD);
        List<Key> keys = Stream.of("small", "large", "small, too").map(Key::of).toList();
        StoredRecord large = Samples.record(1, "x".repeat(300_000));
        store(keys.get(0), RECORD);
        store(keys.get(1), large);
        store(keys.get(2), RECORD);
        ask(new FetchRecords(WHERE, keys));
        ask(new FetchRecords(WHERE, keys.subList(1, 3)));
        replica.pass();
        assertThat(responses).containsExactly(new Response.Records(List.of(new KeyedRecord(keys.get(0), RECORD))),
                new Response.Records(List.of(new KeyedRecord(keys.get(1), large))));
        assertThat(progress.status(0).keys()).isEqualTo(2);
    }

    @Test
    void hasNoRecordsOfAnEpochInWhichItWasNotActive() {
        replica.context.table().adopt(LoneReplica.BOOTSTRAP_RECORD);
        ask(new FetchRecords(new SlotEpoch(LoneReplica.SLOT, 2), List.of(KEY)));
        assertThat(responses).containsExactly(new Response.NotActive());
    }

    @Test
    void handsOverWhatItServesInTheNewEpoch() {
        replica.context.table().adopt(LoneReplica.BOOTSTRAP_RECORD);
        ConfigurationTransition staying = new ConfigurationTransition(FIRST, new Configuration(2, FIRST.members()));
        replica.context.table().learn(LoneReplica.SLOT, staying);
        replica.context.table().activate(LoneReplica.SLOT, staying, Set.of(), () -> {});
        replica.pass();
        ask(transferRequest(staying));
        replica.pass();
        assertThat(responses).containsExactly(
                new Response.StateTransferPage(true, List.of(), List.of(), false, ClosedTimestamp.NONE,
                        replica.context.rows().fingerprint(WHERE.slot())));
    }

    @Test
    void handsOverOnlyWhenItsSealIsDurable() {
        replica.context.table().adopt(LoneReplica.BOOTSTRAP_RECORD);
        ask(REQUEST);
        assertThat(responses).isEmpty();
        replica.pass();
        assertThat(responses).containsExactly(
                new Response.StateTransferPage(false, List.of(), List.of(), false, ClosedTimestamp.NONE,
                        replica.context.rows().fingerprint(WHERE.slot())));
    }

    /** The replica still counts as sealed, but the activation has already erased rows of the sealed epoch. */
    @Test
    void handsOverNothingWhileItBecomesActive() {
        replica.context.table().adopt(LoneReplica.BOOTSTRAP_RECORD);
        store(KEY, RECORD);
        ConfigurationTransition staying = new ConfigurationTransition(FIRST, new Configuration(2, FIRST.members()));
        ask(transferRequest(staying));
        replica.context.table().activate(LoneReplica.SLOT, staying, Set.of(KEY), () -> {});
        replica.pass();
        assertThat(responses).containsExactly(new Response.NotActive());
    }

    @Test
    void handsOverNothingForAnEpochThatIsOver() {
        replica.context.table().adopt(LoneReplica.BOOTSTRAP_RECORD);
        ConfigurationTransition third = new ConfigurationTransition(SECOND.current(),
                new Configuration(3, FIRST.members()));
        replica.context.table().learn(LoneReplica.SLOT, third);
        ask(REQUEST);
        replica.pass();
        assertThat(responses).containsExactly(new Response.WrongEpoch(third));
    }

    @Test
    void handsOverNothingFromADiskThatWasRolledBack() {
        replica.context.table().adopt(LoneReplica.BOOTSTRAP_RECORD);
        replica.context.table().trust().seen(LoneReplica.OTHER, 1);
        ask(REQUEST);
        replica.pass();
        assertThat(responses).containsExactly(new Response.NotActive());
    }

    /**
     * The node has not yet learned the configuration transition, and appears to be active. The next members would treat
     * its rows as rows of their own epoch, and the rows that it lacks as deleted.
     */
    @Test
    void handsOverNothingIfItBootstrapsDuringTheRequest() {
        ask(REQUEST);
        replica.context.table().adopt(LoneReplica.BOOTSTRAP_RECORD);
        replica.pass();
        assertThat(responses).containsExactly(new Response.NotActive());
    }

    private void ask(Request request) {
        replica.ask(server::register, request, responses::add);
    }

    private void store(Key key, StoredRecord record) {
        Rows rows = replica.context.rows();
        rows.cover(record, () -> rows.load(LoneReplica.SLOT, key, row -> rows.store(row, record, () -> {})));
        replica.pass();
    }

    private static ListStateTransfer transferRequest(ConfigurationTransition transfer) {
        return new ListStateTransfer(new SlotTransition(LoneReplica.SLOT, transfer), null);
    }
}
