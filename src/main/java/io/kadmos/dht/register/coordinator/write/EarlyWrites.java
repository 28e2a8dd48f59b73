package io.kadmos.dht.register.coordinator.write;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Predicate;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.register.coordinator.round.GatewayContext;

/**
 * Decides which rounds try an early ACCEPT (protocol.md R27). Safety does not depend on it. An early ACCEPT
 * that meets a competing round costs an extra read, so a key that was contended recently gets none. Event loop only.
 */
public final class EarlyWrites {

    private static final Duration CONTENDED_FOR = Duration.ofSeconds(2);
    private static final int MAX_CONTENDED = 1_024;
    /** The resolution of timers. */
    private static final Duration MIN_PATIENCE = Duration.ofMillis(1);

    private final Predicate<Id> understandsAcceptIf;
    private final Predicate<Id> comparesRows;
    /** The uptime at which each key was last contended, oldest first. */
    private final SequencedMap<Key, Duration> contended = new LinkedHashMap<>();

    /** Each predicate says whether the version of a node has a part of the protocol: R27 and R30. */
    public EarlyWrites(Predicate<Id> understandsAcceptIf, Predicate<Id> comparesRows) {
        this.understandsAcceptIf = understandsAcceptIf;
        this.comparesRows = comparesRows;
    }

    /** Whether the first two members of a round can serve as its near and its far member. */
    boolean isPossible(GatewayContext gateway, List<Member> members, int quorum) {
        return quorum == 2 && gateway.members().isNearAndFar(members.get(0), members.get(1))
                && understandsAcceptIf.test(members.get(1).node());
    }

    /** Whether a member understands a request with required rows (protocol.md R30). */
    boolean comparesRows(Member member) {
        return comparesRows.test(member.node());
    }

    /** Whether no round of another gateway has been in the way recently. */
    boolean isUncontended(GatewayContext gateway, Key key) {
        Duration at = contended.get(key);
        return at == null || gateway.loop().uptime().minus(at).compareTo(CONTENDED_FOR) > 0;
    }

    /** How long a round waits for its near member alone: no longer than the round trip that it may save. */
    static Duration patience(GatewayContext gateway, Member far) {
        Duration saved = gateway.members().expectedRoundTrip(far);
        return saved.compareTo(MIN_PATIENCE) > 0 ? saved : MIN_PATIENCE;
    }

    /** Records that a round of another gateway was in the way. */
    void contended(Key key, Duration uptime) {
        contended.putLast(key, uptime);
        if (contended.size() > MAX_CONTENDED) {
            contended.pollFirstEntry();
        }
    }
}
