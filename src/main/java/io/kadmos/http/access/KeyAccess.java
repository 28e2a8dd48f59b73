package io.kadmos.http.access;

import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.http.problem.Problem;

/**
 * Applies the rate limit and token permissions to operations in a request body, as {@code RateLimitValve} and
 * {@code AccessValve} do for single-key requests. Thread-safe.
 */
public final class KeyAccess {

    private static final List<String> ALL = List.of("");

    private final RateLimit limit;
    private final @Nullable TokenAuthorization authorization;

    /** @param authorization null if clients need no token */
    public KeyAccess(RateLimit limit, @Nullable TokenAuthorization authorization) {
        this.limit = limit;
        this.authorization = authorization;
    }

    /** The client that sent a request. @throws Problem if it needs a token and has none */
    public Client of(HttpServletRequest request) {
        return new Client(ClientNetwork.of(request.getRemoteAddr()),
                authorization == null ? "" : Credentials.token(request));
    }

    /** The client of a batch or a long-lived request. Not thread-safe. */
    public final class Client {

        private final ClientNetwork network;
        private final String bearer;
        private boolean hasBegun;

        private Client(ClientNetwork network, String bearer) {
            this.network = network;
            this.bearer = bearer;
        }

        /** Where the client is. */
        public ClientNetwork network() {
            return network;
        }

        /** The prefixes of all keys that the client may read now. @throws Problem if its token is no longer known */
        public List<String> readable() {
            return authorization == null ? ALL : authorization.readable(bearer);
        }

        /** Counts an operation; the first one was counted as the request. @throws Problem if it is one too many */
        public void count() {
            if (hasBegun) {
                limit.count(network);
            }
            hasBegun = true;
        }

        /**
         * Checks the current permissions for a method, because a token can be revoked during a batch.
         *
         * @throws Problem if the token lacks one
         */
        public void require(String method, Key key) {
            if (authorization != null) {
                authorization.require(bearer, method, key);
            }
        }
    }
}
