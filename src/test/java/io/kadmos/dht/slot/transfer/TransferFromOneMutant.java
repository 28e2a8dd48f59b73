package io.kadmos.dht.slot.transfer;

import java.util.Optional;

import io.kadmos.dht.message.Response.StateTransferPage;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.slot.transfer.StateTransferMerge.Merged;

/** Mutant: a joining replica takes the rows of the first previous member that responds. */
final class TransferFromOneMutant {

    private TransferFromOneMutant() {}

    static Optional<Merged> add(StateTransferMerge merge, Member member, StateTransferPage page) {
        return merge.add(member,
                new StateTransferPage(true, page.rows(), page.corrupt(), page.more(), page.closedTimestamp()));
    }
}
