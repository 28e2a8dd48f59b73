package io.kadmos.dht.register.upkeep;

import java.util.function.Consumer;

/** A mutant: a replication check is content with a pull of ordinary repair, which skips recent records. */
final class RepairTakenAsProofMutant {

    private RepairTakenAsProofMutant() {}

    static void startAsProof(SlotPull pull, Consumer<SlotPull.Result> done) {
        pull.start(result -> done.accept(result == SlotPull.Result.FAILED ? result : SlotPull.Result.COMPLETE));
    }
}
