package io.kadmos.dht.node;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.membership.Membership;
import io.kadmos.dht.membership.peer.Peer;
import io.kadmos.dht.message.Introduction;
import io.kadmos.dht.node.Placement.Skipped;
import io.kadmos.dht.node.Placement.Skipped.Reason;
import io.kadmos.dht.quorum.Votes;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.runtime.EventLoop;
import io.kadmos.dht.slot.SlotTable;
import io.kadmos.dht.slot.placement.Shares;
import io.kadmos.dht.slot.placement.Targets;
import io.kadmos.dht.slot.reconfiguration.OwnView;
import io.kadmos.dht.slot.reconfiguration.PeerViews;

/** Describes the placement of slots for operators, and logs when it does not survive a zone. Event loop only. */
final class PlacementReport {

    private static final Logger LOG = LoggerFactory.getLogger(PlacementReport.class);

    /** A cause is logged once two consecutive checks have found it, so that a normal bootstrap or join is silent. */
    private static final Duration CHECK_INTERVAL = Duration.ofMinutes(1);

    private final Membership membership;
    private final SlotTable table;
    private final OwnView own;
    private final PeerViews peers;
    private Optional<String> found = Optional.empty();
    private Optional<String> logged = Optional.empty();

    PlacementReport(Membership membership, SlotTable table, OwnView own, PeerViews peers) {
        this.membership = membership;
        this.table = table;
        this.own = own;
        this.peers = peers;
    }

    /** Checks the protection against the loss of a zone periodically, until the loop ends. */
    void watch(EventLoop loop) {
        loop.schedule(CHECK_INTERVAL, () -> {
            PlacementStatus status = status();
            Optional<String> cause = status.warning().map(_ -> status.cause());
            if (cause.equals(found) && !cause.equals(logged)) {
                logged = cause;
                status.warning().ifPresentOrElse(warning -> LOG.warn("{}: {}",
                        status.survivesZoneLoss() ? "zone missing" : "zones unprotected", warning),
                        () -> LOG.info("no slot is at risk from the loss of a zone any more"));
            }
            found = cause;
            watch(loop);
        });
    }

    PlacementStatus status() {
        return own.shares().map(this::status).orElse(PlacementStatus.NONE);
    }

    private PlacementStatus status(Shares fair) {
        Map<Id, Integer> slots = new LinkedHashMap<>();
        Map<Id, Double> fairSlots = new HashMap<>();
        table.roster().duties().forEach(duty -> slots.merge(duty.member().node(), duty.epochs().size(), Integer::sum));
        for (Member member : fair.members()) {
            slots.putIfAbsent(member.node(), 0);
            fairSlots.put(member.node(), fair.fair(member));
        }
        own.ready().forEach(member -> slots.putIfAbsent(member.node(), 0));
        List<PlacementStatus.Share> shares = slots.entrySet().stream()
                .map(node -> new PlacementStatus.Share(node.getKey(), name(node.getKey()), zone(node.getKey()),
                        node.getValue(), fairSlots.getOrDefault(node.getKey(), 0.0),
                        node.getKey().equals(table.self().node())))
                .sorted(Comparator.comparing(PlacementStatus.Share::name)).toList();
        Optional<Targets> targets = own.targets();
        return new PlacementStatus(targets.isPresent(), shares, zones(shares), targets.map(this::misplaced).orElse(0),
                peers.brokenLinks().isEmpty() && own.hasMovesAhead(peers.full()),
                peers.brokenLinks().stream()
                        .map(link -> new PlacementStatus.Link(name(link.one()), name(link.other()))).toList());
    }

    private List<PlacementStatus.Zone> zones(List<PlacementStatus.Share> shares) {
        Map<Id, String> byNode = new HashMap<>();
        shares.forEach(share -> share.zone().ifPresent(zone -> byNode.put(share.id(), zone)));
        return byNode.values().stream().distinct().sorted()
                .map(zone -> new PlacementStatus.Zone(zone, Collections.frequency(byNode.values(), zone),
                        table.count(configuration -> !Votes
                                .cast(configuration, member -> !byNode.getOrDefault(member.node(), zone).equals(zone))
                                .isWon())))
                .toList();
    }

    private int misplaced(Targets targets) {
        List<Configuration> configurations = table.configurations();
        return (int) IntStream.range(0, configurations.size())
                .filter(index -> !configurations.get(index).members().containsAll(targets.of(new Slot(index)))).count();
    }

    /** The nodes that are nearer to a slot than its farthest member and are not members, nearest first. */
    List<Skipped> skipped(Key key, Configuration current) {
        Slot slot = table.slotOf(key);
        Comparator<Id> nearestFirst = table.space().point(slot).nearestFirst();
        List<Id> members = current.members().stream().map(Member::node).toList();
        Id farthest = Collections.max(members, nearestFirst);
        return Stream.concat(Stream.of(table.self()),
                membership.peers().stream().filter(peer -> peer.state() != NodeState.GONE).map(Peer::asMember))
                .filter(node -> !members.contains(node.node()) && nearestFirst.compare(node.node(), farthest) < 0)
                .sorted(Comparator.comparing(Member::node, nearestFirst))
                .map(node -> new Skipped(name(node.node()), node.node(), key.id().distanceTo(node.node()),
                        zone(node.node()), reason(node, slot)))
                .toList();
    }

    private Reason reason(Member node, Slot slot) {
        if (!own.isReady(node)) {
            return Reason.NOT_READY;
        }
        Optional<Targets> without = own.targets().filter(targets -> !targets.of(slot).contains(node));
        if (without.isEmpty()) {
            return peers.full().contains(node) ? Reason.DISK_FULL : Reason.PENDING;
        }
        Shares shares = without.get().shares();
        long nearerInZone = without.get().of(slot).stream()
                .filter(member -> shares.zone(member).equals(shares.zone(node))
                        && table.space().point(slot).compareDistance(member.node(), node.node()) < 0)
                .count();
        return nearerInZone >= shares.zoneLimit() ? Reason.ZONE : Reason.SHARE;
    }

    /** The zone of a node; empty if it has none or is unknown. */
    Optional<String> zone(Id node) {
        return introduction(node).map(introduction -> introduction.announcement().profile().zone());
    }

    private String name(Id node) {
        return introduction(node).map(Introduction::nodeName).orElseGet(node::shortHex);
    }

    private Optional<Introduction> introduction(Id node) {
        return node.equals(table.self().node())
                ? Optional.of(membership.introduction())
                : membership.peer(node).map(Peer::introduction);
    }
}
