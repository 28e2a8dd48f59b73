package io.kadmos.dht.rpc;

import java.util.function.Consumer;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Response;

/** Handles requests of one type on the event loop. */
@FunctionalInterface
public interface RequestHandler<R extends Request> {

    /**
     * Calls {@code reply} exactly once, before or after this method returns. The caller is authenticated
     * (protocol.md W1); its endpoint is the request's source address.
     */
    void handle(R request, Contact caller, Consumer<Response> reply);
}
