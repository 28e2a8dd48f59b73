package io.kadmos.dht.slot.transfer;

import io.kadmos.dht.status.TransferStatus;

/**
 * Counts the slots, rows and bytes that move in one direction. A count starts when the first row or slot moves, and
 * ends when no slot remains. It stays readable until the next count starts. Event loop only.
 */
public final class TransferProgress {

    private boolean isOver = true;
    private int slots;
    private long keys;
    private long bytes;

    /** Adds rows that moved, and their bytes. */
    public void moved(int rows, long size) {
        begin();
        keys += rows;
        bytes += size;
    }

    /** Adds a slot that is complete on its new member, and updates the number of remaining slots. */
    public void slotDone(int slotsToGo) {
        begin();
        slots++;
        isOver = slotsToGo <= 0;
    }

    /** The counts, with the number of remaining slots. */
    public TransferStatus status(int slotsToGo) {
        return new TransferStatus(slotsToGo, slots, keys, bytes);
    }

    private void begin() {
        if (isOver) {
            isOver = false;
            slots = 0;
            keys = 0;
            bytes = 0;
        }
    }
}
