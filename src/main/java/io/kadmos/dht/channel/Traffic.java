package io.kadmos.dht.channel;

/** The two kinds of large messages, of which neither waits for the other (protocol.md W20). */
public enum Traffic {
    /** A message for which a client or the protocol may be waiting. */
    ORDINARY,
    /** A page of a bulk transfer. */
    BULK
}
