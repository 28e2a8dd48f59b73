package io.kadmos.dht.storage;

/** A mutant: a replication check confirms records that are not durable yet. */
final class UnsyncedCopyConfirmedMutant {

    private UnsyncedCopyConfirmedMutant() {}

    static void whenDigestsAreDurable(Rows rows, Runnable action) {
        action.run();
    }
}
