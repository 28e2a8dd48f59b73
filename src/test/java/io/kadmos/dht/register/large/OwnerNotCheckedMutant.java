package io.kadmos.dht.register.large;

/** Mutant: a collector deletes chunks without an upload record although a manifest names them. */
final class OwnerNotCheckedMutant {

    private OwnerNotCheckedMutant() {}

    static void unlessNamed(UploadVisit visit, Runnable delete) {
        delete.run();
    }
}
