package io.kadmos.dht.kademlia;

/** Why a lookup ended. */
public enum LookupEnd {
    /** The k closest known contacts have responded (Kademlia §2.3). */
    CONVERGED,
    /** The lookup queried all known contacts, and fewer than k responded. */
    EXHAUSTED,
    /** A node returned the sought value. */
    FOUND,
    /** The lookup reached its bound on requests; the contacts that it found may not be the closest. */
    TOO_MANY_REQUESTS,
    /** The lookup was not started, because too many lookups are running. */
    OVERLOAD
}
