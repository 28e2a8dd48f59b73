package io.kadmos.config.limits;

/**
 * Limits on concurrent clients.
 *
 * @param connections maximum connections per port, not counting change streams
 * @param withStreams maximum connections on the client port, including event streams
 * @param streams maximum change streams
 * @param waits maximum long polls; each occupies a connection, so half of the connections are left for other requests
 */
public record ClientLimits(int connections, int withStreams, int streams, int waits) {

    /**
     * Derives the limits from the setting, the open file limit and the heap size, whichever is lowest.
     *
     * @param hasTls whether the client port uses TLS
     */
    public static ClientLimits of(int maxFollowers, HeapShares heap, boolean hasTls, OpenFiles files) {
        int streams = Math.min(Math.min(maxFollowers, heap.followers(hasTls)), files.followers());
        int connections = Math.min(heap.connections(), files.connectionsOfOnePort(streams));
        return new ClientLimits(connections, heap.connectionsWithStreams(), streams,
                Math.clamp(connections / 2, 1, maxFollowers));
    }
}
