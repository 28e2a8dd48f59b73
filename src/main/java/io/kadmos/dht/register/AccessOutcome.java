package io.kadmos.dht.register;

/** How a change of the stored tokens and policies ended (protocol.md D2). */
public enum AccessOutcome implements Refused.Reason {

    /** Every request that arrives from now on obeys the change. */
    IN_FORCE,
    /** Another edit came first, and nothing was changed. */
    CONFLICT,
    /** The document would exceed its limit, and nothing was changed. */
    TOO_LARGE,
    /** The change was not applied and never will be. */
    NOT_APPLIED,
    /** Some nodes may obey the change, and others may not yet. */
    UNKNOWN
}
