package io.kadmos.http.batch;

import java.util.Optional;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Mutation.Effect;

/** The operation of one batch line. */
sealed interface BatchOperation {

    Key key();

    /** The HTTP method of the equivalent single request. */
    String method();

    /** The size of the value that the operation holds in memory. */
    default int valueBytes() {
        return this instanceof Write write && write.mutation().effect() instanceof Effect.Put put
                ? put.body().value().length()
                : 0;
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
     * @param isKeyed whether the line has an idempotency key
     * @param ifMatch the condition as the client wrote it
     */
    record Write(Key key, Mutation mutation, boolean isKeyed, Optional<String> ifMatch) implements BatchOperation {

        @Override
        public String method() {
            return isDelete() ? "DELETE" : "PUT";
        }

        boolean isDelete() {
            return mutation.effect() instanceof Effect.Delete;
        }
    }
}
