package io.kadmos.dht.register.coordinator.write;

import io.kadmos.dht.record.StoredRecord;
import io.kadmos.simulation.mutants.Private;

/** Mutant: a write gets its idempotency record as soon as it is proposed. */
final class StoredAheadOfChoiceMutant {

    private StoredAheadOfChoiceMutant() {}

    static StoredRecord extend(SharedRound round, StoredRecord first, Proposal proposal) {
        ProposalRun run = (ProposalRun) Private.get(round, "run");
        if (run.operation() instanceof Write) {
            run.idempotencyRecords().write(first.header().history().newest().getFirst(), _ -> {});
        }
        return round.extend(first, proposal);
    }
}
