package io.kadmos.dht.slot;

import io.kadmos.dht.record.Member;

/** Mutant: a node trusts its disk although a verifier has seen a higher write sequence number from that disk. */
final class RollbackUnnoticedMutant {

    private RollbackUnnoticedMutant() {}

    static void seen(DiskTrust trust, Member by, long edits) {
        trust.seen(by, Math.min(edits, trust.startedWith()));
    }
}
