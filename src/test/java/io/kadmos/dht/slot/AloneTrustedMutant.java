package io.kadmos.dht.slot;

import io.kadmos.dht.record.Configuration;

/** Mutant: a node whose disk lists it as the only member of a slot trusts this without checking. */
final class AloneTrustedMutant {

    private AloneTrustedMutant() {}

    static boolean covers(DiskTrust trust, Configuration configuration) {
        return configuration.members().size() == 1 ? !trust.isRolledBack() : trust.covers(configuration);
    }
}
