package io.kadmos.dht.membership.bootstrap;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.FeatureSet;

/** Mutant: a node with an empty disk treats the cluster that it joins as a new one. */
final class NewDiskSwitchesFormatMutant {

    private NewDiskSwitchesFormatMutant() {}

    static void learn(Bootstrap forming, Id from, BootstrapRecord theirs) {
        forming.learn(from, theirs.with(FeatureSet.ALL));
    }
}
