package io.kadmos.dht.slot.reconfiguration;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.membership.Membership;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.NodeState;

/**
 * Finds pairs of live nodes that cannot reach each other, by comparing other nodes' reports with this node's own
 * failure detector (protocol.md C13). A request needs both directions, so a link that is cut in one direction is
 * reported like any other. Event loop only.
 */
public final class BrokenLinks {

    private static final Logger LOG = LoggerFactory.getLogger(BrokenLinks.class);

    /** Nodes notice a crash or a restart at different times, so a difference must last this many ticks. */
    private static final int CONFIRMING_TICKS = 6;

    private final Membership membership;
    private final Id self;
    private final Duration tick;
    private Map<Link, Duration> since = Map.of();
    private List<Link> confirmed = List.of();

    /** Two nodes, the one with the smaller ID first. */
    public record Link(Id one, Id other) {

        private static Link between(Id a, Id b) {
            return a.compareTo(b) < 0 ? new Link(a, b) : new Link(b, a);
        }
    }

    BrokenLinks(Membership membership, Id self, Duration tick) {
        this.membership = membership;
        this.self = self;
        this.tick = tick;
    }

    /** Evaluates the recent reports, and logs changes of this node's own links. */
    void check(Map<Member, PeerReport> reports, Duration now) {
        Map<Link, Duration> current = new TreeMap<>(Comparator.comparing(Link::one).thenComparing(Link::other));
        reports.forEach((member, report) -> links(member, report)
                .forEach(link -> current.put(link, since.getOrDefault(link, now))));
        since = current;
        Duration latest = now.minus(tick.multipliedBy(CONFIRMING_TICKS));
        List<Link> before = confirmed;
        confirmed = current.entrySet().stream().filter(each -> each.getValue().compareTo(latest) <= 0)
                .map(Map.Entry::getKey).toList();
        ownPeers(confirmed, before).forEach(name -> LOG.warn("broken link: this node cannot reach a node that other"
                + " nodes reach name={}; check the network and firewalls in both directions", name));
        ownPeers(before, confirmed).forEach(name -> LOG.info("link is no longer reported as broken name={}", name));
    }

    List<Link> confirmed() {
        return confirmed;
    }

    /** Whether a member's report indicates a broken link. */
    boolean isReportedBy(Member member, PeerReport report) {
        return links(member, report).findAny().isPresent();
    }

    /** Whether a node is suspect or has never responded to this node. A node that has left does not count. */
    boolean isUnreachable(Id node) {
        return !node.equals(self) && membership.peer(node).map(peer -> peer.state() == NodeState.SUSPECT).orElse(true);
    }

    private Stream<Link> links(Member reporter, PeerReport report) {
        if (isUnreachable(reporter.node())) {
            return Stream.empty();
        }
        Stream<Link> own = report.serving().stream().map(Member::node).filter(this::isUnreachable)
                .map(node -> Link.between(self, node));
        Stream<Link> theirs = report.unreachable().stream()
                .filter(node -> membership.peer(node).filter(peer -> peer.state().serves()).isPresent())
                .map(node -> Link.between(reporter.node(), node));
        return Stream.concat(own, theirs);
    }

    /** The names at the other end of this node's links that are in one list and not in the other. */
    private Stream<String> ownPeers(List<Link> links, List<Link> except) {
        return links.stream().filter(link -> link.one().equals(self) || link.other().equals(self))
                .filter(link -> !except.contains(link)).map(link -> link.one().equals(self) ? link.other() : link.one())
                .map(node -> membership.nameOf(node).orElseGet(node::shortHex));
    }
}
