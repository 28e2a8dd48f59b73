package io.kadmos.dht.slot.transfer;

/** Mutant: a state transfer skips a segment that equals that of one sealed member, which may be itself. */
final class SegmentFromOneMutant {

    private SegmentFromOneMutant() {}

    static boolean areEnough(SegmentComparison comparison, int sealedSources) {
        return sealedSources > 0;
    }
}
