package io.kadmos.simulation.overlay;

import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.kademlia.KademliaSettings;
import io.kadmos.dht.kademlia.LookupDriver;
import io.kadmos.dht.kademlia.LookupResult;
import io.kadmos.dht.kademlia.LookupTrace;
import io.kadmos.dht.kademlia.RoutingTable;
import io.kadmos.dht.membership.Listeners;
import io.kadmos.dht.membership.Membership;
import io.kadmos.dht.membership.bootstrap.BootstrapPlan;
import io.kadmos.dht.membership.peer.LocalNode;
import io.kadmos.dht.membership.peer.MembershipContext;
import io.kadmos.dht.membership.peer.MembershipSettings;
import io.kadmos.dht.record.NodeProfile;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.storage.NodeMetadata;
import io.kadmos.platform.MemoryDisk;
import io.kadmos.simulation.runtime.SimulatedLoop;
import io.kadmos.simulation.runtime.SimulatedNetwork;

/** The membership layer of one node: joining, the routing table and its maintenance, and lookups. */
final class OverlayNode {

    private final Contact contact;
    private final SimulatedLoop loop;
    private final OverlayNetwork.Plug plug;
    private final Membership membership;

    OverlayNode(LocalNode self, MembershipSettings settings, List<Endpoint> seeds, OverlayNetwork network,
            SimulatedLoop loop, RandomGenerator random) {
        this.contact = self.contact();
        this.loop = loop;
        this.plug = network.connect(contact, loop);
        LookupDriver.Context calls = new LookupDriver.Context(
                (to, request, call, done) -> plug.call(to, request, call.timeout(), done), plug::waitLimit, loop);
        MembershipContext around = new MembershipContext(calls, found -> loop.execute(() -> found.accept(seeds)),
                new NodeMetadata(new MemoryDisk(loop, Long.MAX_VALUE / 2)), random,
                SimulatedNetwork.MAX_DATAGRAM_BYTES, NodeProfile.DEFAULT, OptionalInt::empty, _ -> false, _ -> false,
                () -> false);
        this.membership = new Membership(self, new BootstrapPlan(List.of(), 3, SlotSpace.DEFAULT), settings,
                KademliaSettings.DEFAULT, around, _ -> {});
        membership.registerHandlers(plug::on);
    }

    void start() {
        membership.start(new Listeners(_ -> {}, _ -> {}, _ -> {}, _ -> {}, () -> {}));
    }

    void crash() {
        membership.close();
        loop.kill();
        plug.pull();
    }

    void lookUp(Id target, Consumer<LookupResult> done) {
        membership.lookups().closest(target, LookupTrace.NONE, done);
    }

    Id id() {
        return contact.id();
    }

    Endpoint endpoint() {
        return contact.endpoint();
    }

    RoutingTable table() {
        return membership.routingTable();
    }
}
