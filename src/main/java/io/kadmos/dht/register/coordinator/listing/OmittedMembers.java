package io.kadmos.dht.register.coordinator.listing;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.kadmos.dht.record.Member;
import io.kadmos.dht.register.coordinator.round.GatewayContext;
import io.kadmos.dht.slot.Roster;

/**
 * Chooses the members that the surveys of a gateway omit at first (protocol.md R38). A member with a hung disk still
 * responds to pings in time, so this class remembers which members were late with a listing. Event loop only.
 */
final class OmittedMembers {

    /** After this time, a survey tries the member again. */
    private static final Duration LATE_FOR = Duration.ofSeconds(30);

    private final GatewayContext gateway;
    /** The uptime until which a member counts as late. */
    private final Map<Member, Duration> late = new HashMap<>();

    OmittedMembers(GatewayContext gateway) {
        this.gateway = gateway;
    }

    /**
     * The late and the slowest members, as far as every slot keeps a quorum. None if one of the others is far, because
     * a bare quorum needs a second round trip more often.
     */
    Set<Member> choose() {
        Duration now = gateway.loop().uptime();
        late.values().removeIf(until -> until.compareTo(now) <= 0);
        Roster roster = gateway.table().roster();
        List<Member> slowestFirst = new ArrayList<>(gateway.members().ranked(roster.members()).reversed());
        slowestFirst.sort(Comparator.comparing(member -> gateway.members().isLikelyToRespond(member)
                && !late.containsKey(member)));
        Set<Member> omitted = new LinkedHashSet<>();
        for (Member member : slowestFirst) {
            omitted.add(member);
            if (!roster.hasQuorums(member, omitted)) {
                omitted.remove(member);
                if (!gateway.members().isNear(member)) {
                    return Set.of();
                }
            }
        }
        return Set.copyOf(omitted);
    }

    /** Records that a member has not listed its rows in time, or has refused to. */
    void markLate(Member member) {
        late.put(member, gateway.loop().uptime().plus(LATE_FOR));
    }

    void markResponsive(Member member) {
        late.remove(member);
    }
}
