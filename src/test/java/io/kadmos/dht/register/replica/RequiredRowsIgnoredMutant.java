package io.kadmos.dht.register.replica;

import java.util.function.Consumer;

import io.kadmos.dht.message.Request.AcceptIf;
import io.kadmos.dht.message.Response;

/** Mutant: the far member skips the field that names the required rows. */
final class RequiredRowsIgnoredMutant {

    private RequiredRowsIgnoredMutant() {}

    static void acceptIf(ReplicaServer server, AcceptIf early, Consumer<Response> reply) {
        server.acceptIf(new AcceptIf(early.where(), early.key(), early.basis(), early.record()), reply);
    }
}
