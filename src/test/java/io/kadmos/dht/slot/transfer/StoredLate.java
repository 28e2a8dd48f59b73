package io.kadmos.dht.slot.transfer;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.KeyedRecord;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Request.ListRows;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.RowDigest;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.record.WriteHistory;
import io.kadmos.dht.slot.transfer.SlotTransfer.Pace;
import io.kadmos.dht.storage.Rows;

/**
 * A transfer requests a record, which arrives long after the replica has become active with a newer record
 * (protocol.md T6). Only the transfer runs, because a whole cluster rarely reaches this state: another attempt must
 * complete before the response arrives.
 */
public final class StoredLate {

    private static final Configuration PREVIOUS = new Configuration(1, List.of(LoneReplica.OTHER));

    private final Key key;
    private final AtomicBoolean isWanted = new AtomicBoolean(true);
    private final LoneReplica replica = new LoneReplica(this::reply);

    private StoredLate(long seed) {
        key = Key.of("key-" + seed);
    }

    /** Whether the old record overwrites the newer one; empty if the transfer never requests the record. */
    public static Optional<Boolean> replacesANewerOne(long seed) {
        return new StoredLate(seed).run();
    }

    private Optional<Boolean> run() {
        TransferPlan plan = new TransferPlan(PREVIOUS.members(), PREVIOUS, 1,
                after -> new ListRows(new SlotEpoch(LoneReplica.SLOT, 1), after), isWanted::get);
        new SlotTransfer(replica.context, LoneReplica.SLOT, plan, Pace.AT_ONCE, (rows, bytes) -> {}, _ -> {})
                .start();
        replica.pass();
        AtomicBoolean isOld = new AtomicBoolean();
        replica.context.rows().load(LoneReplica.SLOT, key,
                row -> isOld.set(row.record().filter(record(1)::equals).isPresent()));
        return isWanted.get() ? Optional.empty() : Optional.of(isOld.get());
    }

    private Response reply(Request request) {
        if (request instanceof ListRows) {
            return new Response.Rows(List.of(new RowDigest(key, record(1).accepted())), false);
        }
        isWanted.set(false);
        Rows rows = replica.context.rows();
        rows.cover(record(2), () -> rows.load(LoneReplica.SLOT, key, row -> rows.store(row, record(2), () -> {})));
        return new Response.Records(List.of(new KeyedRecord(key, record(1))));
    }

    private static StoredRecord record(int epoch) {
        return new StoredRecord(
                new RecordHeader(new Ballot(epoch, epoch, 1), new Version(epoch, 1), true, RecordHeader.NEVER,
                        WriteHistory.beginningIn(1)),
                Body.NONE);
    }
}
