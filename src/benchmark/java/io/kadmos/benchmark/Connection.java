package io.kadmos.benchmark;

import java.io.IOException;

/** One client's access to one node of a store. Not thread-safe. */
interface Connection extends AutoCloseable {

    /** Sends a request and reads the response. */
    Client.Answer ask(Store.Request request) throws IOException;

    /** Whether the last response was a 503 or 520. */
    boolean wasRefused();

    @Override
    void close() throws IOException;
}
