package io.kadmos.dht.rpc;

import io.kadmos.dht.message.Request;

/** Registers request handlers. Implemented by {@link Rpc} and by simulated networks. */
@FunctionalInterface
public interface HandlerRegistry {

    /** Sets the handler for the requests of a type. A type has one handler. */
    <R extends Request> void on(Class<R> type, RequestHandler<? super R> handler);
}
