package io.kadmos.dht.record;

import java.time.Duration;

/**
 * A position in a node's change log (protocol.md R22).
 *
 * @param log a random number that identifies the log, which is lost when the node stops
 * @param number the sequence number of the last change before this position
 */
public record ChangePoint(long log, long number) {

    /**
     * Replicas reject any ballot that is more than this much older than their node's closed timestamp. A gateway that
     * pauses longer between the two phases of a write needs another round.
     */
    public static final Duration LATENESS = Duration.ofSeconds(5);
    /** The position of a gateway that has not read from the log yet. */
    public static final ChangePoint NONE = new ChangePoint(0, 0);
}
