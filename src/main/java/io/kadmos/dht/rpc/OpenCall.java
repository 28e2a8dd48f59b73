package io.kadmos.dht.rpc;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.channel.MessageDelivery;
import io.kadmos.dht.channel.RoundTripEstimator;
import io.kadmos.dht.channel.SenderInstance;
import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.Envelope;
import io.kadmos.dht.message.KeyChanges;
import io.kadmos.dht.message.Message;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Response;

/**
 * One pending call and the time of its next check, at which the request is retransmitted or times out (protocol.md W9).
 * Calls are ordered by that time, then by request ID, so the time must not change while the call is in a sorted set.
 * Times are uptime in nanoseconds.
 */
final class OpenCall implements Comparable<OpenCall> {

    private final Contact to;
    private final Envelope envelope;
    private final Call options;
    private final PeerTiming peer;
    private final Consumer<CallResult> done;
    private final long sinceNanos;
    private long deadlineNanos;
    private long progressNanos;
    /** The latest transmission; null for a call to this node itself. */
    private @Nullable MessageDelivery sending;
    private boolean arrived;
    private int sends;
    private long sentNanos;
    private long timeoutNanos;
    private long dueNanos;

    OpenCall(Contact to, Envelope envelope, Call options, PeerTiming peer, Consumer<CallResult> done,
            long sinceNanos) {
        this.to = to;
        this.envelope = envelope;
        this.options = options;
        this.peer = peer;
        this.done = done;
        this.sinceNanos = sinceNanos;
        this.deadlineNanos = sinceNanos + envelope.deadlineMillis() * 1_000_000L;
        this.progressNanos = sinceNanos;
        this.dueNanos = deadlineNanos;
    }

    Contact to() {
        return to;
    }

    Envelope envelope() {
        return envelope;
    }

    /** Whether the request was triggered only by a message from the peer (protocol.md W15). */
    boolean isReaction() {
        return options.isReaction();
    }

    Message request() {
        return envelope.message();
    }

    long requestId() {
        return envelope.requestId();
    }

    PeerTiming peer() {
        return peer;
    }

    Consumer<CallResult> done() {
        return done;
    }

    long sinceNanos() {
        return sinceNanos;
    }

    boolean isBulk() {
        return envelope.isBulk();
    }

    /** Whether the caller no longer needs a response. */
    boolean isAbandoned() {
        return options.isAbandoned().getAsBoolean();
    }

    /** Records that a page arrived at this time, for which this bulk call has had to wait (protocol.md W20). */
    void progressed(long uptimeNanos) {
        progressNanos = Math.max(progressNanos, uptimeNanos);
    }

    /** Whether the call has timed out. If it is still needed, its timeout first restarts at its latest progress. */
    boolean checkTimeout(long nowNanos) {
        if (deadlineNanos <= nowNanos && progressNanos > sinceNanos && !isAbandoned()) {
            deadlineNanos = progressNanos + envelope.deadlineMillis() * 1_000_000L;
        }
        return deadlineNanos <= nowNanos;
    }

    /** When the call must be checked. */
    long dueNanos() {
        return dueNanos;
    }

    /** How many copies and reminders of the request were sent. */
    int sends() {
        return sends;
    }

    /** How long the client waits for a response to the latest transmission. */
    long timeoutNanos() {
        return timeoutNanos;
    }

    /**
     * Whether a response from this node is acceptable: it must be the addressed node. For an unaddressed request, a
     * matching request ID is enough.
     */
    boolean acceptsResponseFrom(Id node) {
        return to.id().equals(node) || !to.isIdentified();
    }

    /** Whether a response would count for a member whose disk the sender does not have (protocol.md W18). */
    boolean isVoteOfAnotherDisk(SenderInstance sender, Response response) {
        SenderInstance.Identity shown = sender.identity();
        return options.voter() != null && shown != null && !shown.disk().equals(options.voter())
                && !(response instanceof Response.WrongEpoch || response instanceof Response.Disagrees);
    }

    /**
     * Whether the response is a valid round-trip sample: the request was sent once, in one datagram (Karn's algorithm,
     * protocol.md W9), and neither node can have queued it, as they may a bulk call or a PREPARE (protocol.md R23).
     */
    boolean wasSentOnce() {
        return sends == 1 && leftInOneDatagram() && heldNanos() == 0 && !isBulk()
                && !(request() instanceof Request.Prepare);
    }

    /** How long the peer may hold the request until it has something to report. */
    private long heldNanos() {
        return request() instanceof Request.WatchKeys ? KeyChanges.HELD.toNanos() : 0;
    }

    /** Whether the latest transmission was a single datagram, whose loss the channel does not detect. */
    boolean leftInOneDatagram() {
        return is(MessageDelivery.State.SENT);
    }

    /** Whether the channel is still sending parts of the request. */
    boolean isBeingMoved() {
        return is(MessageDelivery.State.UNDER_WAY);
    }

    /** Whether the peer has acknowledged the whole request. */
    boolean hasArrived() {
        return arrived || is(MessageDelivery.State.DELIVERED);
    }

    /** Records a transmission. Each timeout is twice as long as the previous one (RFC 6298 §5.5). */
    void sent(MessageDelivery copy, long nowNanos) {
        arrived = hasArrived();
        sending = copy;
        sends++;
        sentNanos = nowNanos;
        waitLonger(nowNanos);
    }

    /**
     * Whether nothing shows that a small request or its response is lost: the call has waited less than the longest
     * wait, and no later call to the peer has overtaken it (RFC 8985).
     */
    boolean mayOnlyBeSlow() {
        return leftInOneDatagram() && sends < RpcClient.QUICK_SENDS && timeoutNanos < RoundTripEstimator.CAP_NANOS
                && !peer.hasAnsweredCallAfter(sentNanos);
    }

    /** Doubles the timeout, and waits that long for a response. */
    void waitLonger(long nowNanos) {
        timeoutNanos = Math.min(Math.max(2 * timeoutNanos, peer.roundTrip().timeoutNanos()),
                RoundTripEstimator.CAP_NANOS);
        long waitNanos = sends < RpcClient.QUICK_SENDS ? timeoutNanos : RoundTripEstimator.CAP_NANOS;
        recheckAt(nowNanos + waitNanos + heldNanos());
    }

    void recheckAt(long uptimeNanos) {
        dueNanos = Math.min(uptimeNanos, deadlineNanos);
    }

    /** Stops retransmitting, so that the client does nothing more for this call until its deadline. */
    void waitForDeadline() {
        dueNanos = deadlineNanos;
    }

    /** Makes the channel send no further part of the request, because the call has ended. */
    void abandonSending() {
        if (sending != null) {
            sending.abandon();
        }
    }

    private boolean is(MessageDelivery.State state) {
        return sending != null && sending.state() == state;
    }

    @Override
    public int compareTo(OpenCall other) {
        int order = Long.compare(dueNanos, other.dueNanos);
        return order != 0 ? order : Long.compare(envelope.requestId(), other.envelope.requestId());
    }
}
