package io.kadmos.dht.storage;

import java.util.function.Consumer;

import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.runtime.Disk;

/** Creates rows for tests that concern neither the format of the disk nor the repair of corrupt rows. */
public final class PlainRows {

    /** Keeps every value in its row. */
    public static final BodyTable.Format FORMAT = new BodyTable.Format(Integer.MAX_VALUE, () -> {});

    private PlainRows() {}

    public static Rows of(Disk disk, PromiseCeiling ceiling, long cacheBytes, Consumer<NodeEvent> events) {
        return new Rows(disk, ceiling, cacheBytes, FORMAT, _ -> {}, events);
    }
}
