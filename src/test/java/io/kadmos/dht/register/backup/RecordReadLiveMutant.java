package io.kadmos.dht.register.backup;

import java.util.function.Consumer;

import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.slot.SlotContext;
import io.kadmos.simulation.mutants.Private;

/** Mutant: a backup reads transaction records from the current rows. */
final class RecordReadLiveMutant {

    private RecordReadLiveMutant() {}

    static void query(SnapshotServer server, Request.QuerySnapshot request, Consumer<Response> reply) {
        if (!request.key().isInternal() || request.key().isOfUpload()) {
            server.query(request, reply);
            return;
        }
        SlotContext context = (SlotContext) Private.get(server, "context");
        context.rows().load(context.table().slotOf(request.key()), request.key(),
                row -> reply.accept(row.isCorrupt()
                        ? new Response.Corrupt()
                        : new Response.Current(row.record().map(StoredRecord::header).orElse(null),
                                row.record().map(StoredRecord::body).orElse(null))));
    }
}
