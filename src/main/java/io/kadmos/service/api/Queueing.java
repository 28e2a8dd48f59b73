package io.kadmos.service.api;

/**
 * How the operations of a request wait for the capacity of the cluster.
 *
 * @param address of the client, which identifies it if it has no token
 * @param blocked runs when an admitted operation has to wait for a lock, a quorum or space; must not block
 */
public record Queueing(Rule rule, String address, Connection connection, Runnable blocked) {

    /** Marks a request that does not report blocked operations. */
    static final Runnable UNOBSERVED = () -> {};

    /** For the node's own work. */
    static final Queueing NEVER = new Queueing(Rule.NEVER, "", Connection.NONE, UNOBSERVED);

    /** Which operations wait. */
    public enum Rule {
        /** None, because they are the node's own, or a part of an operation that was admitted. */
        NEVER,
        /** Those that are not small, for a limited time. */
        IF_EXPENSIVE,
        /** All, for as long as it takes, because the request has begun and touches many keys. */
        ALWAYS,
        /** The same, but before the client's other work. Only for a batch that has waited to begin. */
        ALWAYS_FIRST,
        /** The same, and before the new work of other clients. Only for the values of a page that is in memory. */
        FINISHING
    }

    /** What a waiting request needs from the web server. */
    public interface Connection {

        /** For work without a request thread. */
        Connection NONE = new Connection() {
            @Override
            public void markWaiting() {
                // No other request waits for this one.
            }

            @Override
            public boolean hasLeft() {
                return false;
            }
        };

        /** Lets another request start, because this one is idle. */
        void markWaiting();

        /** Whether the client has disconnected. */
        boolean hasLeft();
    }

    /** For a request that has just arrived. */
    public static Queueing of(String address, Connection connection) {
        return new Queueing(Rule.IF_EXPENSIVE, address, connection, UNOBSERVED);
    }

    Queueing with(Rule other) {
        return rule == Rule.NEVER ? this : new Queueing(other, address, connection, blocked);
    }

}
