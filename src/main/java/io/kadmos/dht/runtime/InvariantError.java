package io.kadmos.dht.runtime;

/**
 * A bug was about to break a safety rule of the protocol (protocol.md §12.5). The check runs before the change, so the
 * disk is still consistent. This is an error and not an exception because no handler may continue after it: the event
 * loop halts the process. The message never contains a key or a value.
 */
public final class InvariantError extends Error {

    private static final long serialVersionUID = 1L;

    /** An error that describes the change that was attempted in a slot. */
    public InvariantError(int slot, String attempt) {
        super("slot " + slot + ": " + attempt);
    }
}
