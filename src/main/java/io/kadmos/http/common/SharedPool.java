package io.kadmos.http.common;

import jakarta.servlet.http.HttpServletRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.kadmos.access.ClientNetwork;
import io.kadmos.access.Principal;
import io.kadmos.problem.Problem;

/**
 * A limited resource that requests hold for a long time, and that no client can deny to the others.
 *
 * <p>One client may use the whole limit, as a proxy does. A full pool still admits a client that holds at most half of
 * the limit: an address until the pool holds one and a half times its limit, and a token until it holds twice its
 * limit. The margin of tokens is larger so that one token cannot use it up from several addresses.
 *
 * <p>A change stream displaces another instead, because it can resume. Ending a request here could leave half a folder
 * moved, or lose the results of a batch. Thread-safe.
 */
public final class SharedPool {

    /** Few enough to scan. */
    private final Set<Claim> claims = new HashSet<>();
    private long used;

    /**
     * Takes one of {@code limit} places.
     *
     * @throws Problem from {@code ifFull}
     */
    public Claim enter(HttpServletRequest request, int limit, Supplier<Problem> ifFull) {
        Claim claim = claim(request);
        if (!claim.tryAdd(1, limit)) {
            throw ifFull.get();
        }
        return claim;
    }

    /** A claim that holds nothing yet. */
    Claim claim(HttpServletRequest request) {
        return new Claim(request.getAttribute(Principal.class.getName()) instanceof Principal client
                ? client.token().identities()
                : List.of(), ClientNetwork.of(request.getRemoteAddr()));
    }

    /** The sum of all claims. */
    synchronized long used() {
        return used;
    }

    private long usedBy(Predicate<Claim> client) {
        return claims.stream().filter(client).mapToLong(each -> each.amount).sum();
    }

    /** What one request holds until it is closed. */
    public final class Claim implements AutoCloseable {

        /** Empty for all clients of a node without tokens. */
        private final List<String> identities;
        private final ClientNetwork network;
        private long amount;

        private Claim(List<String> identities, ClientNetwork network) {
            this.identities = identities;
            this.network = network;
        }

        /** Holds more if the pool admits it, and returns whether it does. */
        boolean tryAdd(long more, long limit) {
            synchronized (SharedPool.this) {
                long share = limit / 2;
                long excess = used + more - limit;
                boolean fits = excess <= 0
                        || (excess <= share && usedBy(each -> each.network.equals(network)) + more <= share)
                        || (excess <= limit && usedBy(each -> each.identities.equals(identities)) + more <= share);
                if (fits) {
                    claims.add(this);
                    amount += more;
                    used += more;
                }
                return fits;
            }
        }

        @Override
        public void close() {
            synchronized (SharedPool.this) {
                claims.remove(this);
                used -= amount;
                amount = 0;
            }
        }
    }
}
