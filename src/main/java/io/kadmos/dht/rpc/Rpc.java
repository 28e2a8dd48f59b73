package io.kadmos.dht.rpc;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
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
 * Calls between this node and the others (protocol.md §11). A received request goes to the server of this node, a
 * received response to its client; every call of this node goes through the client. This class adopts the clock of
 * every message (protocol.md W11), and drops what is malformed, or unaddressed and no {@code Handshake}
 * (protocol.md W6). Event loop only.
 */
public final class Rpc implements Caller, HandlerRegistry {

    private static final Logger LOG = LoggerFactory.getLogger(Rpc.class);

    private final Channel channel;
    private final HybridClock clock;
    private final Consumer<NodeEvent> events;
    private final RpcServer server;
    private final RpcClient client;
    private @Nullable Readings readings;
    private Predicate<Contact> hasLost = contact -> false;

    /** What hears of the clock readings that other nodes show. */
    public interface Readings {

        /** A reading of another node was taken. */
        void taken(Id node);

        /** A reading of another node was taken, and this node's own is too far ahead for that one. */
        void outrun(Id node);

        /** A reading of another node was too far ahead. */
        void refused(Id node, long reading);
    }

    /**
     * Sets the rule about contacts whose place another process took (protocol.md B8).
     *
     * @param losers these contacts; this node answers only their greetings
     * @param ignoredBy hears of a node that answers only greetings of this one. It may mean an earlier process at this
     *     address, so this node then greets it
     */
    public void onContest(Predicate<Contact> losers, Consumer<Contact> ignoredBy) {
        hasLost = losers;
        client.onContest(ignoredBy);
    }

    /** Neither sends nor receives before {@link #start}. */
    public Rpc(Channel channel, EventLoop loop, RandomGenerator random, HybridClock clock,
            Consumer<NodeEvent> events) {
        this.channel = channel;
        this.clock = clock;
        this.events = events;
        this.server = new RpcServer(channel, loop, clock, events);
        this.client = new RpcClient(channel, server, loop, random, clock, events);
    }

    /** Sets what hears of the clock readings of other nodes. */
    public void onReading(Readings listener) {
        readings = listener;
    }

    /** Begins to receive. */
    public void start() {
        channel.start(this::received);
    }

    /** Ends every open call as timed out. From here on this node neither sends nor receives. */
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

    /**
     * How long after a request an answer of a peer is overdue: few answers take longer. For this node itself, whose
     * answers measure no round trip, it is the shortest delay.
     */
    public Duration hedgeDelay(Id peer) {
        return client.hedgeDelay(peer);
    }

    /**
     * Whether an answer of a peer is so late that a request was sent again, and the peer has answered nothing since. So
     * a node that has died is told from the others within moments, and a node that was only slow when it answers.
     */
    public boolean isOverdue(Id peer) {
        return client.isOverdue(peer);
    }

    /** How long to wait for an answer of a peer to a small request. */
    public Patience patience(Id peer) {
        return client.patience(peer);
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
                LOG.debug("Malformed message: peer={} reason={}", from, reason);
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
            case Request request when hasLost.test(from) && !(request instanceof Request.Hello) ->
                server.contest(from, envelope.requestId());
            case Request _ when !reached -> server.refuse(from, envelope.requestId());
            case Request request -> server.received(from, envelope, request);
            case Response response -> client.received(from, envelope.requestId(),
                    reached && counts(from, response) ? response : new Response.Busy(), small);
        }
    }

    /** A process that lost its place may answer a greeting, and has no other say (protocol.md B8). */
    private boolean counts(Contact from, Response response) {
        return !hasLost.test(from) || response instanceof Response.Welcome || response instanceof Response.Disagrees;
    }

    /** The rest of the message counts: by it a node with a wrong clock learns what is wrong (protocol.md W14). */
    private void refuse(Contact from, long reading) {
        LOG.debug("Clock reading refused: peer={} reading={}", from, reading);
        events.accept(new NodeEvent.ReadingRefused());
        if (readings != null) {
            readings.refused(from.id(), reading);
        }
    }

    private void taken(Contact from, long reading) {
        if (readings == null) {
            return;
        }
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
