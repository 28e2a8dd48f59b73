package io.kadmos.dht.membership;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.membership.peer.AddressBook;
import io.kadmos.dht.membership.peer.MembershipContext;
import io.kadmos.dht.membership.peer.Peer;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.record.RememberedNode;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.runtime.EventLoop.Timer;

/**
 * Keeps the members of slots on disk, and pings those that have not responded since this node started. {@link Liveness}
 * pings only the nodes in the address book, but a member that has lost its disk must hear from its cluster before it
 * bootstraps another one (protocol.md F7). Event loop only.
 */
final class AbsentMembers {

    /** As often as a suspect node is pinged. */
    private static final Duration INTERVAL = Duration.ofSeconds(4);
    private static final Call CALL = Call.within(Duration.ofSeconds(1));
    /** By then, a node has learned of the drains that it missed while it was down. */
    private static final Duration CATCHING_UP = Duration.ofMinutes(1);
    /** A member that was replaced without an operator may still return. */
    private static final Duration AFTER_REPLACEMENT = Duration.ofDays(30);
    private static final int MAX_PINGS = 4 * Liveness.MAX_PINGS;

    private final AddressBook book;
    private final MembershipContext context;
    private final Consumer<Contact> handshake;
    private final Map<Id, RememberedNode> nodes = new TreeMap<>();
    private Duration startedAt = Duration.ZERO;
    private @Nullable Timer timer;

    AbsentMembers(AddressBook book, MembershipContext context, Consumer<Contact> handshake) {
        this.book = book;
        this.context = context;
        this.handshake = handshake;
    }

    void start() {
        context.metadata().members().forEach(node -> nodes.put(node.contact().id(), node));
        startedAt = context.loop().uptime();
        timer = context.loop().schedule(CALL.timeout(), this::tick);
    }

    void close() {
        if (timer != null) {
            timer.cancel();
        }
    }

    /** The remembered nodes that are not in the address book, including former members. */
    List<RememberedNode> all() {
        return nodes.values().stream().filter(node -> book.peer(node.contact().id()).isEmpty()).toList();
    }

    private void tick() {
        timer = context.loop().schedule(INTERVAL, this::tick);
        book.peers().forEach(this::note);
        nodes.values().removeIf(node -> !isMember(node.contact().id()) && !mayReturn(node));
        if (context.loop().uptime().minus(startedAt).compareTo(CATCHING_UP) > 0) {
            all().forEach(node -> nodes.put(node.contact().id(), node.missed()));
        }
        context.metadata().rememberMembers(List.copyOf(nodes.values()));
        all().stream().sorted(Comparator.comparing(RememberedNode::lastHeard).reversed()).limit(MAX_PINGS)
                .forEach(node -> ping(node.contact()));
    }

    private void note(Peer peer) {
        if (peer.state() == NodeState.GONE) {
            nodes.remove(peer.id());
        } else if (nodes.containsKey(peer.id()) || isMember(peer.id())) {
            Instant heard = peer.lastHeard().wall()
                    .truncatedTo(peer.isSuspect() ? ChronoUnit.MILLIS : ChronoUnit.HOURS);
            nodes.put(peer.id(), new RememberedNode(peer.contact(), peer.name(), peer.disk(),
                    peer.introduction().release(), peer.profile().safeguards(), heard, peer.isSuspect()));
        }
    }

    private boolean isMember(Id node) {
        return context.isOtherMember().test(node);
    }

    private boolean mayReturn(RememberedNode former) {
        return former.isMissed() && !context.isForceRemoved().test(former.asMember())
                && former.lastHeard().plus(AFTER_REPLACEMENT).isAfter(context.loop().wallTime());
    }

    private void ping(Contact absent) {
        context.caller().call(absent, new Request.Ping(context.loop().wallTime().toEpochMilli()), CALL, result -> {
            if (result instanceof CallResult.Responded) {
                handshake.accept(absent);
            }
        });
    }
}
