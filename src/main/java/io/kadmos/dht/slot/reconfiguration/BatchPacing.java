package io.kadmos.dht.slot.reconfiguration;

import java.time.Duration;

import io.kadmos.dht.event.NodeEvent.ReconfigurationReason;

/**
 * Adapts the batches of a large move that is not urgent to how long slots pause (protocol.md §5). The move begins with
 * one small batch at a time, because a node that has just started is slow. Event loop only.
 */
final class BatchPacing {

    /** The maximum number of batches in progress. */
    static final int MAX_BATCHES = 2;

    private static final int MIN_SLOTS = 16;
    private static final int MAX_WINDOW = MAX_BATCHES * SlotReconfiguration.MAX_SLOTS;
    private static final Duration TOLERATED_PAUSE = Duration.ofMillis(250);

    /** The number of slots that may be in progress. */
    private int window = MIN_SLOTS;
    private boolean isLargeMove;

    /** Records how many of this node's slots have yet to move. */
    void remaining(int slots) {
        isLargeMove = slots > (isLargeMove ? 0 : SlotReconfiguration.MAX_SLOTS);
        window = isLargeMove ? window : MIN_SLOTS;
    }

    /** Records the time from a batch's decision until its slots served again. */
    void paused(Duration pause) {
        window = Math.clamp(pause.compareTo(TOLERATED_PAUSE) <= 0 ? window + MIN_SLOTS : window / 2, MIN_SLOTS,
                MAX_WINDOW);
    }

    /** The maximum number of slots in a batch. */
    int slots(ReconfigurationReason reason) {
        return Math.min(window(reason), SlotReconfiguration.MAX_SLOTS);
    }

    /** The maximum number of batches in progress. */
    int batches(ReconfigurationReason reason) {
        return window(reason) / slots(reason);
    }

    private int window(ReconfigurationReason reason) {
        boolean canWait = reason == ReconfigurationReason.JOIN || reason == ReconfigurationReason.TOMBSTONES;
        return isLargeMove && canWait ? window : MAX_WINDOW;
    }
}
