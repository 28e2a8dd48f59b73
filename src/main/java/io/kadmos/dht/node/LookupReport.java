package io.kadmos.dht.node;

import java.time.Duration;
import java.util.List;

import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;

/**
 * A trace of a lookup, request by request, for operators (protocol.md W13). Immutable and thread-safe.
 *
 * @param self the node that ran the lookup
 * @param hops the length of the longest chain of requests that led to a response
 * @param requests the number of nodes queried
 * @param steps in order of completion, excluding requests that the lookup abandoned
 * @param closest the k closest among this node and the nodes that responded, nearest first
 */
public record LookupReport(Id target, Named self, int k, int hops, int requests, End end, List<Step> steps,
        List<Named> closest) {

    /** Copies both lists. */
    public LookupReport {
        steps = List.copyOf(steps);
        closest = List.copyOf(closest);
    }

    /** Why a lookup ended. */
    public enum End {
        /** The closest known nodes have responded. */
        CONVERGED,
        /** The lookup queried every node that it discovered, and fewer than k responded. */
        EXHAUSTED,
        /** The lookup reached its request limit. */
        TOO_MANY_REQUESTS,
        /** The lookup did not start, because too many lookups are in progress. */
        OVERLOAD
    }

    /**
     * One request to one node.
     *
     * @param started time since the start of the lookup
     * @param responded whether the node returned a useful response
     * @param returned the nodes listed in the response
     */
    public record Step(int hop, Named asked, Endpoint address, Duration started, Duration elapsed, boolean responded,
            List<Named> returned) {

        /** Copies the list. */
        public Step {
            returned = List.copyOf(returned);
        }
    }

    /**
     * A node.
     *
     * @param name empty if this node does not know it
     */
    public record Named(String name, Id id) {}
}
