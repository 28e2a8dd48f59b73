package io.kadmos.lifecycle;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.storage.StorageException;

/**
 * Halts the process after a disk failure. It is then unknown which writes are durable, and a node that continued could
 * break its Paxos promises. The process therefore skips the orderly shutdown and relies on its supervisor to restart
 * it.
 */
public final class FatalDisk {

    private static final Logger LOG = LoggerFactory.getLogger(FatalDisk.class);
    /** EX_IOERR of sysexits.h. */
    private static final int EXIT_STATUS = 74;

    private FatalDisk() {}

    public static void halt(StorageException failure) {
        LOG.error("the disk failed, exiting immediately: {}", failure.getMessage());
        Runtime.getRuntime().halt(EXIT_STATUS);
    }
}
