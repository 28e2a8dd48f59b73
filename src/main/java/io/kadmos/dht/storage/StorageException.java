package io.kadmos.dht.storage;

/** The data on the disk cannot be read or understood, and the node must not start on it. */
public final class StorageException extends RuntimeException {

    /**
     * Advice for a corrupt data directory. An earlier copy does not help, because the other nodes would detect it as a
     * rollback.
     */
    public static final String WHEN_CORRUPT = "; if the other nodes are ready, empty the directory and start this"
            + " node again, so that it copies its data from them; if it is the only node, import a backup";

    private static final long serialVersionUID = 1;

    /** An exception whose message says what is wrong and what an operator can do. */
    public StorageException(String message) {
        super(message);
    }

    /** An exception that names the corrupt part of the data directory and the remedy. */
    static StorageException corrupt(String what) {
        return new StorageException("the data directory is corrupt: " + what + WHEN_CORRUPT);
    }
}
