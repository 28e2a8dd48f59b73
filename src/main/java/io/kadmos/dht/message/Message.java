package io.kadmos.dht.message;

/** A request or response between nodes (protocol.md §3). Messages are immutable. */
public sealed interface Message permits Request, Response {

    /** The name of the message's type in metrics, traces and logs. It never changes, and is not the name of a class. */
    String typeName();

    /**
     * The greatest HLC timestamp that the receiver would promise, accept or adopt because of this message; 0 if there
     * is none. A message whose timestamp is too far ahead is rejected (protocol.md W14).
     */
    default long reading() {
        return 0;
    }
}
