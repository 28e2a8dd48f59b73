package io.kadmos.simulation.overlay;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.kademlia.KademliaSettings;
import io.kadmos.dht.kademlia.LookupResult;
import io.kadmos.dht.membership.peer.LocalNode;
import io.kadmos.dht.membership.peer.MembershipSettings;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.Member;
import io.kadmos.simulation.runtime.NetworkConditions;
import io.kadmos.simulation.runtime.Scheduler;
import io.kadmos.simulation.runtime.SimulatedClock;
import io.kadmos.simulation.runtime.SimulatedLoop;

/**
 * A large simulated Kademlia overlay, built as in production: each node joins through the same three seed nodes, looks
 * up its own ID and refreshes its buckets. The random seed determines everything.
 */
final class Overlay {

    /**
     * The default settings, but with one ping a minute instead of one a second, because one second of pings among
     * thousands of nodes takes longer than a second to simulate. This makes lookups harder: dead contacts stay in the
     * routing tables for minutes. For the same reason, no handshake is repeated just to learn a node's state, no node
     * is asked for the bootstrap record (there is none), and no path is probed.
     */
    private static final MembershipSettings SETTINGS = new MembershipSettings(
            MembershipSettings.DEFAULT.callTimeout(), Duration.ofMinutes(1),
            MembershipSettings.DEFAULT.missedPings(), Duration.ofHours(1),
            MembershipSettings.DEFAULT.lonelyBackoffMin(), MembershipSettings.DEFAULT.lonelyBackoffMax(),
            MembershipSettings.DEFAULT.seedInterval(), Duration.ofHours(1), Duration.ofHours(1));
    private static final int SEEDS = 3;
    private static final int PORT = 7_400;
    private static final int K = KademliaSettings.DEFAULT.k();

    private final SplittableRandom random;
    private final Scheduler scheduler;
    private final OverlayNetwork network;
    /** The seed nodes come first and are never removed. */
    private final List<OverlayNode> nodes = new ArrayList<>();
    /** Used only for membership tests, never iterated. */
    private final Set<Id> silent = new HashSet<>();
    private int joined;

    Overlay(long seed, NetworkConditions conditions) {
        random = new SplittableRandom(seed);
        scheduler = new Scheduler(random.split());
        network = new OverlayNetwork(scheduler, random.split(), conditions);
    }

    int size() {
        return nodes.size();
    }

    /** Adds a new node. */
    void join() {
        byte[] address = {10, (byte) (joined >> 16), (byte) (joined >> 8), (byte) joined};
        String name = "node-" + joined;
        Member member = new Member(Id.ofNode("overlay", name), new DiskId(random.nextLong(), random.nextLong()));
        LocalNode self = new LocalNode("overlay", name, member, 1, Endpoint.of(address, PORT), "simulated",
                random.nextLong());
        SimulatedLoop loop = new SimulatedLoop(scheduler, new SimulatedClock(scheduler, 1, Duration.ZERO), bug -> {
            throw new AssertionError(self.nodeName(), bug);
        });
        List<Endpoint> seeds = nodes.stream().limit(SEEDS).map(OverlayNode::endpoint).toList();
        OverlayNode node = new OverlayNode(self, SETTINGS, seeds, network, loop, random.split());
        nodes.add(node);
        node.start();
        joined++;
    }

    /** Crashes one node. */
    void crashOne() {
        nodes.remove(random.nextInt(SEEDS, nodes.size())).crash();
    }

    /** Makes a fraction of the nodes, at least one, stop sending and receiving. */
    void silence(double share) {
        while (silent.size() < Math.max(1, share * nodes.size())) {
            OverlayNode node = randomNode();
            silent.add(node.id());
            network.silence(node.endpoint());
        }
    }

    /** Makes all silent nodes responsive again. */
    void endSilence() {
        silent.clear();
        network.endSilence();
    }

    void runFor(Duration span) {
        scheduler.runUntil(scheduler.nowNanos() + span.toNanos());
    }

    /** Looks up a random ID from a random node that is not silent. */
    void lookUp(Consumer<OverlayLookup> done) {
        Id target = Id.ZERO.randomWithPrefix(0, random);
        OverlayNode asker = randomNode();
        long began = scheduler.nowNanos();
        asker.lookUp(target, result -> done.accept(new OverlayLookup(result.hops(), result.requests(),
                Duration.ofNanos(scheduler.nowNanos() - began), shareFound(result, target, asker.id()))));
    }

    double contactsPerTable() {
        return nodes.stream().mapToInt(node -> node.table().size()).average().orElse(0);
    }

    /** The fraction of silent or crashed contacts in the buckets of the nodes that are not silent. */
    double deadShare() {
        Set<Id> living = new HashSet<>();
        nodes.stream().map(OverlayNode::id).filter(id -> !silent.contains(id)).forEach(living::add);
        return nodes.stream().filter(node -> living.contains(node.id()))
                .flatMap(node -> node.table().contacts().stream())
                .mapToInt(contact -> living.contains(contact.id()) ? 0 : 1).average().orElse(0);
    }

    /** A hash of all events so far. */
    long traceHash() {
        return scheduler.traceHash();
    }

    private OverlayNode randomNode() {
        OverlayNode node = nodes.get(random.nextInt(nodes.size()));
        return silent.contains(node.id()) ? randomNode() : node;
    }

    /** Compares the result with the k closest nodes that are alive now, whether or not any node knows them. */
    private double shareFound(LookupResult result, Id target, Id asker) {
        List<Id> closest = nodes.stream().map(OverlayNode::id)
                .filter(id -> !silent.contains(id) && !id.equals(asker))
                .sorted(target.nearestFirst()).limit(K).toList();
        return (double) result.closest().stream().map(Contact::id).filter(closest::contains).count() / closest.size();
    }
}
