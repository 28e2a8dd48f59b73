package io.kadmos.dht.membership;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.kademlia.KademliaSettings;
import io.kadmos.dht.kademlia.LookupDriver;
import io.kadmos.dht.membership.bootstrap.BootstrapPlan;
import io.kadmos.dht.membership.peer.LocalNode;
import io.kadmos.dht.membership.peer.MembershipContext;
import io.kadmos.dht.membership.peer.MembershipSettings;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.NodeProfile;
import io.kadmos.dht.record.Safeguards;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.rpc.HandlerRegistry;
import io.kadmos.dht.rpc.RpcTimeouts;
import io.kadmos.dht.runtime.FakeLoop;
import io.kadmos.dht.runtime.Seeds;
import io.kadmos.dht.storage.NodeMetadata;

/** Nodes with the same cluster name on one event loop. The random seed determines the whole run. */
public final class MembershipFixture {

    static final String CLUSTER = "town";
    private static final KademliaSettings KADEMLIA = KademliaSettings.DEFAULT;

    final FakeLoop loop = new FakeLoop(Instant.parse("2030-01-01T00:00:00Z"));
    final RandomGenerator random;
    final LossyNetwork network;

    MembershipFixture(long seed) {
        random = new SplittableRandom(seed);
        network = new LossyNetwork(loop, random);
    }

    public static Endpoint endpoint(int house) {
        return Endpoint.of(new byte[]{10, 0, (byte) (house >> 8), (byte) house}, 7400);
    }

    /** Creates a node with an empty disk and the given initial members and seed addresses. */
    Resident settle(String name, int house, List<String> initialMembers, List<Endpoint> seeds) {
        return new Resident(name, house, new BootstrapPlan(initialMembers, 3, SlotSpace.DEFAULT, !seeds.isEmpty()),
                seeds);
    }

    /** One node, across all its restarts. */
    final class Resident {
        final String name;
        final List<BootstrapRecord> bootstrapped = new ArrayList<>();
        final List<String> conflicts = new ArrayList<>();
        final List<String> contests = new ArrayList<>();
        final List<NodeEvent> events = new ArrayList<>();
        /** The names of further seeds, which do not resolve. */
        final List<String> unresolved = new ArrayList<>();
        /** The access settings of later starts. */
        Safeguards safeguards = Safeguards.NONE;
        private final BootstrapPlan plan;
        private final List<Endpoint> seeds;
        private Endpoint home;
        private DiskId disk;
        private SlowDisk storage;
        private Membership membership;
        private LossyNetwork.Plug plug;
        private long incarnation;
        private long start;

        private Resident(String name, int house, BootstrapPlan plan, List<Endpoint> seeds) {
            this.name = name;
            this.plan = plan;
            this.seeds = seeds;
            home = endpoint(house);
            disk = new DiskId(random.nextLong(), random.nextLong());
            storage = newStorage();
            plug = network.plug(new Contact(local().id(), home));
            membership = build();
        }

        Membership membership() {
            return membership;
        }

        HandlerRegistry server() {
            return plug::on;
        }

        LocalNode local() {
            return new LocalNode(CLUSTER, name, new Member(Id.ofNode(CLUSTER, name), disk), incarnation, home, "test",
                    start);
        }

        void start() {
            incarnation++;
            start = random.nextLong();
            plug = network.plug(new Contact(local().id(), home));
            NodeMetadata metadata = new NodeMetadata(storage);
            metadata.load(problem -> {
                if (problem.isPresent()) {
                    throw problem.get();
                }
                membership = build(metadata);
                membership.registerHandlers(plug::on);
                plug.connect();
                membership.start(new Listeners(bootstrapped::add, conflicts::add, contests::add, _ -> {}, () -> {}));
            });
        }

        void crash() {
            membership.close();
            plug.pull();
            storage.crash();
        }

        void loseDisk() {
            disk = new DiskId(random.nextLong(), random.nextLong());
            storage = newStorage();
            incarnation = 0;
        }

        void copyDisk(Resident original) {
            disk = original.disk;
            incarnation = original.incarnation;
        }

        void moveTo(int house) {
            home = endpoint(house);
        }

        void listenAlsoAt(int house) {
            plug.connectAlsoAt(endpoint(house));
        }

        void advertiseWhileRunning(int house) {
            listenAlsoAt(house);
            membership.advertise(endpoint(house));
        }

        private SlowDisk newStorage() {
            return new SlowDisk(loop, Duration.ofMillis(20 + random.nextInt(20)));
        }

        private Membership build() {
            return build(new NodeMetadata(storage));
        }

        private Membership build(NodeMetadata metadata) {
            LookupDriver.Context calls = new LookupDriver.Context((to, request, call, done) -> plug.call(to, request,
                    call.timeout(), done), _ -> new RpcTimeouts(Duration.ofMillis(50), Duration.ofMillis(100)), loop);
            Seeds resolver = new Seeds() {

                @Override
                public void resolve(Consumer<List<Endpoint>> found) {
                    loop.execute(() -> found.accept(seeds));
                }

                @Override
                public List<String> unresolved() {
                    return unresolved;
                }
            };
            MembershipContext context = new MembershipContext(calls, resolver, metadata,
                    random, LossyNetwork.MAX_MESSAGE_BYTES,
                    NodeProfile.DEFAULT.placing(NodeProfile.Rule.NEAREST).with(safeguards),
                    OptionalInt::empty, _ -> false, _ -> false, () -> false);
            return new Membership(local(), plan, MembershipSettings.DEFAULT, KADEMLIA, context,
                    events::add);
        }
    }
}
