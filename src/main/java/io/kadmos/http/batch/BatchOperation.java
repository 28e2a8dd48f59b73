package io.kadmos.http.batch;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.service.api.WriteOptions;

/** The operation of one batch line. */
public sealed interface BatchOperation {

    Key key();

    /** The HTTP method of the equivalent single request. */
    String method();

    /** The size of the value that the operation holds in memory. */
    default int valueBytes() {
        return this instanceof Write write && write.value != null ? write.value.value().length() : 0;
    }

    /** To read a key. */
    record Get(Key key) implements BatchOperation {

        @Override
        public String method() {
            return "GET";
        }
    }

    /**
     * A put or delete.
     *
     * @param value null for a delete
     * @param ifMatch the condition as the client wrote it
     */
    record Write(Key key, @Nullable Body value, WriteOptions options,
            Optional<String> ifMatch) implements BatchOperation {

        @Override
        public String method() {
            return isDelete() ? "DELETE" : "PUT";
        }

        boolean isDelete() {
            return value == null;
        }
    }
}
