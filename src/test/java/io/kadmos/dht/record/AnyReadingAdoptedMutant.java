package io.kadmos.dht.record;

/** Mutant: the hybrid clock adopts every timestamp that it receives, however far ahead. */
final class AnyReadingAdoptedMutant {

    private AnyReadingAdoptedMutant() {}

    static boolean reaches(HybridClock clock, long hlc) {
        return HybridClock.isReading(hlc);
    }
}
