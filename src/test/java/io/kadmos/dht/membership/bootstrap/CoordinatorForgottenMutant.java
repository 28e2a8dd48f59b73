package io.kadmos.dht.membership.bootstrap;

import io.kadmos.dht.record.DiskId;

/** Mutant: an initial member accepts an offer from any disk of the bootstrap coordinator, even a superseded one. */
final class CoordinatorForgottenMutant {

    private CoordinatorForgottenMutant() {}

    static boolean follows(BootstrapMember member, DiskId disk) {
        return true;
    }
}
