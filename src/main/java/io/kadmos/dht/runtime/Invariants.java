package io.kadmos.dht.runtime;

/**
 * Checks rules of the protocol in production without stopping the node (protocol.md §12.5). A check that would cost
 * measurable time, or that protects no stored data, is an {@code assert} statement instead, which only tests enable.
 */
public final class Invariants {

    private Invariants() {}

    /**
     * Aborts the current task if a rule is broken. The event loop reports a bug, and continues.
     *
     * @param rule a constant, so that a check that holds allocates nothing
     */
    public static void check(boolean holds, String rule) {
        if (!holds) {
            throw new IllegalStateException("broken invariant: " + rule);
        }
    }
}
