package io.kadmos.service.limits;

/**
 * An estimate of the work in one operation. Only the proportions matter, because {@link WorkWindow} measures how much
 * the cluster completes.
 *
 * @param bytes the size of a written value that would cause the same work
 * @param roundTrips how many round trips to a quorum the operation takes one after another
 * @param isSmall whether the operation starts at once if it is a request of its own
 */
public record Cost(Kind kind, long bytes, int roundTrips, boolean isSmall) {

    /** A page of up to this many keys is small. It is the default page. */
    public static final int SMALL_PAGE = 100;
    /** A transaction of up to this many keys is small, unless it is as large as a large PUT. */
    public static final int SMALL_KEYS = 8;

    private static final int LISTED_KEY = 1 << 10;
    private static final int READ_KEY = 4 << 10;
    private static final int WRITTEN_KEY = 8 << 10;
    /** A transaction locks and unlocks each key, with two phases each, and works on this many keys at a time. */
    private static final int MAX_CONCURRENT_KEYS = 32;
    private static final int ROUNDS_OF_A_KEY = 4;
    private static final int ROUNDS_OF_A_RECORD = 5;
    /** The responses with a page exceed a congestion window. */
    private static final int ROUNDS_OF_A_PAGE = 8;
    private static final int SNAPSHOT_KEYS = 1_000;

    /** Operations of one kind wait for the same things, such as syncs or the farthest node. */
    public enum Kind {
        READ, WRITE, GROUP, PAGE, SNAPSHOT, READING_TRANSACTION, WRITING_TRANSACTION
    }

    /** A read of one key. */
    public static Cost ofRead() {
        return new Cost(Kind.READ, READ_KEY, 2, true);
    }

    /** A write of one key with a value of this length. */
    public static Cost ofWrite(int valueBytes) {
        return new Cost(Kind.WRITE, WRITTEN_KEY + valueBytes, ROUNDS_OF_A_KEY, valueBytes <= Admission.SMALL_BYTES);
    }

    /** A group of new keys of an import, which take this much memory. */
    public static Cost ofGroup(int bytes) {
        return new Cost(Kind.GROUP, WRITTEN_KEY + 2L * bytes, ROUNDS_OF_A_KEY, false);
    }

    /** A page of a listing with this limit. */
    public static Cost ofPage(int keys) {
        return new Cost(Kind.PAGE, READ_KEY + (long) keys * LISTED_KEY, ROUNDS_OF_A_PAGE, keys <= SMALL_PAGE);
    }

    /** A snapshot, whose size is not known in advance. */
    public static Cost ofSnapshot() {
        return new Cost(Kind.SNAPSHOT, ofPage(SNAPSHOT_KEYS).bytes, ROUNDS_OF_A_PAGE, false);
    }

    /** A transaction with this many keys, which take this many bytes with their values. */
    public static Cost ofTransaction(int keys, int bytes, boolean mayWrite) {
        return new Cost(mayWrite ? Kind.WRITING_TRANSACTION : Kind.READING_TRANSACTION,
                2L * keys * (mayWrite ? WRITTEN_KEY : READ_KEY) + 2L * bytes,
                ROUNDS_OF_A_RECORD + ROUNDS_OF_A_KEY * Math.ceilDiv(keys, MAX_CONCURRENT_KEYS),
                keys <= SMALL_KEYS && bytes <= Admission.SMALL_BYTES);
    }
}
