package io.kadmos.platform.process;

import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports a completed startup to systemd, as sd_notify(3) does. Java has no datagram sockets of the Unix domain. */
public final class SystemdNotification {

    private static final Logger LOG = LoggerFactory.getLogger(SystemdNotification.class);
    private static final int AF_UNIX = 1;
    private static final int SOCK_DGRAM = 2;
    private static final String READY = "READY=1";

    private SystemdNotification() {}

    /** Does nothing unless a unit with {@code Type=notify} has started this process. */
    public static void sendStarted() {
        String name = System.getenv().getOrDefault("NOTIFY_SOCKET", "");
        if (name.isEmpty()) {
            return;
        }
        byte[] path = name.replaceFirst("^@", "\0").getBytes(StandardCharsets.UTF_8); // "@" marks an abstract name
        byte[] address = ByteBuffer.allocate(Short.BYTES + path.length).order(ByteOrder.nativeOrder())
                .putShort((short) AF_UNIX).put(path).array();
        int socket = NativeCalls.call("socket", AF_UNIX, SOCK_DGRAM, 0).orElse(-1);
        try (Arena arena = Arena.ofConfined()) {
            if (NativeCalls.call("sendto", socket, arena.allocateFrom(READY), (long) READY.length(), 0,
                    arena.allocateFrom(ValueLayout.JAVA_BYTE, address), address.length).orElse(-1) < 0) {
                LOG.warn("cannot report the startup to systemd through NOTIFY_SOCKET={}", name);
            }
        } finally {
            var _ = NativeCalls.call("close", socket);
        }
    }
}
