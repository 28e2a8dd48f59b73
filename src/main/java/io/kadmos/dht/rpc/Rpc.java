package io.kadmos.dht.rpc;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.channel.Addressing;
import io.kadmos.dht.channel.Channel;
import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.event.NodeEvent.DropReason;
import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.Decoded;
import io.kadmos.dht.message.Envelope;
import io.kadmos.dht.message.MessageCodec;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.runtime.EventLoop;

/**
 * The RPC endpoint of a node (protocol.md §11). It dispatches incoming requests to {@link RpcServer} and incoming
 * responses to {@link RpcClient}, through which all outgoing calls pass. It merges every message's HLC timestamp into
 * the local clock (protocol.md W11). It drops malformed messages, and unaddressed messages other than a handshake
 * (protocol.md W6). Event loop only.
 */
public final class Rpc implements Caller, HandlerRegistry {

    private static final Logger LOG = LoggerFactory.getLogger(Rpc.class);

    private final Channel channel;
    private final HybridClock clock;
    private final Consumer<NodeEvent> events;
    private final RpcServer server;
    private final RpcClient client;
    private final Supplier<? extends Peers> peers;

    /** A listener for the HLC timestamps that other nodes send. */
    public interface Readings {

        /** A peer's timestamp was accepted. */
        void taken(Id node);

        /** A peer's timestamp was accepted, but this node's clock is too far ahead for that peer. */
        void outrun(Id node);

        /** A peer's timestamp was rejected because it is too far ahead. */
        void refused(Id node, long reading);
    }

    /** What this node knows about the processes that send to it. */
    public interface Peers {

        /** Whether a process lost an identity conflict; this node serves only its handshakes (protocol.md B8). */
        boolean hasLost(Contact contact);

        /** Whether a process is too old for this cluster; this node serves only its handshakes (protocol.md U4). */
        boolean isTooOld(Contact contact);

        /**
         * Repeats the handshake with a peer that serves only this node's handshakes, because the peer may mean an
         * earlier process at this address (protocol.md B8).
         */
        void challenge(Contact peer);

        /** The listener for the HLC timestamps of other nodes. */
        Readings time();
    }

    /** Neither sends, receives nor asks for its peers before {@link #start}. */
    public Rpc(Channel channel, EventLoop loop, RandomGenerator random, HybridClock clock,
            Consumer<NodeEvent> events, Supplier<? extends Peers> peers) {
        this.channel = channel;
        this.clock = clock;
        this.events = events;
        this.peers = peers;
        this.server = new RpcServer(channel, loop, clock, events);
        this.client = new RpcClient(channel, server, loop, random, clock,
                new RpcClient.Listeners(events, peer -> peers.get().challenge(peer)));
    }

    /** Begins to receive. */
    public void start() {
        channel.start(this::received);
    }

    /** Completes every pending call as timed out. This node neither sends nor receives afterwards. */
    public void close() {
        client.close();
        channel.close();
    }

    @Override
    public void call(Contact to, Request request, Call call, Consumer<CallResult> done) {
        client.call(to, request, call, done);
    }

    @Override
    public <R extends Request> void on(Class<R> type, RequestHandler<? super R> handler) {
        server.on(type, handler);
    }

    /** The smoothed round trip to a peer; zero to this node itself. */
    public Duration expectedRoundTrip(Id peer) {
        return client.expectedRoundTrip(peer);
    }

    /** The lowest round trip to a peer in the last minutes; zero to this node itself, and before the first response. */
    public Duration lowestRoundTrip(Id peer) {
        return client.lowestRoundTrip(peer);
    }

    /**
     * The time after which a peer's response is overdue: few responses take longer. For this node itself, which has no
     * round-trip samples, this is the minimum delay.
     */
    public Duration hedgeDelay(Id peer) {
        return client.hedgeDelay(peer);
    }

    /**
     * Whether a request to the peer had to be retransmitted and the peer has not responded since. This flags a dead
     * node within moments, and clears as soon as a slow node responds.
     */
    public boolean isOverdue(Id peer) {
        return client.isOverdue(peer);
    }

    /** For how long {@link #isOverdue} has held; zero if it does not. */
    public Duration overdueFor(Id peer) {
        return client.overdueFor(peer);
    }

    /** Whether half of the calls that a peer may have are in flight, and it has accepted a record within a second. */
    public boolean isBusy(Id peer) {
        return client.isBusy(peer);
    }

    /** How long to wait for a peer's response to a small request. */
    public RpcTimeouts waitLimit(Id peer) {
        return client.waitLimit(peer);
    }

    private void received(Contact from, ByteBuffer message, Addressing addressing) {
        boolean small = message.remaining() <= channel.smallMessageBytes();
        Decoded decoded = MessageCodec.decode(message);
        if (addressing == Addressing.UNADDRESSED && !isHello(decoded)) {
            drop(DropReason.UNADDRESSED);
            return;
        }
        switch (decoded) {
            case Decoded.Valid(var envelope) -> received(from, envelope, small);
            case Decoded.Reminder(var requestId) -> server.reminded(from, requestId);
            case Decoded.UnknownRequest(var requestId) -> server.unknown(from, requestId);
            case Decoded.Malformed(var reason) -> {
                LOG.debug("dropped a malformed message: peer={} reason={}", from, reason);
                drop(DropReason.MALFORMED);
            }
        }
    }

    private void received(Contact from, Envelope envelope, boolean small) {
        if (clock.observe(envelope.hlc())) {
            taken(from, envelope.hlc());
        } else {
            refuse(from, envelope.hlc());
        }
        boolean reached = clock.reaches(envelope.message().reading());
        if (!reached) {
            refuse(from, envelope.message().reading());
        }
        switch (envelope.message()) {
            case Request request when peers.get().hasLost(from) && !(request instanceof Request.Hello) ->
                server.contest(from, envelope.requestId());
            case Request request when peers.get().isTooOld(from) && !(request instanceof Request.Hello) ->
                server.refuse(from, envelope.requestId());
            case Request _ when !reached -> server.refuse(from, envelope.requestId());
            case Request request -> server.received(from, envelope, request);
            case Response response -> client.received(from, envelope.requestId(),
                    reached && mayRespond(from, response) ? response : new Response.Busy(), small);
        }
    }

    /** A process that lost an identity conflict may respond only to a handshake (protocol.md B8). */
    private boolean mayRespond(Contact from, Response response) {
        return !peers.get().hasLost(from) || response instanceof Response.Welcome
                || response instanceof Response.Disagrees;
    }

    /** The rest of the message is still processed: it lets a node detect that its clock is wrong (protocol.md W14). */
    private void refuse(Contact from, long reading) {
        LOG.debug("rejected an HLC timestamp that is too far ahead: peer={} timestamp={}", from, reading);
        events.accept(new NodeEvent.ReadingRefused());
        peers.get().time().refused(from.id(), reading);
    }

    private void taken(Contact from, long reading) {
        Readings readings = peers.get().time();
        if (clock.outruns(reading)) {
            readings.outrun(from.id());
        } else {
            readings.taken(from.id());
        }
    }

    private void drop(DropReason reason) {
        events.accept(new NodeEvent.DatagramDropped(reason));
    }

    private static boolean isHello(Decoded decoded) {
        return decoded instanceof Decoded.Valid(var envelope) && envelope.message() instanceof Request.Hello;
    }
}
