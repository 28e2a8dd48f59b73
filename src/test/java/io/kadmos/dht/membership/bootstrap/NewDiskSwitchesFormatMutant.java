package io.kadmos.dht.membership.bootstrap;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.record.FeatureSet;
import io.kadmos.dht.record.Formation;

/** Mutant: a node with an empty disk treats the cluster that it joins as a new one. */
final class NewDiskSwitchesFormatMutant {

    private NewDiskSwitchesFormatMutant() {}

    static void learn(Forming forming, Id from, Formation theirs) {
        forming.learn(from, theirs.with(FeatureSet.ALL));
    }
}
