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
import io.kadmos.dht.channel.SenderInstance;
import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.event.NodeEvent.DropReason;
import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.Decoded;
import io.kadmos.dht.message.Envelope;
import io.kadmos.dht.message.Introduction;
import io.kadmos.dht.message.Message;
import io.kadmos.dht.message.MessageCodec;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.rpc.HeldMessages.Received;
import io.kadmos.dht.runtime.EventLoop;

/**
 * The RPC endpoint of a node (protocol.md §11). It dispatches incoming requests to {@link RpcServer} and incoming
 * responses to {@link RpcClient}, through which all outgoing calls pass. A message counts only if its sender has shown
 * the same cluster (protocol.md W18), and only then is its HLC timestamp merged into the local clock (protocol.md W11).
 * Malformed messages are dropped, as are unaddressed ones other than a handshake (protocol.md W6). Event loop only.
 */
public final class Rpc implements Caller, HandlerRegistry {

    private static final Logger LOG = LoggerFactory.getLogger(Rpc.class);

    private final Channel channel;
    private final HybridClock clock;
    private final Consumer<NodeEvent> events;
    private final RpcServer server;
    private final RpcClient client;
    private final HeldMessages held;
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

        /** How far the messages of a sender count (protocol.md W18). */
        SenderTrust standing(SenderInstance sender);

        /** Records that a message came from a node of another cluster. */
        void heardOtherCluster(Contact from, String name, Id cluster);

        /** Records that a node of another cluster has pinged this node, as it does its peers (protocol.md W19). */
        void pingedByOtherCluster(Id node, Id cluster);

        /** Whether a process lost an identity conflict; this node serves only its handshakes (protocol.md B8). */
        boolean hasLost(Contact contact);

        /** Whether a process is too old for this cluster; this node serves only its handshakes (protocol.md U4). */
        boolean rejectsVersionOf(Contact contact);

        /**
         * Starts a handshake with a peer that has not shown its cluster, or that serves only this node's handshakes,
         * because the peer may mean an earlier process at this address (protocol.md W18, B8).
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
        this.held = new HeldMessages(channel, loop);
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
    @Override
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

    /** The time since a peer last responded to any call; zero for this node itself. */
    public Duration silentFor(Id peer) {
        return client.silentFor(peer);
    }

    /** Whether half of the calls that a peer may have are in flight, and it has accepted a record within a second. */
    public boolean isBusy(Id peer) {
        return client.isBusy(peer);
    }

    /** Whether a peer has had open calls for a second, and has accepted no record meanwhile. */
    public boolean isStalled(Id peer) {
        return client.isStalled(peer);
    }

    /** How long to wait for a peer's response to a small request. */
    public RpcTimeouts waitLimit(Id peer) {
        return client.waitLimit(peer);
    }

    private void received(Contact from, SenderInstance instance, ByteBuffer message, Addressing addressing) {
        int bytes = message.remaining();
        Decoded decoded = MessageCodec.decode(message);
        if (addressing == Addressing.UNADDRESSED && !isHello(decoded)) {
            drop(DropReason.UNADDRESSED);
            return;
        }
        switch (decoded) {
            case Decoded.Valid(var envelope) -> received(new Received(from, instance, envelope, bytes));
            case Decoded.Reminder(var requestId) -> server.reminded(from, requestId);
            case Decoded.UnknownRequest(var requestId) -> server.unknown(from, requestId);
            case Decoded.Malformed(var reason) -> {
                LOG.debug("dropped a malformed message: peer={} reason={}", from, reason);
                drop(DropReason.MALFORMED);
            }
        }
    }

    private void received(Received message) {
        Introduction shown = switch (message.envelope().message()) {
            case Request.Hello hello -> hello.introduction();
            case Response.Welcome welcome -> welcome.introduction();
            default -> null;
        };
        if (shown == null) {
            dispatchOr(message, this::awaitHandshake);
        } else {
            message.instance().show(new SenderInstance.Identity(shown.nodeName(), shown.disk(), shown.clusterId()));
            dispatchOr(message, this::reject);
            held.release(message.instance()).forEach(each -> dispatchOr(each, this::reject));
        }
    }

    /** Dispatches a message if it counts. Otherwise {@code undecided} receives it, unless it can never count. */
    private void dispatchOr(Received message, Consumer<Received> undecided) {
        SenderTrust standing = peers.get().standing(message.instance());
        Envelope envelope = message.envelope();
        Message content = envelope.message();
        SenderInstance.Identity sender = message.instance().identity();
        if (standing == SenderTrust.SAME_CLUSTER) {
            observe(message.from(), envelope.hlc());
            dispatch(message);
        } else if (standing.admits(content,
                content instanceof Request ? content : client.requestOf(envelope.requestId()))) {
            dispatch(message);
        } else if (sender == null || sender.cluster() == null) {
            undecided.accept(message);
        } else {
            if (standing == SenderTrust.OTHER_CLUSTER) {
                peers.get().heardOtherCluster(message.from(), sender.name(), sender.cluster());
                if (content instanceof Request.Ping) {
                    peers.get().pingedByOtherCluster(message.from().id(), sender.cluster());
                }
            }
            reject(message);
        }
    }

    private void awaitHandshake(Received message) {
        peers.get().challenge(message.from());
        if (!held.add(message)) {
            drop(DropReason.OVERLOAD);
            reject(message);
        }
    }

    /** Refuses a request. A response is dropped, so that the node that was called counts as silent. */
    private void reject(Received message) {
        if (message.envelope().message() instanceof Request) {
            server.refuse(message.from(), message.envelope().requestId());
        }
    }

    private void observe(Contact from, long reading) {
        if (clock.observe(reading)) {
            taken(from, reading);
        } else {
            refuse(from, reading);
        }
    }

    private void dispatch(Received message) {
        Contact from = message.from();
        Envelope envelope = message.envelope();
        boolean reached = clock.reaches(envelope.message().reading());
        if (!reached) {
            refuse(from, envelope.message().reading());
        }
        switch (envelope.message()) {
            case Request request when peers.get().hasLost(from) && !(request instanceof Request.Hello) ->
                server.contest(from, envelope.requestId());
            case Request request when peers.get().rejectsVersionOf(from) && !(request instanceof Request.Hello) ->
                server.refuse(from, envelope.requestId());
            case Request _ when !reached -> server.refuse(from, envelope.requestId());
            case Request request -> server.received(from, envelope, request);
            case Response response -> client.received(from, message.instance(), envelope.requestId(),
                    reached && mayRespond(from, response) ? response : new Response.Busy(),
                    message.bytes() <= channel.smallMessageBytes());
        }
    }

    /**
     * Whether a response counts. A process that lost an identity conflict may respond only to a handshake (protocol.md
     * B8).
     */
    private boolean mayRespond(Contact from, Response response) {
        return !peers.get().hasLost(from) || response instanceof Response.Welcome
                || response instanceof Response.Disagrees;
    }

    /**
     * Reports a timestamp that is too far ahead. The rest of the message is still processed: it lets a node detect that
     * its clock is wrong (protocol.md W14).
     */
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
