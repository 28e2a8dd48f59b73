package io.kadmos.dht.record;

/**
 * A node's closed timestamp, which makes it safe for subscribers to resume. It is transferred with a slot to the next
 * members (protocol.md R22).
 *
 * @param kept an HLC timestamp: the replicas reject ballots more than {@link ChangePoint#LATENESS} older
 * @param broken a closed timestamp of earlier members that was too far ahead to honor; 0 if there is none
 */
public record ClosedTimestamp(long kept, long broken) {

    /** The value for a node that has not reported a closed timestamp to any gateway. */
    public static final ClosedTimestamp NONE = new ClosedTimestamp(0, 0);

    /** Merges two closed timestamps. */
    public ClosedTimestamp and(ClosedTimestamp other) {
        return new ClosedTimestamp(Math.max(kept, other.kept), Math.max(broken, other.broken));
    }
}
