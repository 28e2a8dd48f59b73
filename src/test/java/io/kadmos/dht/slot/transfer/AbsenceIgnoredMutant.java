package io.kadmos.dht.slot.transfer;

import java.util.Map;
import java.util.Optional;

import io.kadmos.dht.message.Response.StateTransferPage;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.slot.transfer.StateTransferMerge.Merged;

/** Mutant: a row survives a state transfer although it is absent from another member's page. */
final class AbsenceIgnoredMutant {

    private AbsenceIgnoredMutant() {}

    static Optional<Merged> merged(StateTransferMerge merge, Map<Member, StateTransferPage> pages, int needed,
            int floor) {
        return merge.merged(pages, needed, 0);
    }
}
