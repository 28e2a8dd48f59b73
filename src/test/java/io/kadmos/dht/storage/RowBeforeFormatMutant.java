package io.kadmos.dht.storage;

/** Mutant: a replica stores a row in a directory that earlier versions can still open. */
final class RowBeforeFormatMutant {

    private RowBeforeFormatMutant() {}

    static void beforeStoring(FormatUpgrade format) {
        // Only a blank disk gets the current format.
    }
}
