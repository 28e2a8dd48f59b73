package io.kadmos.service.api;

import java.io.IOException;

/** Receives consecutive parts of a value. */
@FunctionalInterface
public interface ValueSink {

    /** Consumes bytes, without keeping the array. */
    void write(byte[] bytes, int offset, int length) throws IOException;
}
