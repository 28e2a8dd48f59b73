package io.kadmos.http.kv;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.http.LargeValues;
import io.kadmos.http.Operations;
import io.kadmos.http.WriteWindow;

/**
 * The handlers for requests under {@code /kv/} other than simple operations on one key.
 *
 * @param listings handles {@code GET /kv/}
 * @param batches handles {@code POST /kv/}
 * @param streams handles GET with {@code ?follow}
 * @param waits reads for GET with {@code ?wait}
 * @param folders handles PROPFIND and MKCOL
 */
public record KeyHandlers(Handler listings, Handler batches, Handler streams, WaitingReads waits, Handler folders,
        Permissions permissions, LargeValues largeValues, WriteWindow writeWindow) {

    /** Checks a permission that depends on the request body or on the stored value. */
    @FunctionalInterface
    public interface Permissions {

        /** Checks that the client may use a method on a key. @throws io.kadmos.http.problem.Problem if it may not */
        void require(HttpServletRequest request, String method, Key key);
    }

    /** Handles a request on its thread. */
    @FunctionalInterface
    public interface Handler {

        /** Writes the response. @throws io.kadmos.http.problem.Problem if the request is invalid or fails */
        void handle(HttpServletRequest request, HttpServletResponse response, Operations traced) throws IOException;
    }

    /** Long polling. Blocks the request thread. */
    @FunctionalInterface
    public interface WaitingReads {

        /**
         * Waits until the key differs from the state that the client knows or the wait times out, then reads it. The
         * caller must release the value's bytes from the {@link io.kadmos.http.Admission}.
         *
         * @throws io.kadmos.http.problem.Problem if the request is invalid or too many are waiting
         */
        ReadOutcome read(HttpServletRequest request, Key key, Conditions known, Operations traced);
    }
}
