package io.kadmos.dht.slot;

import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.event.NodeEvent.Discard;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Slot;

/**
 * Reports values that lose against an absent row (protocol.md R6, T3). The protocol assumes that no disk drops a row
 * silently (A8), so such a value was never acknowledged. If a disk breaks that assumption, this report is the only
 * trace of the loss.
 */
public final class DiscardedValues {

    private static final Logger LOG = LoggerFactory.getLogger(DiscardedValues.class);

    private DiscardedValues() {}

    /** Logs and counts one discarded value. */
    public static void report(Slot slot, Key key, Discard by, Consumer<NodeEvent> events) {
        LOG.warn("discarding a value of an older epoch because a replica has no row for its key: slot={} key-hash={};"
                + " this is expected for a write that was never acknowledged, otherwise a disk has lost the row",
                slot.index(), key.id());
        events.accept(new NodeEvent.ValueDiscarded(slot.index(), by));
    }
}
