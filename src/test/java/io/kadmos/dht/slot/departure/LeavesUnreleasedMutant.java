package io.kadmos.dht.slot.departure;

import java.util.List;

import io.kadmos.dht.record.Member;

/** A mutant: a node that has drained waits for nobody to release it. */
final class LeavesUnreleasedMutant {

    private LeavesUnreleasedMutant() {}

    static List<Member> awaited(Releases releases) {
        return List.of();
    }
}
