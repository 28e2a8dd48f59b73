package io.kadmos.dht.message;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.ChangePoint;
import io.kadmos.dht.record.KeyEntry;
import io.kadmos.dht.record.SlotEpoch;

/**
 * The changes that a node's replicas have stored after a log position (protocol.md R22). A row counts as accepted if
 * its replica is active in the epoch of its ballot; rows received by state transfer are informational only.
 *
 * @param upTo the position up to which changes are reported
 * @param continues whether all changes after the requested position are reported; if not, reporting starts here
 * @param until the closed timestamp: the replicas will accept nothing much older, and everything that they accepted
 *     earlier has been reported; 0 if the response has none
 * @param served the slots that the node reports on, in ascending order; null if all rows count as accepted and, where
 *     {@code until} is set, the slots are those that the gateway expects
 * @param rows the latest record of each changed key, most recent change last
 */
public record KeyChanges(ChangePoint upTo, boolean continues, long until, @Nullable List<SlotEpoch> served,
        List<KeyEntry> rows) {

    /** How long a node waits for a change before it returns an empty response. */
    public static final Duration HELD = Duration.ofSeconds(1);
    /** Maximum number of rows. */
    public static final int MAX_ROWS = 4_096;

    /** Copies both lists and checks their numbers. */
    public KeyChanges {
        Objects.requireNonNull(upTo);
        Bounds.reading(until);
        served = served == null ? null : Bounds.atMost(Request.CompareSlots.MAX_SLOTS, served, "slots");
        rows = Bounds.atMost(MAX_ROWS, rows, "rows");
    }
}
