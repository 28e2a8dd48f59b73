package io.kadmos.dht.slot.placement;

import io.kadmos.dht.record.Member;

/** Mutant: a node may hold any number of slots. */
final class BoundIgnoredMutant {

    private BoundIgnoredMutant() {}

    static int bound(Shares shares, Member member) {
        return shares.space().count();
    }
}
