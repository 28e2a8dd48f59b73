package io.kadmos.dht.register.watch;

/**
 * The HLC timestamp up to which this node has received all changes. A client that resumes from it misses nothing
 * (protocol.md R22). Written on the event loop, read by any thread.
 */
final class Position {

    private volatile long reading;

    long now() {
        return reading;
    }

    /** Advances the position, which never decreases. */
    void rise(long to) {
        reading = Math.max(reading, to);
    }
}
