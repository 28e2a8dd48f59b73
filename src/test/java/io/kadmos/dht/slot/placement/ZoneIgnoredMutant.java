package io.kadmos.dht.slot.placement;

/** Mutant: a zone may hold any number of copies of a slot. */
final class ZoneIgnoredMutant {

    private ZoneIgnoredMutant() {}

    static int zoneLimit(Shares shares) {
        return shares.copies();
    }
}
