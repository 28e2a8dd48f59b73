package io.kadmos.dht.slot;

import io.kadmos.dht.record.Slot;

/** How a request reaches Kademlia when the known members of its slot do not respond. Event loop only. */
public interface MemberLookup {

    /**
     * Starts a lookup of the slot's members, unless this node has just looked up any slot; the caller must then ask
     * again later. A newer configuration goes into the slot table.
     */
    void lookUpMembers(Slot slot);
}
