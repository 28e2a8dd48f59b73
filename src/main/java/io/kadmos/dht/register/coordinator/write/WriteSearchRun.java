package io.kadmos.dht.register.coordinator.write;

import java.util.Objects;
import java.util.function.Consumer;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.WriteHistory;
import io.kadmos.dht.register.WriteSearch;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.coordinator.round.GatewayContext;
import io.kadmos.dht.register.coordinator.write.IdempotencyRecords.Resolution;

/**
 * Looks for a keyed write in a key's write history, and then among its idempotency records (protocol.md R19). Unlike a
 * write with a false condition, it only reads, so it needs no disk space. Event loop only.
 */
public record WriteSearchRun(GatewayContext gateway, Key key, OpId op, Deadline deadline, Consumer<WriteSearch> done) {

    /** Starts the search, which calls {@code done} once. */
    public void start() {
        IdempotencyRecords records = new IdempotencyRecords(gateway, key, deadline);
        records.readHeader(key, ofKey -> endOr(ofKey, history -> {
            if (IdempotencyRecords.hasDroppedRecentWrite(history, gateway.trustedTime())) {
                records.find(op, ofRecord -> endOr(ofRecord, _ -> done.accept(new WriteSearch.Absent())));
            } else {
                done.accept(new WriteSearch.Absent());
            }
        }));
    }

    /** Ends the search if a read has failed or has found the write. Otherwise passes on the history that lacks it. */
    private void endOr(Resolution read, Consumer<WriteHistory> next) {
        switch (read) {
            case Resolution.Missing(var reason) -> done.accept(new WriteSearch.Failed(reason));
            case Resolution.Known(var held) when held.header() == null -> done.accept(new WriteSearch.Absent());
            case Resolution.Known(var held) -> {
                WriteHistory history = Objects.requireNonNull(held.header()).history();
                if (history.find(op).isPresent()) {
                    done.accept(new WriteSearch.Found());
                } else {
                    next.accept(history);
                }
            }
        }
    }
}
