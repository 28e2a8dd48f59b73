package io.kadmos.dht.kademlia;

import java.util.Optional;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Response;

/** A plain node lookup, which finds only the k closest nodes (Kademlia §2.3). */
record NodeQuery(Id target) implements LookupQuery<Id> {

    @Override
    public Request request() {
        return new Request.FindNode(target);
    }

    @Override
    public Optional<Reply<Id>> read(Response response) {
        return response instanceof Response.Nodes(var closest)
                ? Optional.of(new Reply<>(closest, null))
                : Optional.empty();
    }

    @Override
    public Id better(Id one, Id other) {
        return one;
    }
}
