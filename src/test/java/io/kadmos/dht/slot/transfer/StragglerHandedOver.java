package io.kadmos.dht.slot.transfer;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Response.StateTransferPage;
import io.kadmos.dht.message.RowDigest;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.ClosedTimestamp;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.slot.transfer.StateTransferMerge.Merged;

/**
 * One of three members holds a row from the previous epoch that the other two lack (protocol.md T3). Based on those
 * two, a gateway may have reported long ago that the key is absent. This class feeds the pages directly to the merge,
 * because a whole cluster reaches this state only through a chain of rare faults.
 */
public final class StragglerHandedOver {

    private static final int EPOCH = 2;
    private static final List<Member> MEMBERS = Stream.of("a", "b", "c")
            .map(name -> new Member(Id.ofNode("straggler", name), new DiskId(0, name.hashCode()))).toList();

    private StragglerHandedOver() {}

    /** How many rows survive, for a key that depends on the seed. Empty if the merge waits for another member. */
    public static OptionalInt survivors(long seed) {
        RowDigest straggler = new RowDigest(Key.of("key-" + seed), new Ballot(EPOCH - 1, seed, seed));
        StateTransferMerge merge = new StateTransferMerge(MEMBERS.get(0), new Configuration(EPOCH, MEMBERS), 2);
        merge.add(MEMBERS.get(0),
                new StateTransferPage(false, List.of(straggler), List.of(), false, ClosedTimestamp.NONE));
        Optional<Merged> merged = merge.add(MEMBERS.get(1),
                new StateTransferPage(false, List.of(), List.of(), false, ClosedTimestamp.NONE));
        return merged.map(all -> OptionalInt.of(all.winners().size())).orElseGet(OptionalInt::empty);
    }
}
