package io.kadmos.dht.record;

/**
 * How a node uses its disk space (protocol.md S2). Immutable and thread-safe.
 *
 * @param reclaimableBytes the part of the used bytes that belongs to replaced, deleted, expired or abandoned values
 * @param freeBytes how many more bytes fit before the node rejects writes
 * @param marginBytes how many bytes repair and state transfers may store beyond the free ones (protocol.md S1)
 * @param faults what the node cannot serve or repair
 */
public record StorageReport(long usedBytes, long reclaimableBytes, long freeBytes, long marginBytes, Faults faults) {

    /**
     * What a node cannot resolve without an operator.
     *
     * @param slotsWaitingForSpace the slots whose next epoch the node lacks the space to begin (protocol.md S4)
     * @param corruptKeys the corrupt rows that the node has failed to repair (protocol.md R15)
     */
    public record Faults(int slotsWaitingForSpace, int corruptKeys) {

        public static final Faults NONE = new Faults(0, 0);

        /** Checks that no count is negative. */
        public Faults {
            if (slotsWaitingForSpace < 0 || corruptKeys < 0) {
                throw new IllegalArgumentException(
                        "counts must not be negative: " + slotsWaitingForSpace + ", " + corruptKeys);
            }
        }
    }

    /** The report of a node without a margin and without faults. */
    public StorageReport(long usedBytes, long reclaimableBytes, long freeBytes) {
        this(usedBytes, reclaimableBytes, freeBytes, 0, Faults.NONE);
    }

    /** Checks that no size is negative. */
    public StorageReport {
        if (usedBytes < 0 || reclaimableBytes < 0 || freeBytes < 0 || marginBytes < 0) {
            throw new IllegalArgumentException("sizes must not be negative: " + usedBytes + ", " + reclaimableBytes
                    + ", " + freeBytes + ", " + marginBytes);
        }
    }

    /** The same sizes with the faults, which are sent separately. */
    public StorageReport with(long margin, Faults other) {
        return new StorageReport(usedBytes, reclaimableBytes, freeBytes, margin, other);
    }

    /** How many more bytes a state transfer can store. */
    public long bytesUntilReserve() {
        return freeBytes + Math.min(marginBytes, Long.MAX_VALUE - freeBytes);
    }

    /** Whether a state transfer may be unable to store even one value. */
    public boolean isNearReserve() {
        return bytesUntilReserve() <= Body.MAX_VALUE_BYTES;
    }

    /** Whether the node has a fault of any kind. */
    public boolean hasFaults() {
        return !faults.equals(Faults.NONE);
    }

    /** Whether the node rejects writes that need space. */
    public boolean isFull() {
        return freeBytes == 0;
    }

    /** Whether garbage takes more than a third of the space that live data leaves, so that it must be freed now. */
    public boolean isShort() {
        return reclaimableBytes > freeBytes / 2;
    }
}
