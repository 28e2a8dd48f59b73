package io.kadmos.dht.rpc;

/** A mutant: every overdue request is retransmitted. */
final class RetransmissionsUnlimitedMutant {

    private RetransmissionsUnlimitedMutant() {}

    static boolean trySpend(RetransmissionBudget budget, long nowNanos) {
        return true;
    }
}
