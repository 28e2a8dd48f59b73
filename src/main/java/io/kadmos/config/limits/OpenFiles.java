package io.kadmos.config.limits;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/**
 * Divides the process's file descriptor limit among client connections. Without these limits, clients could use the
 * last descriptor, and disk operations would fail.
 *
 * @param limit the maximum number of open files of the process
 */
public record OpenFiles(long limit) {

    /** Reserved for the JVM, RocksDB's tables and logs, and peer sockets: measured, rounded up. */
    private static final long RESERVED = 512;
    private static final int PORTS = 2;
    /** Enough for probes and an operator. */
    private static final long MIN_CONNECTIONS = 16;

    /** Reads the limit of this process. */
    public static OpenFiles ofThisProcess() {
        return new OpenFiles(ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? system.getMaxFileDescriptorCount()
                : Long.MAX_VALUE);
    }

    /** The maximum number of change streams. They are long-lived, so they get the larger share. */
    int followers() {
        return (int) Math.clamp(ofConnections() / 8 * 5, MIN_CONNECTIONS, Integer.MAX_VALUE);
    }

    /** The maximum number of other connections on each of the two ports, given the number of change streams. */
    int connectionsOfOnePort(int followers) {
        return (int) Math.clamp((ofConnections() - followers) / PORTS, MIN_CONNECTIONS, Integer.MAX_VALUE);
    }

    private long ofConnections() {
        return limit - RESERVED;
    }
}
