package io.kadmos.dht.register.large;

import java.util.function.Consumer;

import io.kadmos.dht.record.UploadId;

/** Mutant: a collector that is short of space ignores downloads. */
final class DownloadsNotAskedMutant {

    private DownloadsNotAskedMutant() {}

    static void checkUnused(ActiveDownloads downloads, UploadId upload, Consumer<Boolean> done) {
        done.accept(true);
    }
}
