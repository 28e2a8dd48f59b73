package io.kadmos.dht.membership;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.membership.peer.MembershipContext;
import io.kadmos.dht.membership.peer.Peer;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.Feature;
import io.kadmos.dht.record.FeatureSet;
import io.kadmos.dht.record.Features;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.NodeState;

/**
 * Decides which features are on at this node (protocol.md U1 to U3).
 *
 * <p>
 * A feature comes on when this node, every peer that is neither gone nor lost, and every member in the slot table
 * announce it. A permanent feature also comes on when any node of this cluster has it on. It counts as on only once
 * that is durable, because data in the new format must never reach a disk that an older version would open.
 *
 * <p>
 * The decision is repeated every second and whenever a peer changes state. {@link #isOn} and {@link #isUndecided} are
 * thread-safe; everything else runs on the event loop.
 */
public final class FeatureGate implements Features {

    private static final Logger LOG = LoggerFactory.getLogger(FeatureGate.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    /** A node that has just started needs this long to find the nodes that its slot table does not name. */
    private static final Duration DISCOVERY = Duration.ofSeconds(3);

    private final Membership membership;
    private final MembershipContext context;
    private final Members members;
    private volatile Decision decision = new Decision(FeatureSet.NONE, FeatureSet.ALL);
    private boolean isPersisting;
    /** The uptime at which this node first knew a peer. */
    private @Nullable Duration connectedSince;

    /** A gate at which every feature is undecided until the first {@link #check}. */
    public FeatureGate(Membership membership, MembershipContext context, Members members) {
        this.membership = membership;
        this.context = context;
        this.members = members;
    }

    /**
     * What the slots know about the other nodes.
     *
     * @param others supplies every other node that is a member of a slot
     * @param isForceRemoved whether an operator has force-removed a member's disk
     * @param lostAfter how long a peer must be silent to count as lost
     */
    public record Members(Supplier<Collection<Id>> others, Predicate<Member> isForceRemoved, Duration lostAfter) {}

    private record Decision(FeatureSet on, FeatureSet undecided) {}

    /** Checks now and then periodically, until the loop stops. */
    public void start() {
        check();
        context.loop().schedule(INTERVAL, this::start);
    }

    @Override
    public boolean isOn(Feature feature) {
        return decision.on.contains(feature);
    }

    @Override
    public boolean isUndecided(Feature feature) {
        return decision.undecided.contains(feature);
    }

    /** Decides again, from the newest introductions. */
    public void check() {
        BootstrapRecord bootstrapRecord = membership.bootstrapRecord().orElse(null);
        if (bootstrapRecord == null) {
            return;
        }
        boolean knowsAllPeers = hasFinishedDiscovery();
        FeatureSet on = context.metadata().permanentFeatures();
        FeatureSet undecided = FeatureSet.NONE;
        for (Feature feature : context.profile().supported().list()) {
            if (on.contains(feature) || isRuledOut(feature)) {
                continue;
            }
            boolean isUnopposed = isAnnouncedHere(feature) && opponents(feature).isEmpty();
            boolean isAgreed = isUnopposed && unknownMembers().isEmpty() && (!feature.isPermanent() || knowsAllPeers);
            if (feature.isPermanent() && (isAgreed || isOnElsewhere(feature, bootstrapRecord.clusterId()))) {
                persist(feature);
            } else if (isAgreed) {
                on = on.with(feature);
            } else if (isUnopposed) {
                undecided = undecided.with(feature);
            }
        }
        if (!on.equals(decision.on)) {
            LOG.info("features changed on={}", on);
        }
        decision = new Decision(on, undecided);
    }

    /** The sorted names of the nodes that keep a feature off, or their IDs if the names are unknown. */
    public List<String> waitingFor(Feature feature) {
        if (isOn(feature) || isRuledOut(feature)) {
            return List.of();
        }
        Stream<String> self = Stream.of(membership.introduction().nodeName()).filter(_ -> !isAnnouncedHere(feature));
        return Stream.of(self, opponents(feature).stream().map(Peer::name), unknownMembers().stream().map(Id::hex))
                .flatMap(names -> names).sorted().toList();
    }

    private boolean isRuledOut(Feature feature) {
        return feature.isFixedAtBootstrap() && !defaults().contains(feature);
    }

    private boolean isAnnouncedHere(Feature feature) {
        return context.profile().announces(feature, defaults());
    }

    /** The known nodes that keep a feature off because they do not announce it. */
    List<Peer> opponents(Feature feature) {
        FeatureSet defaults = defaults();
        return membership.peers().stream().filter(peer -> !peer.profile().announces(feature, defaults))
                .filter(peer -> !isGoneOrLost(peer) || members.others.get().contains(peer.id())).toList();
    }

    /** The members of slots with which this node has had no handshake since it started. */
    List<Id> unknownMembers() {
        return members.others.get().stream().filter(node -> membership.peer(node).isEmpty()).toList();
    }

    private boolean hasFinishedDiscovery() {
        if (connectedSince == null && !membership.peers().isEmpty()) {
            connectedSince = context.loop().uptime();
        }
        return connectedSince == null || context.loop().uptime().minus(connectedSince).compareTo(DISCOVERY) >= 0;
    }

    private FeatureSet defaults() {
        return membership.bootstrapRecord().map(BootstrapRecord::features).orElse(FeatureSet.NONE);
    }

    private boolean isGoneOrLost(Peer peer) {
        return peer.state() == NodeState.GONE || members.isForceRemoved.test(peer.asMember())
                || (peer.isSuspect() && context.now().since(peer.lastHeard()).compareTo(members.lostAfter) > 0);
    }

    private boolean isOnElsewhere(Feature feature, Id clusterId) {
        return membership.peers().stream().map(Peer::introduction)
                .anyMatch(theirs -> theirs.announcement().permanent().contains(feature)
                        && clusterId.equals(theirs.clusterId()));
    }

    private void persist(Feature feature) {
        if (!isPersisting) {
            isPersisting = true;
            context.metadata().rememberPermanent(feature, () -> {
                isPersisting = false;
                LOG.warn("{} is now on permanently: versions that lack it can no longer open this data directory or"
                        + " join this cluster", feature.code());
                check();
                membership.introduceEverywhere();
            });
        }
    }
}
