package io.kadmos.dht.membership.bootstrap;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.FeatureSet;

/** Mutant: a node with an empty disk treats the cluster that it joins as a new one. */
final class NewDiskSwitchesFormatMutant {

    private NewDiskSwitchesFormatMutant() {}

    static void learn(Bootstrap bootstrap, Id from, BootstrapRecord theirs) {
        bootstrap.learn(from, theirs.with(FeatureSet.ALL));
    }
}
