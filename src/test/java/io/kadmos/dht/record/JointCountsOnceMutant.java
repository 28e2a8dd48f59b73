package io.kadmos.dht.record;

/** Mutant: batched updates count as one write. */
final class JointCountsOnceMutant {

    private JointCountsOnceMutant() {}

    static int writes(AppliedOp applied) {
        return 1;
    }
}
