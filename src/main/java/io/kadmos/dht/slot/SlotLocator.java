package io.kadmos.dht.slot;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.kademlia.ConfigurationQuery;
import io.kadmos.dht.kademlia.LookupTrace;
import io.kadmos.dht.membership.Membership;
import io.kadmos.dht.message.Request.FindSlot;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotState;
import io.kadmos.dht.rpc.HandlerRegistry;

/**
 * Finds a newer configuration of a slot when its known members do not respond. It runs a lookup towards the slot's
 * position, and each node on the way returns the newest configuration that it knows (protocol.md §11). At most one
 * lookup per slot runs at a time. Event loop only.
 */
public final class SlotLocator implements MemberLookup {

    private final SlotTable table;
    private final Membership membership;
    /** Never iterated. */
    private final Set<Slot> underWay = new HashSet<>();

    /** A locator that uses the lookups of this node. */
    public SlotLocator(SlotTable table, Membership membership) {
        this.table = table;
        this.membership = membership;
    }

    /** Registers the request handler. */
    public void register(HandlerRegistry server) {
        server.on(FindSlot.class, (request, caller, reply) -> reply.accept(find(request.slot())));
    }

    @Override
    public void lookUpMembers(Slot slot) {
        if (underWay.add(slot)) {
            ConfigurationQuery query = new ConfigurationQuery(slot, table.space().point(slot));
            membership.lookups().find(query, LookupTrace.NONE, (result, found) -> {
                underWay.remove(slot);
                found.ifPresent(transition -> table.learn(slot, transition));
            });
        }
    }

    private Response find(Slot slot) {
        List<Contact> closest = table.space().contains(slot)
                ? membership.closest(table.space().point(slot), Response.MAX_CONTACTS)
                : List.of();
        return new Response.SlotFound(table.state(slot).map(SlotState::transition).orElse(null), closest);
    }
}
