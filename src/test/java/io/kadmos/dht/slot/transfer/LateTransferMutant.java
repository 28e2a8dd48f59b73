package io.kadmos.dht.slot.transfer;

/** Mutant: a transfer keeps changing rows after it has ended or its slot has moved to a later epoch. */
final class LateTransferMutant {

    private LateTransferMutant() {}

    static boolean mayChangeRows(SlotTransfer transfer) {
        return true;
    }
}
