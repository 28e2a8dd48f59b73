package io.kadmos.dht.message;

/** Mutant: nodes treat two processes with the same disk ID as one process that has restarted. */
final class CopyWelcomedMutant {

    private CopyWelcomedMutant() {}

    static boolean isOfAnotherProcess(Introduction one, Introduction other) {
        return !one.disk().equals(other.disk());
    }
}
