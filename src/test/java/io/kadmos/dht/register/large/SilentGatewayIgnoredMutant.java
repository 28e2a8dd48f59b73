package io.kadmos.dht.register.large;

import java.util.List;

import io.kadmos.dht.id.Id;

/** Mutant: a collector ignores the downloads of a node that only it cannot reach. */
final class SilentGatewayIgnoredMutant {

    private SilentGatewayIgnoredMutant() {}

    static boolean reachesAny(ActiveDownloads downloads, List<Id> nodes) {
        return false;
    }
}
