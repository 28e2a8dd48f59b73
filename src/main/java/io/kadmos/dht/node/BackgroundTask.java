package io.kadmos.dht.node;

/** The background work whose lack of progress a node reports (protocol.md S3). */
public enum BackgroundTask {

    /** Deletes the chunks that belong to no value. */
    CHUNK_COLLECTION("chunk-collection"),
    /** Returns the space of deleted rows and values to the volume. */
    COMPACTION("compaction"),
    /** Replaces expired values with tombstones. */
    EXPIRY("expiry"),
    /** Replaces corrupt rows. */
    CORRUPTION_REPAIR("corruption-repair"),
    /** Verifies the checksums of all rows and values. */
    SCRUB("scrub");

    private final String code;

    BackgroundTask(String code) {
        this.code = code;
    }

    /** The name in logs and metrics. */
    public String code() {
        return code;
    }
}
