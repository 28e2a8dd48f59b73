package io.kadmos.dht.slot.transfer;

import java.util.HashMap;
import java.util.Map;

import io.kadmos.dht.message.Response.StateTransferPage;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Member;

/**
 * The fingerprints that the sources of one state transfer have sent with their pages. A merge of equal rows changes
 * nothing, so a replica that equals enough sources needs no further page (protocol.md T13). This class does no I/O.
 */
final class SourceFingerprints {

    private final Configuration previous;
    private final int needed;
    private final Map<Member, Long> sealed = new HashMap<>();
    private final Map<Member, Long> active = new HashMap<>();

    /** @param needed how many members of the previous epoch must list their rows (protocol.md T1) */
    SourceFingerprints(Configuration previous, int needed) {
        this.previous = previous;
        this.needed = needed;
    }

    /** Notes the fingerprint of a page. A source that reports a corrupt row equals nobody. */
    void add(Member source, StateTransferPage page) {
        Map<Member, Long> known = page.active() ? active : sealed;
        long fingerprint = page.corrupt().isEmpty() ? page.fingerprint() : 0;
        known.merge(source, fingerprint, (earlier, later) -> earlier == 0 ? 0 : later);
    }

    /** Whether enough sealed members of the previous epoch have these rows. */
    boolean areSealedWith(long fingerprint) {
        return previous.members().stream().filter(member -> sealed.getOrDefault(member, 0L) == fingerprint)
                .count() >= needed;
    }

    /** Whether a member that is active in the new epoch has these rows. */
    boolean isActiveWith(long fingerprint) {
        return active.containsValue(fingerprint);
    }
}
