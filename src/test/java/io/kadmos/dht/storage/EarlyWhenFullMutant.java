package io.kadmos.dht.storage;

/** Mutant: a member that has reported a full disk accepts early. */
final class EarlyWhenFullMutant {

    private EarlyWhenFullMutant() {}

    static void forbidEarlyAccept(Row row) {
        // The early ACCEPT stays possible.
    }
}
