package io.kadmos.dht.record;

/** Mutant: batched updates count as one write. */
final class BatchCountsOnceMutant {

    private BatchCountsOnceMutant() {}

    static int writes(AppliedOp applied) {
        return 1;
    }
}
