package io.kadmos.dht.node;

import java.time.Duration;

import io.kadmos.dht.membership.Membership;
import io.kadmos.dht.membership.peer.Peer;
import io.kadmos.dht.register.LargeValueSettings;
import io.kadmos.dht.register.RegisterSettings;
import io.kadmos.dht.register.following.Followers;
import io.kadmos.dht.register.gateway.PreferredMembers;
import io.kadmos.dht.register.gateway.RangeClient;
import io.kadmos.dht.register.gateway.RegisterClient;
import io.kadmos.dht.register.large.ChunkCollector;
import io.kadmos.dht.register.replica.KeyChangeServer;
import io.kadmos.dht.register.replica.RangeServer;
import io.kadmos.dht.register.replica.ReplicaContext;
import io.kadmos.dht.register.replica.ReplicaServer;
import io.kadmos.dht.register.upkeep.DamageRepair;
import io.kadmos.dht.register.upkeep.ExpirySweeper;
import io.kadmos.dht.register.upkeep.Repair;
import io.kadmos.dht.register.upkeep.RepairServer;
import io.kadmos.dht.rpc.HandlerRegistry;
import io.kadmos.dht.slot.SlotContext;
import io.kadmos.dht.storage.PromiseCeiling;

/** Wires the parts of a node that read and write keys, serve as a replica, and repair it. Event loop only. */
final class RegisterParts {

    private final RegisterClient client;
    private final RangeClient ranges;
    private final ReplicaServer server;
    private final RangeServer rangeServer;
    private final KeyChangeServer changeServer;
    private final Followers followers;
    private final RepairServer repairServer;
    private final Repair repair;
    private final ExpirySweeper sweeper;
    private final LargeValueSettings largeValues;
    private final ChunkCollector collector;

    /** Wires the parts; none works before {@link #start}. */
    RegisterParts(SlotContext context, SlotParts slots, PreferredMembers members, PromiseCeiling ceiling,
            RegisterSettings settings, Membership membership) {
        ReplicaContext replica = new ReplicaContext(context.self(), context.table(), context.rows(), ceiling,
                context.closedTimestamps());
        client = new RegisterClient(context, slots.locator(), members, settings, membership.time()::trusted,
                membership::isRestored);
        ranges = new RangeClient(client, settings, slots::compareConfigurations);
        server = new ReplicaServer(replica, context.loop(),
                slot -> context.table().configuration(slot).map(members::hedgeDelay).orElse(Duration.ZERO));
        rangeServer = new RangeServer(replica);
        changeServer = new KeyChangeServer(replica, context.loop(), context.clock(),
                context.random().nextLong());
        followers = new Followers(client, ranges, context.settings().forgetAfter());
        repairServer = new RepairServer(replica);
        repair = new Repair(replica, members, client, context.loop(), context.random(), settings.repairInterval());
        sweeper = new ExpirySweeper(replica, client, context.loop(), settings.sweepInterval());
        largeValues = settings.largeValues();
        collector = new ChunkCollector(replica, client, largeValues);
        context.rows().onDamage(new DamageRepair(replica, client)::found);
    }

    /** Registers the handlers of requests about registers. */
    void register(HandlerRegistry registry) {
        server.register(registry);
        rangeServer.register(registry);
        changeServer.register(registry);
        repairServer.register(registry);
    }

    /** Starts repair, the sweep of expired values and the collection of chunks, which run until the loop stops. */
    void start() {
        repair.start();
        sweeper.start();
        collector.start();
    }

    /** Another node was discovered or has changed state. */
    void entered(Peer peer) {
        repair.entered(peer.id(), peer.state());
    }

    /** The gateway of this node. */
    RegisterClient client() {
        return client;
    }

    /** The settings of uploads and downloads. */
    LargeValueSettings largeValues() {
        return largeValues;
    }

    /** The size of this node's chunks that await collection. */
    long reclaimableBytes() {
        return collector.pendingBytes();
    }

    /** The subscribers of this gateway. */
    Followers followers() {
        return followers;
    }

    /** The listings of this gateway. */
    RangeClient ranges() {
        return ranges;
    }
}
