package io.kadmos.dht.rpc;

import java.time.Duration;

/**
 * How long to wait for a peer's response to a small request.
 *
 * @param overdue the hedge delay: few responses take longer, so the caller may query another node in parallel
 * @param abandonAfter the timeout: few responses take longer even after one retransmission, so the peer is probably
 *     down; at least {@code overdue}
 */
public record RpcTimeouts(Duration overdue, Duration abandonAfter) {

    /** Checks the order. */
    public RpcTimeouts {
        if (abandonAfter.compareTo(overdue) < 0) {
            throw new IllegalArgumentException(
                    "timeout " + abandonAfter + " must be at least the hedge delay " + overdue);
        }
    }
}
