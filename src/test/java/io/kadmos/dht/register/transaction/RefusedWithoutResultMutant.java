package io.kadmos.dht.register.transaction;

import io.kadmos.dht.record.OpId;

/** Mutant: a transaction that writes nothing stores no result for its retries. */
final class RefusedWithoutResultMutant {

    private RefusedWithoutResultMutant() {}

    static void storeResult(TransactionRun run, OpId retry, TransactionOutcome.Committed result) {
        run.end(result);
    }
}
