package io.kadmos.dht.register.coordinator;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import io.kadmos.dht.channel.FakeNetwork;
import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.Response.NotActive;
import io.kadmos.dht.quorum.MemberCalls;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.TrustedTime;
import io.kadmos.dht.register.RegisterSettings;
import io.kadmos.dht.register.WiredGateway;
import io.kadmos.dht.rpc.Caller;
import io.kadmos.dht.slot.SlotContext;
import io.kadmos.dht.slot.transfer.LoneReplica;

/** The gateway of a non-member node without round-trip measurements, for tests that fake all other nodes. */
public final class LoneGateway {

    public final Set<Id> suspected = new HashSet<>();
    public final List<NodeEvent> events = new ArrayList<>();
    public final RegisterClient registers;

    /** Creates a gateway that has no bootstrap record yet. */
    public LoneGateway(FakeNetwork stage, HybridClock clock, Caller others, RegisterSettings settings,
            TrustedTime time) {
        SlotContext node = new LoneReplica(_ -> new NotActive()).context;
        Endpoint anywhere = LoneReplica.OTHER_CONTACT.endpoint();
        MemberCalls calls = new MemberCalls(others, stage, id -> Optional.of(new Contact(id, anywhere)));
        registers = WiredGateway.of(new SlotContext(node.table(), node.rows(), node.closedTimestamps(), calls, stage,
                node.random(), clock, node.settings(), events::add), settings, suspected::contains, () -> time);
    }
}
