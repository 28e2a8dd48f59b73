package io.kadmos.dht.membership;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.membership.peer.MembershipContext;
import io.kadmos.dht.message.Introduction;
import io.kadmos.dht.message.Response.Disagrees;

/**
 * Keeps out nodes that are older than the previous protocol, and remembers them while they are heard (protocol.md U4).
 * A later protocol decides by itself whether it works with this one. Event loop only.
 */
final class VersionCheck {

    static final int MAX_REJECTED = 256;

    private static final Logger LOG = LoggerFactory.getLogger(VersionCheck.class);
    private static final String ADVICE = "either return this node to the version of those nodes and upgrade all nodes"
            + " to 0.13.0 first, or stop all nodes and start them with this version; see docs/upgrading.md";
    /** How long a rejected node counts as running after it was last heard. Its handshakes are more frequent. */
    private static final Duration REMEMBERED = Duration.ofMinutes(2);

    private final MembershipContext context;
    private final Runnable changed;
    /** The rejected processes; the one that was heard last comes last. */
    private final SequencedMap<Contact, Rejected> rejected = new LinkedHashMap<>();
    private boolean isExpiryScheduled;

    /** {@code changed} runs after a node has been added to the rejected nodes, or removed from them. */
    VersionCheck(MembershipContext context, Runnable changed) {
        this.context = context;
        this.changed = changed;
    }

    /** A process, and the uptime at which it was last heard. */
    private record Rejected(Introduction who, Duration heardAt) {

        String name() {
            return who.nodeName() + " (" + who.release() + ")";
        }
    }

    /** Checks the introduction of the process at a contact. Returns the rejection if its version is too old. */
    Optional<Disagrees> rejection(Contact contact, Introduction theirs) {
        if (theirs.announcement().profile().protocol() >= context.profile().protocol() - 1) {
            forget(known -> known.who.nodeName().equals(theirs.nodeName()));
            return Optional.empty();
        }
        Rejected process = new Rejected(theirs, context.loop().uptime());
        Rejected before = rejected.putLast(contact, process);
        if (rejected.size() > MAX_REJECTED) {
            rejected.pollFirstEntry();
        }
        if (before == null || before.who.incarnation() != theirs.incarnation()) {
            LOG.error("rejected the node at {}: {}", contact.endpoint(), explanation(List.of(process.name())));
            scheduleExpiry();
            changed.run();
        }
        return Optional.of(new Disagrees("this node is rejected, because its version " + theirs.release()
                + " is too old; upgrade it to the version of the other nodes"));
    }

    /** Whether the process at a contact, which has just sent a request, is known to be too old. */
    boolean rejectsRequestOf(Contact contact) {
        Rejected known = rejected.get(contact);
        if (known != null) {
            rejected.putLast(contact, new Rejected(known.who, context.loop().uptime()));
        }
        return known != null;
    }

    /** Names the rejected nodes that are still running, and the ways forward; empty if there are none. */
    Optional<String> oldPeers() {
        return Optional.of(rejected.values().stream().map(Rejected::name).distinct().sorted().toList())
                .filter(names -> !names.isEmpty()).map(VersionCheck::explanation);
    }

    private static String explanation(List<String> names) {
        return "these nodes are too old to work beside this node: " + String.join(", ", names) + "; " + ADVICE;
    }

    private void scheduleExpiry() {
        if (!isExpiryScheduled && !rejected.isEmpty()) {
            isExpiryScheduled = true;
            context.loop().schedule(REMEMBERED.dividedBy(10), () -> {
                isExpiryScheduled = false;
                Duration oldest = context.loop().uptime().minus(REMEMBERED);
                forget(known -> known.heardAt.compareTo(oldest) < 0);
                scheduleExpiry();
            });
        }
    }

    private void forget(Predicate<Rejected> which) {
        if (rejected.values().removeIf(which)) {
            changed.run();
        }
    }
}
