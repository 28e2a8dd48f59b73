package io.kadmos.dht.membership.peer;

import java.time.Duration;
import java.time.Instant;

/**
 * One instant on both clocks of a node.
 *
 * @param uptime the monotonic clock, which counts from a point before the node started; used for timeouts
 * @param wall the wall clock
 */
public record Moment(Duration uptime, Instant wall) {

    /** The elapsed time between an earlier moment and this one. */
    public Duration since(Moment earlier) {
        return uptime.minus(earlier.uptime);
    }
}
