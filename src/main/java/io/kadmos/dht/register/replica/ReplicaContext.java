package io.kadmos.dht.register.replica;

import io.kadmos.dht.record.Member;
import io.kadmos.dht.slot.SlotTable;
import io.kadmos.dht.storage.ClosedTimestamps;
import io.kadmos.dht.storage.PromiseCeiling;
import io.kadmos.dht.storage.Rows;

/**
 * This node's identity and state as a member of slots. Shared on the event loop by the classes of this package and of
 * the upkeep package.
 */
public record ReplicaContext(Member self, SlotTable table, Rows rows, PromiseCeiling ceiling,
        ClosedTimestamps closedTimestamps) {}
