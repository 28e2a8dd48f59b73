package io.kadmos.dht.membership;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.membership.peer.AddressBook;
import io.kadmos.dht.membership.peer.MembershipContext;
import io.kadmos.dht.message.Request;

/**
 * Detects that this node has bootstrapped by mistake: its cluster has never had another member, while the nodes of
 * another cluster take it for their member (protocol.md W19). Such a node claims it with every ping, because a ping is
 * encrypted for one node ID, and is never sent to a node that has left after a drain. Event loop only.
 */
final class MemberClaims {

    /** One node may be the stranger itself. */
    private static final int NEEDED_CLAIMS = 2;
    private static final int MAX_CLAIMS = 256;
    /** Longer than the interval at which a node contacts its seeds. */
    private static final Duration LIFETIME = Duration.ofMinutes(2);

    private final AddressBook book;
    private final MembershipContext context;
    /** The uptime of the latest ping of each node. The order has no effect. */
    private final Map<Claimant, Duration> claims = new HashMap<>();

    private record Claimant(Id node, Id cluster) {}

    MemberClaims(AddressBook book, MembershipContext context) {
        this.book = book;
        this.context = context;
    }

    /** Records a claim. Returns whether {@link #areConclusive} has become true. */
    boolean add(Id node, Id cluster) {
        boolean wereConclusive = areConclusive();
        Claimant claimant = new Claimant(node, cluster);
        if (isOnlyMember() && !context.hasHadOtherMembers().getAsBoolean()
                && (claims.size() < MAX_CLAIMS || claims.containsKey(claimant))) {
            claims.put(claimant, context.loop().uptime());
        }
        return !wereConclusive && areConclusive();
    }

    /** Whether enough nodes of one other cluster have claimed this node recently. Fast if none has. */
    boolean areConclusive() {
        if (claims.isEmpty()) {
            return false;
        }
        Duration oldest = context.loop().uptime().minus(LIFETIME);
        claims.values().removeIf(heard -> heard.compareTo(oldest) < 0);
        return isOnlyMember() && claims.keySet().stream()
                .collect(Collectors.groupingBy(Claimant::cluster, Collectors.counting())).values().stream()
                .anyMatch(count -> count >= NEEDED_CLAIMS);
    }

    /**
     * Claims a node of another cluster that has the name of a missing member. After a restart, this node knows such a
     * process only as a seed, and would send it nothing but handshakes.
     */
    void claimIfMember(Contact stranger) {
        if (context.isOtherMember().test(stranger.id()) && book.peer(stranger.id()).isEmpty()) {
            context.caller().call(stranger, new Request.Ping(context.loop().wallTime().toEpochMilli()),
                    Call.inReaction(Duration.ofSeconds(1)), _ -> {});
        }
    }

    private boolean isOnlyMember() {
        return context.otherMembers().get().orElse(1) == 0;
    }
}
