package io.kadmos.dht.channel;

import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.event.NodeEvent.DropReason;
import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.MessageCodec;
import io.kadmos.dht.runtime.EventLoop;
import io.kadmos.dht.runtime.Transport;

/**
 * Carries messages between the nodes of one cluster over sealed datagrams. A message may be lost, repeated or reordered
 * on the way, but an altered or forged one is never delivered (protocol.md W1). A large message arrives whole or not at
 * all (protocol.md W7). The channel drops every datagram that is not authentic and reports
 * {@link NodeEvent.DatagramDropped}. It responds to none of them, except with {@link WrongKeyNotices}. Event loop only.
 */
public final class Channel {

    /** The longest message that the channel carries, in bytes. */
    public static final int MAX_MESSAGE_BYTES = MessageCodec.MAX_BYTES;

    /** The shortest part of a large message, apart from its last part. It bounds the number of parts. */
    static final int MIN_PART_BYTES = 256;

    private final ChannelSettings settings;
    private final Credentials credentials;
    private final EventLoop loop;
    private final Transport transport;
    private final Consumer<NodeEvent> events;
    private final DatagramCipher seal;
    private final Outboxes outboxes;
    private final OutboundMessages outbound;
    private final InboundMessages inbound;
    private final Alarm alarm;
    private final AddressProofs proofs = new AddressProofs();
    private final UnauthenticatedRateLimit strangerLimit = new UnauthenticatedRateLimit(
            UnauthenticatedRateLimit.MAX_PER_SECOND);
    private final WrongKeyNotices notices = new WrongKeyNotices();
    private Consumer<WrongKey> wrongKeys = datagram -> {};
    private Consumer<Contact> strangers = contact -> {};
    private @Nullable Receiver receiver;
    private boolean closed;

    /**
     * A channel that neither sends nor receives before it is started. The caller must never give equal randomness to
     * two channels that share a key (protocol.md W2).
     */
    public Channel(ChannelSettings settings, Credentials credentials, EventLoop loop, Transport transport,
            RandomGenerator random, Consumer<NodeEvent> events) {
        this.settings = settings;
        this.credentials = credentials;
        this.loop = loop;
        this.transport = transport;
        this.events = events;
        this.seal = new DatagramCipher(credentials, settings.wireVersions(), random);
        this.outboxes = new Outboxes(settings.maxDatagramBytes() - DatagramCipher.OVERHEAD_BYTES, loop, this::depart);
        this.outbound = new OutboundMessages(settings, outboxes, random);
        this.inbound = new InboundMessages(settings);
        this.alarm = new Alarm(loop, this::wake);
    }

    /** Begins to receive. Called once. */
    public void start(Receiver messages) {
        receiver = messages;
        transport.onReceive(this::receive);
    }

    /** Sets the listener for datagrams that are well formed, but sealed under another key. */
    public void onWrongKey(Consumer<WrongKey> listener) {
        wrongKeys = listener;
    }

    /**
     * Sets what hears of each datagram from an address that has not proven itself since this node started. It should
     * ask the node there a question; see {@link #prove}.
     */
    public void onStranger(Consumer<Contact> listener) {
        strangers = listener;
    }

    /** Whether something came from an address, and no proof that it is a peer's (protocol.md W15). */
    public boolean isStranger(Endpoint address) {
        return proofs.isStranger(address);
    }

    /** An address has answered a question that this node sent there: from now on it counts as a peer's. */
    public void prove(Endpoint address) {
        proofs.prove(address);
    }

    /**
     * Seals and opens with another keyring from now on (protocol.md W4). Datagrams that were sealed before stay as they
     * are.
     */
    public void replace(Keyring keyring) {
        seal.replace(keyring);
    }

    /** The id under which this node sends. */
    public Id self() {
        return credentials.self();
    }

    /** The length of the longest message that fits into one datagram, in bytes. */
    public int smallMessageBytes() {
        return settings.maxDatagramBytes() - DatagramCipher.OVERHEAD_BYTES - Frame.MESSAGE_OVERHEAD;
    }

    /**
     * Sends a message of this node's own accord. The caller must not change the array afterwards. A message to the id
     * zero goes unaddressed (protocol.md W6), which fails for a large one. A large one to an address that has not
     * proven itself fails, too (protocol.md W15).
     *
     * @throws IllegalArgumentException if the message is longer than {@link #MAX_MESSAGE_BYTES}
     */
    public Sending send(Contact to, byte[] message) {
        if (message.length > MAX_MESSAGE_BYTES) {
            throw new IllegalArgumentException(
                    "a message has at most " + MAX_MESSAGE_BYTES + " bytes, not " + message.length);
        }
        if (closed) {
            return Sending.FAILED;
        }
        if (message.length <= smallMessageBytes()) {
            outboxes.reserve(to, Frame.MESSAGE_OVERHEAD + message.length)
                    .put((byte) Frame.MESSAGE_TYPE)
                    .putShort((short) message.length)
                    .put(message);
            return Sending.SENT;
        }
        if (!to.isIdentified() || proofs.isStranger(to.endpoint())) {
            return Sending.FAILED;
        }
        long nowNanos = nowNanos();
        Sending sending = outbound.start(to, message);
        ringBy(outbound.advance(to.id(), nowNanos), nowNanos);
        return sending;
    }

    /**
     * Sends a message for which only a datagram from there gives reason: an answer, or a greeting. Fails where an
     * address that has not proven itself has had as much as came from it allows (protocol.md W15). See {@link #send}.
     */
    public Sending reply(Contact to, byte[] message) {
        if (!proofs.allow(to.endpoint(), DatagramCipher.OVERHEAD_BYTES + Frame.MESSAGE_OVERHEAD + message.length)) {
            drop(DropReason.UNPROVEN);
            return Sending.FAILED;
        }
        return send(to, message);
    }

    /** Sends what the outboxes hold, and gives up every large message. Neither sends nor receives afterwards. */
    public void close() {
        outbound.close();
        inbound.close();
        alarm.cancel();
        outboxes.flush();
        closed = true;
    }

    private void depart(Outbox outbox) {
        if (closed) {
            return;
        }
        byte[] datagram = seal.seal(outbox.to().id(), outbox.gathered(), loop.uptime());
        transport.send(outbox.to().endpoint(), datagram);
        events.accept(new NodeEvent.DatagramSent(datagram.length));
    }

    private void receive(Endpoint from, byte[] datagram) {
        if (closed) {
            return;
        }
        if (seal.isOfUnknownInstance(datagram) && !proofs.isProven(from) && !strangerLimit.admit(loop.uptime())) {
            drop(DropReason.OVERLOAD);
            return;
        }
        switch (seal.open(from, datagram)) {
            case Opening.Rejected(var reason) -> {
                if (reason == DropReason.UNKNOWN_KEY || reason == DropReason.NOT_AUTHENTIC) {
                    wrongKeys.accept(WrongKey.of(from, datagram));
                    notices.noticeFor(datagram, loop.uptime()).ifPresent(notice -> transport.send(from, notice));
                }
                drop(reason);
            }
            case Opening.Opened(var sender, var addressing, var frames) -> {
                events.accept(new NodeEvent.DatagramReceived(datagram.length));
                if (proofs.received(from, datagram.length)) {
                    seal.admit(sender.id(), datagram);
                }
                while (frames.hasRemaining() && !closed) {
                    receive(sender, addressing, frames);
                }
                if (!closed && proofs.isStranger(from)) {
                    strangers.accept(sender);
                }
            }
        }
    }

    private void receive(Contact from, Addressing addressing, ByteBuffer frames) {
        switch (Frame.read(frames)) {
            case Frame.Whole(var message) -> deliver(from, message, addressing);
            case Frame _ when addressing == Addressing.UNADDRESSED -> abandonRest(frames, DropReason.UNADDRESSED);
            case Frame.Part _ when proofs.isStranger(from.endpoint()) -> drop(DropReason.UNPROVEN);
            case Frame.Part part -> receivePart(from, part);
            case Frame.Ack ack -> {
                long nowNanos = nowNanos();
                outbound.acknowledge(from.id(), ack, nowNanos);
                ringBy(outbound.advance(from.id(), nowNanos), nowNanos);
            }
            case Frame.Abandon(var messageId) -> inbound.abandon(from.id(), messageId);
            case Frame.Unreadable() -> abandonRest(frames, DropReason.MALFORMED);
        }
    }

    private void receivePart(Contact from, Frame.Part part) {
        long nowNanos = nowNanos();
        switch (inbound.accept(from.id(), part, nowNanos)) {
            case Arrival.Kept() -> ringBy(inbound.reap(nowNanos), nowNanos);
            case Arrival.Acknowledged(var ack) -> {
                ack.writeTo(outboxes.reserve(from, Frame.ACK_BYTES));
                ringBy(inbound.reap(nowNanos), nowNanos);
            }
            case Arrival.Completed(var ack, var message) -> {
                ack.writeTo(outboxes.reserve(from, Frame.ACK_BYTES));
                deliver(from, message, Addressing.ADDRESSED);
            }
            case Arrival.NoRoom() -> drop(DropReason.OVERLOAD);
            case Arrival.Contradictory() -> drop(DropReason.MALFORMED);
        }
    }

    private void deliver(Contact from, ByteBuffer message, Addressing addressing) {
        if (receiver != null) {
            receiver.received(from, message, addressing);
        }
    }

    private void abandonRest(ByteBuffer frames, DropReason reason) {
        frames.position(frames.limit());
        drop(reason);
    }

    private void drop(DropReason reason) {
        events.accept(new NodeEvent.DatagramDropped(reason));
    }

    private void wake() {
        long nowNanos = nowNanos();
        ringBy(Math.min(outbound.wake(nowNanos), inbound.reap(nowNanos)), nowNanos);
    }

    private void ringBy(long dueNanos, long nowNanos) {
        if (dueNanos != Long.MAX_VALUE) {
            alarm.ringBy(dueNanos, nowNanos);
        }
    }

    private long nowNanos() {
        return loop.uptime().toNanos();
    }

    /** Takes arriving messages, on the event loop. */
    @FunctionalInterface
    public interface Receiver {

        /** A message of an authentic node. The buffer is valid only during the call. */
        void received(Contact from, ByteBuffer message, Addressing addressing);
    }
}
