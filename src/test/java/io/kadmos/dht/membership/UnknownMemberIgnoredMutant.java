package io.kadmos.dht.membership;

import java.util.List;

import io.kadmos.dht.id.Id;

/** Mutant: a feature comes on although a member has not been heard from. */
final class UnknownMemberIgnoredMutant {

    private UnknownMemberIgnoredMutant() {}

    static List<Id> unknownMembers(FeatureGate gate) {
        return List.of();
    }
}
