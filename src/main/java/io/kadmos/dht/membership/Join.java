package io.kadmos.dht.membership;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.kademlia.BucketUpkeep;
import io.kadmos.dht.kademlia.LookupDriver;
import io.kadmos.dht.kademlia.LookupTrace;
import io.kadmos.dht.membership.peer.AddressBook;
import io.kadmos.dht.membership.peer.MembershipContext;
import io.kadmos.dht.membership.peer.MembershipSettings;
import io.kadmos.dht.membership.peer.Peer;
import io.kadmos.dht.runtime.EventLoop.Timer;
import io.kadmos.dht.runtime.Seeds;
import io.kadmos.dht.storage.NodeMetadata;

/**
 * Discovers other nodes (Kademlia §2.3; kademlia.md). It starts handshakes with the peers saved in the last run and
 * with the seed addresses. Once a node responds, it looks up its own ID and refreshes the more distant buckets.
 *
 * <p>
 * The seeds are resolved repeatedly, because the right addresses appear late when a cluster starts or addresses change.
 * A node is "lonely" while it hears from no other node, or while the bootstrap needs a node that it does not know. A
 * lonely node retries with a backoff; any other node retries once per seed interval.
 */
final class Join {

    /** Maximum number of seed addresses contacted in one attempt. */
    static final int MAX_SEEDS = 64;
    private static final int MAX_OWN_ENDPOINTS = 16;
    /** How long a node that is its own only seed listens for former peers, which ping it twice in this time. */
    private static final Duration LISTENING = Duration.ofSeconds(10);

    private final Id self;
    private final AddressBook book;
    private final Handshake handshake;
    private final LookupDriver lookups;
    private final BucketUpkeep upkeep;
    private final MembershipContext context;
    private final MembershipSettings settings;
    private final Wanted wanted;
    /** Seed addresses that turned out to be this node's own. The set is never iterated. */
    private final Set<Endpoint> ownEndpoints = new HashSet<>();
    /** The resolved seeds at which another node has responded since this start. The set is never iterated. */
    private final Set<Endpoint> metSeeds = new HashSet<>();

    private Duration backoff;
    private boolean hasJoined;
    private List<Endpoint> resolvedSeeds = List.of();
    private @Nullable Duration firstResolvedAt;
    private @Nullable Timer timer;

    Join(Id self, AddressBook book, Handshake handshake, LookupDriver lookups, BucketUpkeep upkeep, Context context) {
        this.self = self;
        this.book = book;
        this.handshake = handshake;
        this.lookups = lookups;
        this.upkeep = upkeep;
        this.context = context.membership();
        this.settings = context.settings();
        this.wanted = context.wanted();
        this.backoff = settings.lonelyBackoffMin();
    }

    /** The dependencies of the join. */
    record Context(MembershipContext membership, MembershipSettings settings, Wanted wanted) {}

    /** Which nodes this node should know. */
    interface Wanted {

        /** The IDs of the other initial members. */
        List<Id> nodes();

        /** Whether the bootstrap cannot finish until all of them are known. */
        boolean isUrgent();

        /** Whether the bootstrap cannot finish until all seeds have responded. */
        boolean needsSeeds();
    }

    void start() {
        context.metadata().peers().forEach(handshake::initiate);
        discoverPeers();
    }

    void close() {
        if (timer != null) {
            timer.cancel();
        }
    }

    void addOwnEndpoint(Endpoint endpoint) {
        if (ownEndpoints.size() < MAX_OWN_ENDPOINTS) {
            ownEndpoints.add(endpoint);
        }
    }

    /** Records a response from a node that was unknown or has changed state. Starts the join if necessary. */
    void onPeerResponded() {
        if (!hasJoined) {
            hasJoined = true;
            lookups.closest(self, LookupTrace.NONE, _ -> upkeep.refreshFarther());
        }
    }

    /** Records that another node has completed a handshake at this address. */
    void met(Endpoint endpoint) {
        if (resolvedSeeds.contains(endpoint)) {
            metSeeds.add(endpoint);
        }
    }

    /** Whether no seed is awaited, and no node has reported a cluster. */
    boolean hasRuledOutCluster() {
        return awaited().isEmpty() && book.peers().stream().allMatch(peer -> peer.introduction().clusterId() == null);
    }

    /** What a sole initial member must still wait for before it bootstraps (protocol.md F7), for operators. */
    Optional<String> awaited() {
        if (!wanted.needsSeeds()) {
            return Optional.empty();
        }
        List<String> silent = Stream.concat(context.seeds().unresolved().stream(), resolvedSeeds.stream()
                .filter(seed -> !hasEverResponded(seed) && !hasEverRespondedInOtherFamily(seed)).map(this::describe))
                .toList();
        if (!silent.isEmpty()) {
            return Optional
                    .of("waiting for the seeds " + String.join(", ", silent) + ", which may belong to an existing"
                            + " cluster; start them, or remove them from kadmos.peer.seeds if the cluster is new");
        }
        if (firstResolvedAt == null) {
            return Optional.of("resolving kadmos.peer.seeds");
        }
        return metSeeds.isEmpty() && context.loop().uptime().minus(firstResolvedAt).compareTo(LISTENING) < 0
                ? Optional.of("this node is its own only seed, so it listens for " + LISTENING.toSeconds()
                        + " seconds for the nodes of an existing cluster")
                : Optional.empty();
    }

    private boolean hasEverResponded(Endpoint seed) {
        return ownEndpoints.contains(seed) || metSeeds.contains(seed);
    }

    /** A name such as localhost has an IPv4 and an IPv6 address, and its node may listen on only one of them. */
    private boolean hasEverRespondedInOtherFamily(Endpoint seed) {
        Seeds seeds = context.seeds();
        return resolvedSeeds.stream().anyMatch(other -> other.isIpv6() != seed.isIpv6()
                && seeds.nameOf(other).equals(seeds.nameOf(seed)) && hasEverResponded(other));
    }

    private String describe(Endpoint seed) {
        String name = context.seeds().nameOf(seed);
        return name.equals(seed.toString()) ? name : name + " (" + seed.host() + ")";
    }

    private boolean hasResponded(Endpoint seed) {
        return ownEndpoints.contains(seed) || book.isKnownAt(seed);
    }

    /** Whether this node hears from no other node, or does not know a node that the bootstrap needs. */
    private boolean isLonely() {
        return book.heardCount() == 0 || (wanted.isUrgent() && !unknown().isEmpty()) || awaited().isPresent();
    }

    private void discoverPeers() {
        context.seeds().resolve(this::contactSeeds);
        rememberPeers(context.metadata());
        if (book.heardCount() == 0) {
            hasJoined = false;
        } else {
            explore(context.random());
        }
        timer = context.loop().schedule(pause(), this::discoverPeers);
    }

    /** Looks up a wanted node that is unknown, or a random id if all wanted nodes are known. */
    private void explore(RandomGenerator random) {
        List<Id> missing = unknown();
        Id target = missing.isEmpty()
                ? self.randomWithPrefix(0, random)
                : missing.get(random.nextInt(missing.size()));
        lookups.closest(target, LookupTrace.NONE, _ -> {});
    }

    private List<Id> unknown() {
        return wanted.nodes().stream().filter(node -> book.peer(node).isEmpty()).toList();
    }

    /** Saves peers to contact at the next start. They must respond again before they count as known. */
    private void rememberPeers(NodeMetadata metadata) {
        List<Contact> heard = book.peers().stream().filter(peer -> !peer.isSuspect()).map(Peer::contact)
                .limit(NodeMetadata.MAX_PEERS).toList();
        if (!heard.isEmpty() && !heard.equals(metadata.peers())) {
            metadata.rememberPeers(heard);
        }
    }

    private void contactSeeds(List<Endpoint> seeds) {
        resolvedSeeds = seeds.stream().distinct().limit(MAX_SEEDS).toList();
        metSeeds.retainAll(resolvedSeeds);
        resolvedSeeds.stream().filter(book::isKnownAt).forEach(metSeeds::add);
        if (firstResolvedAt == null && !resolvedSeeds.isEmpty()) {
            firstResolvedAt = context.loop().uptime();
        }
        resolvedSeeds.stream().filter(seed -> !hasResponded(seed))
                .forEach(seed -> handshake.initiate(Contact.unidentified(seed)));
    }

    /** The pause is half fixed, half random, so that nodes that start together do not stay in step. */
    private Duration pause() {
        Duration full = settings.seedInterval();
        if (isLonely()) {
            full = backoff;
            Duration doubled = backoff.multipliedBy(2);
            backoff = doubled.compareTo(settings.lonelyBackoffMax()) < 0 ? doubled : settings.lonelyBackoffMax();
        } else {
            backoff = settings.lonelyBackoffMin();
        }
        long nanos = full.toNanos();
        return Duration.ofNanos(nanos / 2 + context.random().nextLong(nanos / 2 + 1));
    }
}
