package io.kadmos.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/**
 * Allocates free ports below the ephemeral port range. Otherwise, a client that connects to a stopped node could get
 * the node's port as its own local port, and prevent the node from restarting. An allocated port stays reserved for its
 * node, even while that node is down.
 */
public final class FreePorts {

    private static final int FIRST = 10_000;
    private static final int LAST = 30_000;
    private static final int TRIES = 1_000;
    private static final Set<Integer> DRAWN = ConcurrentHashMap.newKeySet();

    private FreePorts() {}

    /** A port that is free for TCP and UDP. */
    public static int draw() {
        for (int i = 0; i < TRIES; i++) {
            int port = ThreadLocalRandom.current().nextInt(FIRST, LAST);
            if (DRAWN.add(port) && isFree(port)) {
                return port;
            }
        }
        throw new AssertionError("no free port");
    }

    /**
     * Prefers Linux's socket tables to a probing socket. A process that another test starts at the same moment inherits
     * such a socket, and holds the port for a while after the probe has ended.
     */
    private static boolean isFree(int port) {
        List<Path> tables = Stream.of("tcp", "tcp6", "udp", "udp6").map(name -> Path.of("/proc/net", name))
                .filter(Files::exists).toList();
        return tables.isEmpty() ? canBind(port) : tables.stream().noneMatch(table -> lists(table, port));
    }

    private static boolean lists(Path table, int port) {
        try {
            return Files.readString(table).contains(":%04X ".formatted(port));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean canBind(int port) {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket _ = new ServerSocket(port, 1, loopback);
                DatagramSocket _ = new DatagramSocket(port, loopback)) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
