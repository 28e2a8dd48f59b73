package io.kadmos.dht.register.large;

import io.kadmos.dht.id.Key;

/** Mutant: a collector deletes chunks without an upload record although a manifest names them. */
final class OwnerNotCheckedMutant {

    private OwnerNotCheckedMutant() {}

    static void unlessNamed(UploadVisit visit, Key after, Runnable delete) {
        delete.run();
    }
}
