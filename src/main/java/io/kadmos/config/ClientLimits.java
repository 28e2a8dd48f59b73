package io.kadmos.config;

/**
 * How many clients there may be at a time.
 *
 * @param connections of each port, those with a stream of changes not counted
 * @param withStreams connections of the client port, event streams included
 * @param streams of changes
 * @param waits requests that wait for a change: each takes what a connection takes, so half of these is left to others
 */
record ClientLimits(int connections, int withStreams, int streams, int waits) {

    /**
     * As many as a setting allows, as the process may open files for, and as the heap has room for.
     *
     * @param hasTls whether the client port uses TLS
     */
    static ClientLimits of(int maxFollowers, HeapShares heap, boolean hasTls, OpenFiles files) {
        int streams = Math.min(Math.min(maxFollowers, heap.followers(hasTls)), files.followers());
        int connections = Math.min(heap.connections(), files.connectionsOfOnePort(streams));
        return new ClientLimits(connections, heap.connectionsWithStreams(), streams,
                Math.clamp(connections / 2, 1, maxFollowers));
    }
}
