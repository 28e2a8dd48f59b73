package io.kadmos.dht.rpc;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.call.RequestTrace;
import io.kadmos.dht.channel.Alarm;
import io.kadmos.dht.channel.Channel;
import io.kadmos.dht.channel.SenderInstance;
import io.kadmos.dht.channel.Traffic;
import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.event.NodeEvent.CallEnd;
import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.Envelope;
import io.kadmos.dht.message.Message;
import io.kadmos.dht.message.MessageCodec;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.Response.Disagrees.Cause;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.TraceContext;
import io.kadmos.dht.runtime.EventLoop;

/**
 * Sends requests to other nodes and matches their responses by request ID (protocol.md W8, W9, W10). Event loop only.
 *
 * <p>
 * The channel may lose a request or its response, and the client cannot distinguish a loss from a slow or dead peer.
 * Retransmitting too early adds load to a busy peer; retransmitting too late adds latency to every loss. The client
 * therefore estimates each peer's round-trip time as TCP does (RFC 6298), retransmits when the response is later than
 * that estimate allows, and doubles the wait each time. After {@value #QUICK_SENDS} transmissions it uses the
 * longest wait. It never stops before the deadline, because unanswered calls count against the limit per peer, and
 * would lock out a peer that has returned.
 * Unless a later response shows a loss, a retransmission before the longest wait needs {@link RetransmissionBudget}.
 * Duplicates are harmless: requests are idempotent, and the server caches recent responses.
 *
 * <p>
 * The channel retransmits the parts of a large request itself, so the client does not resend such a request while its
 * parts are in flight. Once the peer has acknowledged all parts, only the response can be missing, and the client sends
 * a short reminder instead of the request. A large request for which the channel has no memory waits in
 * {@link WaitingCalls}, which does not count as a transmission. The calls of bulk transfers wait in {@link BulkCalls}.
 *
 * <p>
 * Every call completes exactly once. A timeout or refusal does not mean that the request had no effect, because the
 * peer may have executed any copy of it.
 */
final class RpcClient {

    /** Maximum number of calls in flight to one peer. Further calls are refused immediately (protocol.md W10). */
    static final int MAX_IN_FLIGHT_PER_PEER = 256;
    /** How many transmissions of a request follow the round-trip time of the peer. */
    static final int QUICK_SENDS = 4;

    private static final Logger LOG = LoggerFactory.getLogger(RpcClient.class);
    private static final long MAX_DEADLINE_MILLIS = 3_600_000;
    /** How often waiting calls are checked. The channel holds enough for a peer to stay busy meanwhile. */
    private static final long POLL_NANOS = 5_000_000;

    private static final CallResult TOO_MANY = new CallResult.Refused("too many requests to the node are in flight");
    private static final CallResult BUSY = new CallResult.Refused("busy");
    private static final CallResult CONTESTED = new CallResult.Refused(
            "another process is using this node's disk identity");

    private final Channel channel;
    private final RpcServer server;
    private final EventLoop loop;
    private final HybridClock clock;
    private final Consumer<NodeEvent> events;
    private final MessageCodec codec = new MessageCodec();
    private final Map<Long, OpenCall> open = new LinkedHashMap<>();
    private final TreeSet<OpenCall> byDueTime = new TreeSet<>();
    private final Alarm alarm;
    private final WaitingCalls waiting;
    private final PeerTimings peers = new PeerTimings();
    private final RetransmissionBudget budget = new RetransmissionBudget();
    private final Consumer<Contact> ignoredBy;
    private long nextRequestId;
    private boolean closed;

    /** The second listener receives the peers that serve only this node's handshakes. */
    record Listeners(Consumer<NodeEvent> events, Consumer<Contact> ignoredBy) {}

    /** Creates a client that calls other nodes over the channel, and this node directly through its server. */
    RpcClient(Channel channel, RpcServer server, EventLoop loop, RandomGenerator random, HybridClock clock,
            Listeners listeners) {
        this.channel = channel;
        this.server = server;
        this.loop = loop;
        this.clock = clock;
        this.events = listeners.events();
        this.ignoredBy = listeners.ignoredBy();
        this.alarm = new Alarm(loop, this::wake);
        this.waiting = new WaitingCalls(channel);
        this.nextRequestId = random.nextLong();
    }

    /** Sends a request; see {@link Caller#call}. */
    void call(Contact to, Request request, Call call, Consumer<CallResult> done) {
        RequestTrace trace = call.trace();
        if (trace == null) {
            call(to, request, call, null, done);
        } else {
            RequestTrace.TracedRpc query = trace.asking(to, request.typeName());
            call(to, request, call, query.context(), result -> {
                query.ended(kind(result));
                reportDelay(result, trace);
                done.accept(result);
            });
        }
    }

    private void call(Contact to, Request request, Call call, @Nullable TraceContext trace,
            Consumer<CallResult> done) {
        long timeoutMillis = Math.min(call.timeout().toMillis(), MAX_DEADLINE_MILLIS);
        PeerTiming peer = peers.of(to.id());
        boolean isBulk = call.isBulk() && !to.id().equals(channel.self());
        if (closed || timeoutMillis <= 0) {
            loop.execute(() -> complete(request, done, new CallResult.TimedOut(), Duration.ZERO));
        } else if ((peer.inFlight() >= MAX_IN_FLIGHT_PER_PEER && !(request instanceof Request.Hello))
                || (isBulk && peer.bulk().isFull())) {
            // A handshake is exempt, because the responses to all those calls may be waiting for it.
            loop.execute(() -> complete(request, done, TOO_MANY, Duration.ZERO));
        } else {
            Envelope envelope = new Envelope(nextRequestId++, (int) timeoutMillis, clock.latest(), request,
                    trace, isBulk);
            begin(new OpenCall(to, envelope, call, peer, done, nowNanos()), request);
        }
    }

    /** The smoothed round trip to a peer; zero to this node itself. */
    Duration expectedRoundTrip(Id peer) {
        return peer.equals(channel.self()) ? Duration.ZERO : Duration.ofNanos(peers.roundTrip(peer).smoothedNanos());
    }

    Duration lowestRoundTrip(Id peer) {
        return Duration.ofNanos(peers.lowestRoundTripNanos(peer));
    }

    /** The time after which a peer's response is overdue; see {@link Rpc#hedgeDelay}. */
    Duration hedgeDelay(Id peer) {
        return peer.equals(channel.self()) ? PeerTimings.MIN_HEDGE : peers.hedgeDelay(peer);
    }

    /** Whether a response from the peer is overdue; see {@link Rpc#isOverdue}. */
    boolean isOverdue(Id peer) {
        return peers.isOverdue(peer);
    }

    Duration overdueFor(Id peer) {
        return Duration.ofNanos(peers.overdueNanos(peer, nowNanos()));
    }

    Duration silentFor(Id peer) {
        return Duration.ofNanos(peer.equals(channel.self()) ? 0 : nowNanos() - peers.of(peer).lastResponseNanos());
    }

    boolean isStalled(Id peer) {
        return peers.isStalled(peer, nowNanos());
    }

    boolean isBusy(Id peer) {
        return peers.isBusy(peer, nowNanos());
    }

    /** How long to wait for a peer's response to a small request. */
    RpcTimeouts waitLimit(Id peer) {
        return peers.waitLimit(peer);
    }

    /** Completes every pending call as timed out. Later calls time out immediately. */
    void close() {
        closed = true;
        alarm.cancel();
        byDueTime.clear();
        for (OpenCall call : List.copyOf(open.values())) {
            end(call, new CallResult.TimedOut());
        }
    }

    private void begin(OpenCall call, Request request) {
        open.put(call.requestId(), call);
        call.peer().callBegan(call.sinceNanos());
        if (call.to().id().equals(channel.self())) {
            loop.execute(() -> server.handleOwn(call.to(), request,
                    response -> loop.execute(() -> responded(call, response))));
        } else if (call.isBulk()) {
            budget.callBegan();
            call.peer().bulk().add(call);
            startBulkCalls(call.peer());
        } else {
            budget.callBegan();
            send(call, nowNanos());
        }
        recheck(call);
    }

    /** Sends the bulk calls that fit into the window, except for those whose responses are no longer needed. */
    private void startBulkCalls(PeerTiming peer) {
        peer.bulk().startNext().ifPresent(call -> {
            byDueTime.remove(call);
            if (call.isAbandoned() || call.checkTimeout(nowNanos())) {
                loop.execute(() -> end(call, new CallResult.TimedOut()));
            } else {
                send(call, nowNanos());
                recheck(call);
            }
            startBulkCalls(peer);
        });
    }

    /** The request of a pending call; null if no call has this ID. */
    @Nullable Message requestOf(long requestId) {
        OpenCall call = open.get(requestId);
        return call == null ? null : call.request();
    }

    /** Handles a response. Ignores it if no pending call matches. */
    void received(Contact from, SenderInstance sender, long requestId, Response response, boolean small) {
        OpenCall call = open.get(requestId);
        if (call != null && call.acceptsResponseFrom(from.id())) {
            if (call.to().endpoint().equals(from.endpoint())) {
                channel.prove(from.endpoint());
            }
            long nowNanos = nowNanos();
            call.peer().responded(call.sinceNanos(), nowNanos);
            if (small && call.wasSentOnce()) {
                peers.responded(call.peer(), nowNanos - call.sinceNanos());
                call.peer().lowest().sample(nowNanos - call.sinceNanos(), nowNanos);
            }
            responded(call, call.isVoteOfAnotherDisk(sender, response) ? new Response.NotActive() : response);
        }
    }

    private void responded(OpenCall call, Response response) {
        if (response instanceof Response.Disagrees(Cause cause, _) && cause == Cause.DISK_TAKEN
                && !(call.request() instanceof Request.Hello)) {
            ignoredBy.accept(call.to());
            end(call, CONTESTED);
            return;
        }
        if (response instanceof Response.Accepted
                || (response instanceof Response.Granted && call.request() instanceof Request.AcceptAll)) {
            call.peer().accepted(nowNanos());
        }
        end(call, switch (response) {
            case Response.Busy() -> BUSY;
            case Response.Unsupported() -> CallResult.UNSUPPORTED;
            default -> new CallResult.Responded(response, elapsed(call));
        });
    }

    private void end(OpenCall call, CallResult result) {
        if (open.remove(call.requestId(), call)) {
            byDueTime.remove(call);
            waiting.remove(call);
            call.peer().callEnded();
            call.abandonSending();
            if (call.isBulk() && !closed) {
                call.peer().bulk().ended(call, result, nowNanos());
                startBulkCalls(call.peer());
            }
            complete(call.request(), call.done(), result, elapsed(call));
        }
    }

    private void complete(Message request, Consumer<CallResult> done, CallResult result, Duration elapsed) {
        String type = request.typeName();
        events.accept(new NodeEvent.CallEnded(type, kind(result), elapsed));
        try {
            done.accept(result);
        } catch (RuntimeException e) {
            // Top-level handler for callbacks: an exception aborts only its own operation, not other due calls.
            LOG.error("unexpected exception: where=response to {}", type, e);
            events.accept(new NodeEvent.BugCaught("response to " + type));
        }
    }

    private void wake() {
        long nowNanos = nowNanos();
        while (!byDueTime.isEmpty() && byDueTime.first().dueNanos() <= nowNanos) {
            OpenCall call = byDueTime.removeFirst();
            OptionalLong lastPart = call.isBulk()
                    ? call.peer().bulk().lastPartNanos(call, channel)
                    : OptionalLong.empty();
            lastPart.ifPresent(call::progressed);
            if (call.checkTimeout(nowNanos)) {
                end(call, new CallResult.TimedOut());
            } else {
                overdue(call, lastPart.isPresent(), nowNanos);
                byDueTime.add(call);
            }
        }
        if (!waiting.isEmpty()) {
            waiting.release(this::sendWaiting, call -> end(call, TOO_MANY));
            alarm.scheduleBy(nowNanos + POLL_NANOS, nowNanos);
        }
        if (!byDueTime.isEmpty()) {
            alarm.scheduleBy(byDueTime.first().dueNanos(), nowNanos);
        }
    }

    /** Retransmits a request that may be lost, unless its parts or the pages that it awaits are in flight. */
    private void overdue(OpenCall call, boolean arePagesArriving, long nowNanos) {
        if (call.sends() == 0 || waiting.contains(call)) {
            call.waitForDeadline();
        } else if (call.isBeingMoved() || arePagesArriving) {
            call.recheckAt(nowNanos + call.peer().roundTrip().timeoutNanos());
        } else {
            if (call.leftInOneDatagram() && call.sends() < QUICK_SENDS) {
                call.peer().roundTrip().backOff(call.timeoutNanos());
            }
            call.peer().sentAgain(nowNanos);
            if (call.mayOnlyBeSlow() && !budget.trySpend(nowNanos)) {
                call.waitLonger(nowNanos);
            } else {
                send(call, nowNanos);
                events.accept(new NodeEvent.Retransmitted());
            }
        }
    }

    private void send(OpenCall call, long nowNanos) {
        byte[] message = encode(call);
        if (waiting.holdBack(call, message.length)) {
            call.waitForDeadline();
            alarm.scheduleBy(nowNanos + POLL_NANOS, nowNanos);
        } else {
            transmit(call, message, nowNanos);
        }
    }

    private void sendWaiting(OpenCall call) {
        byDueTime.remove(call);
        transmit(call, encode(call), nowNanos());
        recheck(call);
    }

    private byte[] encode(OpenCall call) {
        return call.hasArrived() ? codec.encodeReminder(call.envelope()) : codec.encode(call.envelope());
    }

    private void transmit(OpenCall call, byte[] message, long nowNanos) {
        Traffic traffic = call.isBulk() ? Traffic.BULK : Traffic.ORDINARY;
        call.sent(call.isReaction()
                ? channel.reply(call.to(), message, traffic)
                : channel.send(call.to(), message, traffic), nowNanos);
    }

    private void recheck(OpenCall call) {
        byDueTime.add(call);
        alarm.scheduleBy(call.dueNanos(), nowNanos());
    }

    private Duration elapsed(OpenCall call) {
        return Duration.ofNanos(nowNanos() - call.sinceNanos());
    }

    private long nowNanos() {
        return loop.uptime().toNanos();
    }

    private static void reportDelay(CallResult result, RequestTrace trace) {
        if (result instanceof CallResult.Responded(var response, _)) {
            if (response instanceof Response.Preempted) {
                trace.delayed(RequestTrace.Delay.CONTENTION);
            } else if (response instanceof Response.WrongEpoch || response instanceof Response.NotActive) {
                trace.delayed(RequestTrace.Delay.RECONFIGURATION);
            }
        }
    }

    private static CallEnd kind(CallResult result) {
        return switch (result) {
            case CallResult.Responded _ -> CallEnd.ANSWERED;
            case CallResult.TimedOut _ -> CallEnd.TIMED_OUT;
            case CallResult.Refused _ -> CallEnd.REFUSED;
        };
    }
}
