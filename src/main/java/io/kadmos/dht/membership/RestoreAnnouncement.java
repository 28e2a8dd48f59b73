package io.kadmos.dht.membership;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.membership.peer.AddressBook;
import io.kadmos.dht.membership.peer.MembershipContext;
import io.kadmos.dht.membership.peer.Peer;

/**
 * Records that the cluster imports a backup of another cluster, and repeats the handshake with every live node until
 * that node confirms it (protocol.md R24). A node that is down learns it in its next handshake. Event loop only.
 */
final class RestoreAnnouncement {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final AddressBook book;
    private final Handshake handshake;
    private final MembershipContext context;
    private final Duration deadline;
    private final Consumer<Boolean> done;

    /** @param done receives whether all live nodes confirmed within the timeout */
    RestoreAnnouncement(AddressBook book, Handshake handshake, MembershipContext context, Duration timeout,
            Consumer<Boolean> done) {
        this.book = book;
        this.handshake = handshake;
        this.context = context;
        this.deadline = context.loop().uptime().plus(timeout);
        this.done = done;
    }

    void start() {
        context.metadata().rememberRestored(this::notifyPeers);
    }

    private void notifyPeers() {
        List<Contact> unaware = book.peers().stream()
                .filter(peer -> !peer.isSuspect() && !peer.introduction().isRestored()).map(Peer::contact).toList();
        if (unaware.isEmpty() || context.loop().uptime().compareTo(deadline) >= 0) {
            done.accept(unaware.isEmpty());
            return;
        }
        unaware.forEach(handshake::initiate);
        context.loop().schedule(POLL_INTERVAL, this::notifyPeers);
    }
}
