package io.kadmos.benchmark;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Relays TCP connections to ports on loopback, and delays each direction by half of a round trip. */
final class TcpDelay implements AutoCloseable {

    private static final int BUFFER_BYTES = 64 << 10;
    private static final InetAddress HOST = InetAddress.getLoopbackAddress();

    private final long delayNanos;
    private final Map<Integer, Integer> relays = new ConcurrentHashMap<>();
    private final List<Closeable> sockets = new CopyOnWriteArrayList<>();

    TcpDelay(Duration roundTrip) {
        this.delayNanos = roundTrip.toNanos() / 2;
    }

    /** The port whose connections are relayed to the target. */
    int portFor(int target) {
        return relays.computeIfAbsent(target, _ -> {
            try {
                ServerSocket listener = new ServerSocket(0, 0, HOST);
                sockets.add(listener);
                Thread.ofPlatform().daemon().start(() -> accept(listener, target));
                return listener.getLocalPort();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private void accept(ServerSocket listener, int target) {
        try {
            while (true) {
                relay(listener.accept(), target);
            }
        } catch (IOException e) {
            if (!listener.isClosed()) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private void relay(Socket client, int target) throws IOException {
        Socket server;
        try {
            server = new Socket(HOST, target);
        } catch (IOException _) { // not listening yet; the client connects again
            client.close();
            return;
        }
        sockets.addAll(List.of(client, server));
        Thread.ofPlatform().daemon().start(() -> copy(client, server));
        Thread.ofPlatform().daemon().start(() -> copy(server, client));
    }

    private void copy(Socket from, Socket to) {
        byte[] buffer = new byte[BUFFER_BYTES];
        // Closing the timer waits for the delayed writes.
        try (to; ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
            to.setTcpNoDelay(true);
            for (int read = from.getInputStream().read(buffer); read > 0; read = from.getInputStream().read(buffer)) {
                byte[] bytes = Arrays.copyOf(buffer, read);
                var _ = timer.schedule(() -> {
                    to.getOutputStream().write(bytes);
                    return bytes.length;
                }, delayNanos, TimeUnit.NANOSECONDS);
            }
        } catch (IOException _) {
            // One side has closed its connection, and the other side's is closed now.
        }
    }

    @Override
    public void close() throws IOException {
        for (Closeable socket : sockets) {
            socket.close();
        }
    }
}
