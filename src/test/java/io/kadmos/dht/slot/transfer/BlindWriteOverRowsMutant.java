package io.kadmos.dht.slot.transfer;

/** Mutant: a bulk copy writes blindly although the slot has other rows. */
final class BlindWriteOverRowsMutant {

    private BlindWriteOverRowsMutant() {}

    static boolean hasOnlyCopiedRows(BulkCopy copy) {
        return true;
    }
}
