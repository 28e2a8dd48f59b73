package io.kadmos.dht.membership.bootstrap;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.record.BootstrapFlags;
import io.kadmos.dht.record.BootstrapRecord;

/** Mutant: a node with an empty disk treats the cluster that it joins as a new one. */
final class NewDiskMovesRecordsMutant {

    private NewDiskMovesRecordsMutant() {}

    static void learn(Bootstrap bootstrap, Id from, BootstrapRecord theirs) {
        bootstrap.learn(from, theirs.with(BootstrapFlags.ALL));
    }
}
