package io.kadmos.dht.storage;

/** Mutant: a node raises the format of its disk before it has met its peers. */
final class FormatRaisedAtStartMutant {

    private FormatRaisedAtStartMutant() {}

    static void start(FormatUpgrade format, boolean isBlank) {
        format.start(true);
    }
}
