package io.kadmos.dht.membership;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.membership.peer.AddressBook;
import io.kadmos.dht.membership.peer.MembershipContext;
import io.kadmos.dht.membership.peer.MembershipSettings;
import io.kadmos.dht.membership.peer.Peer;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.runtime.EventLoop.Timer;

/**
 * The failure detector (kademlia.md). Liveness decides which node is asked first, never what a quorum is
 * (protocol.md C1).
 *
 * <p>
 * A node is pinged when it has not been heard from for one ping interval. A node with constant traffic is still pinged
 * every {@code HEARD_INTERVALS} intervals, to measure its clock. A suspect node is pinged every
 * {@code SUSPECT_INTERVALS} intervals, and a node that is gone is never pinged. At most {@link #MAX_PINGS} nodes are
 * pinged per interval, least recently pinged first, so idle traffic does not grow with the cluster. A node that has
 * just missed a ping is pinged again at once, outside that limit.
 *
 * <p>
 * A node becomes suspect when it misses several consecutive pings or other requests. Its own requests excuse it, but
 * only for twice as many pings, because the link may be cut in one direction. A node is no longer suspect once it
 * responds to a ping or a handshake.
 */
final class Liveness {

    /** The most pings in one interval. In a cluster with more nodes, each is pinged less often. */
    static final int MAX_PINGS = 12;
    /** After how many intervals a suspect node is pinged again. */
    private static final int SUSPECT_INTERVALS = 4;
    /** After how many intervals a node that is heard anyway is pinged, so that its clock is measured. */
    private static final int HEARD_INTERVALS = 10;
    /** In a large cluster, a handshake is repeated after about this many pings, so that its rate is limited too. */
    private static final int PINGS_PER_HANDSHAKE = 10;

    private final AddressBook book;
    private final MembershipSettings settings;
    private final MembershipContext context;
    private final BooleanSupplier needsTime;
    private final Consumer<Event> events;
    /** By node; every tick removes the nodes that are not in the address book. */
    private final Map<Id, PingState> pingStates = new TreeMap<>();

    private @Nullable Timer timer;

    /** Pings every node in every interval while this node needs to confirm the time. */
    Liveness(AddressBook book, MembershipSettings settings, MembershipContext context, BooleanSupplier needsTime,
            Consumer<Event> events) {
        this.book = book;
        this.settings = settings;
        this.context = context;
        this.needsTime = needsTime;
        this.events = events;
    }

    /** A failure detector event: a node recovered or became suspect, or its clock was measured. */
    sealed interface Event {

        /** A suspect node was heard again. */
        record Returned(Peer peer) implements Event {}

        /** A node became suspect. */
        record Silent(Peer peer) implements Event {}

        /** A known node responded to a ping. */
        record Responded(Peer peer, Response.Pong pong, Duration roundTrip) implements Event {}
    }

    void start() {
        timer = context.loop().schedule(settings.pingInterval(), this::tick);
    }

    void close() {
        if (timer != null) {
            timer.cancel();
        }
    }

    /** Records that a node completed a handshake. */
    void onHandshake(Peer peer) {
        pingState(peer).timedOut = 0;
        heard(peer.id());
        if (needsTime.getAsBoolean()) {
            ping(peer.contact(), _ -> {});
        }
    }

    /** Notes that a node was heard from its known address. */
    void heard(Id id) {
        PingState pingState = pingStates.get(id);
        if (pingState != null) {
            pingState.missed = 0;
        }
        book.heard(id, context.now()).ifPresent(peer -> events.accept(new Event.Returned(peer)));
    }

    /** Records that a node did not respond to a request. */
    void missed(Id id) {
        PingState pingState = pingStates.computeIfAbsent(id, _ -> new PingState(Duration.ZERO));
        pingState.missed++;
        if (pingState.missed >= settings.missedPings() || pingState.timedOut >= 2 * settings.missedPings()) {
            book.suspect(id).ifPresent(peer -> events.accept(new Event.Silent(peer)));
        }
    }

    /**
     * Pings a contact immediately and reports whether it responded within one ping interval. A node that is gone counts
     * as silent, because a ping would claim a new node at its address (protocol.md W19).
     */
    void ping(Contact contact, Consumer<Boolean> responded) {
        if (book.peer(contact.id()).filter(peer -> peer.state() == NodeState.GONE).isPresent()) {
            responded.accept(false);
            return;
        }
        Request ping = new Request.Ping(context.loop().wallTime().toEpochMilli());
        context.caller().call(contact, ping, Call.within(settings.pingInterval()),
                result -> responded.accept(recordPingResult(contact, result)));
    }

    /** How much longer than one interval it takes to ping every node once; zero in a small cluster. */
    Duration delay() {
        return settings.pingInterval().multipliedBy(Math.max(0, book.size() - 1) / MAX_PINGS);
    }

    /** Whether the introduction of a node is so old that the handshake must be repeated. */
    boolean isHandshakeDue(Peer peer) {
        Duration maxAge = settings.introductionAge().plus(delay().multipliedBy(PINGS_PER_HANDSHAKE));
        return context.now().since(peer.introduced()).compareTo(maxAge) >= 0;
    }

    private void tick() {
        pingStates.keySet().removeIf(id -> book.peer(id).isEmpty());
        due().forEach(this::sendDuePing);
        start();
    }

    private List<Peer> due() {
        int heardIntervals = needsTime.getAsBoolean() ? 1 : HEARD_INTERVALS;
        Comparator<Peer> askedLongestAgo = Comparator.comparing(peer -> pingState(peer).lastAsked);
        List<Peer> due = book.peers().stream().filter(peer -> isDue(peer, heardIntervals)).sorted(askedLongestAgo)
                .toList();
        return Stream.concat(due.stream().filter(this::hasMissedLastPing),
                due.stream().filter(peer -> !hasMissedLastPing(peer)).limit(MAX_PINGS)).toList();
    }

    private boolean hasMissedLastPing(Peer peer) {
        return !peer.isSuspect() && pingState(peer).timedOut > 0;
    }

    private boolean isDue(Peer peer, int heardIntervals) {
        PingState pingState = pingState(peer);
        if (peer.state() == NodeState.GONE || pingState.isBeingAsked) {
            return false;
        }
        return peer.isSuspect()
                ? haveElapsed(SUSPECT_INTERVALS, pingState.lastAsked)
                : hasMissedLastPing(peer) || haveElapsed(1, peer.lastHeard().uptime())
                        || haveElapsed(heardIntervals, pingState.lastAsked);
    }

    private boolean haveElapsed(int intervals, Duration since) {
        Duration passed = context.loop().uptime().minus(since);
        return passed.compareTo(settings.pingInterval().multipliedBy(intervals)) >= 0;
    }

    /** The ping state of a node. For a new node, the handshake counts as its first ping. */
    private PingState pingState(Peer peer) {
        return pingStates.computeIfAbsent(peer.id(), _ -> new PingState(peer.lastHeard().uptime()));
    }

    private void sendDuePing(Peer peer) {
        PingState pingState = pingState(peer);
        pingState.isBeingAsked = true;
        pingState.lastAsked = context.loop().uptime();
        ping(peer.contact(), responded -> pingState.isBeingAsked = false);
    }

    private boolean recordPingResult(Contact contact, CallResult result) {
        book.peer(contact.id()).filter(peer -> peer.contact().equals(contact)).map(this::pingState)
                .ifPresent(pingState -> pingState.timedOut = result instanceof CallResult.TimedOut
                        ? pingState.timedOut + 1
                        : 0);
        if (result instanceof CallResult.Responded(Response.Pong pong, Duration roundTrip)) {
            heard(contact.id());
            book.peer(contact.id())
                    .ifPresent(peer -> events.accept(new Event.Responded(peer, pong, roundTrip)));
            return true;
        }
        missed(contact.id());
        return false;
    }

    /** The state of the pings to one node: how many it missed in a row, and when it was pinged last. */
    private static final class PingState {
        private int missed;
        /** Unlike {@code missed}, this count is not reset by a request from the node. */
        private int timedOut;
        private boolean isBeingAsked;
        private Duration lastAsked;

        PingState(Duration lastAsked) {
            this.lastAsked = lastAsked;
        }
    }
}
