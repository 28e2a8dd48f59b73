package io.kadmos.benchmark;

import java.util.random.RandomGenerator;

/** What clients do while the nodes are measured. */
enum Work {
    /** Linearizable reads. */
    GET(0, ""),
    /** Reads from one replica. */
    LOCAL(0, "?consistency=local"),
    /** Writes that a majority has made durable. */
    PUT(100, ""),
    /** Nine reads and one write of ten. */
    MIX(10, ""),
    /** A hundred writes in one request. */
    BATCH(100, ""),
    /** A hundred reads in one request. */
    BATCH_GET(0, ""),
    /** All clients add to one counter. */
    ADD(100, ""),
    /** All clients write one key if it has the version that they saw last. A request is all tries for one write. */
    HOT(100, ""),
    /** Keys come and go: of ten requests eight read, one creates a key that expires or is deleted, and one deletes. */
    CHURN(0, ""),
    /** A page of up to 1 000 keys, which begins anywhere. */
    LIST(0, ""),
    /**
     * A write through one node, and the time from its answer until a client hears of it that follows at another one.
     */
    FOLLOW(100, "");

    private static final int PERCENT = 100;

    private final int writes;
    private final String query;

    Work(int writes, String query) {
        this.writes = writes;
        this.query = query;
    }

    /** Whether other stores than Kadmos can do it. */
    boolean isCommon() {
        return this == GET || this == PUT || this == MIX;
    }

    /** Whether the next request is a write. */
    boolean drawsWrite(RandomGenerator random) {
        return random.nextInt(PERCENT) < writes;
    }

    /** What follows the path of a read. */
    String query() {
        return query;
    }
}
