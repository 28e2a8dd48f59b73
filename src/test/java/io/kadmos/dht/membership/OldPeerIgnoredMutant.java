package io.kadmos.dht.membership;

import java.util.Optional;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.message.Introduction;
import io.kadmos.dht.message.Response.Disagrees;

/** Mutant: a node works beside a peer of any version. */
final class OldPeerIgnoredMutant {

    private OldPeerIgnoredMutant() {}

    static Optional<Disagrees> rejection(VersionCheck check, Contact contact, Introduction theirs) {
        return Optional.empty();
    }
}
