package io.kadmos.dht.register.coordinator.write;

/** Mutant: a gateway writes an idempotency record for a write that may never be chosen. */
final class IdempotencyRecordTooEarlyMutant {

    private IdempotencyRecordTooEarlyMutant() {}

    static boolean areChosen(Promises promises, int epoch) {
        return true;
    }
}
