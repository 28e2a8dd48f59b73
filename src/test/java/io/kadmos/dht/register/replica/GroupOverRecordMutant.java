package io.kadmos.dht.register.replica;

import io.kadmos.dht.message.Response;

/** Mutant: a member grants the PREPARE of a group although it has a record of the key. */
final class GroupOverRecordMutant {

    private GroupOverRecordMutant() {}

    static boolean isPromiseOfNewKey(Response response) {
        return response instanceof Response.Promised;
    }
}
