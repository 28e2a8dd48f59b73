package io.kadmos.dht.slot.transfer;

import java.util.Map;
import java.util.Optional;

import io.kadmos.dht.message.Response.TakeoverPage;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.slot.transfer.TakeoverMerge.Merged;

/** Mutant: a row survives a state transfer although it is absent from another member's page. */
final class AbsenceIgnoredMutant {

    private AbsenceIgnoredMutant() {}

    static Optional<Merged> merged(TakeoverMerge merge, Map<Member, TakeoverPage> pages, int needed, int floor) {
        return merge.merged(pages, needed, 0);
    }
}
