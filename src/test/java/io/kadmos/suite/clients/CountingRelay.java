package io.kadmos.suite.clients;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/** Passes TCP connections on to a port on loopback like a load balancer, and counts them. */
final class CountingRelay implements AutoCloseable {

    private final ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final AtomicInteger connections = new AtomicInteger();
    private final CountDownLatch missing;
    private volatile int lastSilent;

    /** Passes nothing on until a number of connections have arrived. */
    CountingRelay(int target, int awaited) throws IOException {
        missing = new CountDownLatch(awaited);
        Thread.ofPlatform().daemon().start(() -> {
            try {
                while (true) {
                    Socket client = server.accept();
                    Socket node = new Socket(server.getInetAddress(), target);
                    int number = connections.incrementAndGet();
                    missing.countDown();
                    copy(client, node, number);
                    copy(node, client, number);
                }
            } catch (IOException _) { // the relay is closed
            }
        });
    }

    private void copy(Socket from, Socket to, int number) {
        Thread.ofPlatform().daemon().start(() -> {
            try (from; to) {
                missing.await();
                byte[] block = new byte[1 << 14];
                for (int count = 0; count >= 0; count = from.getInputStream().read(block)) {
                    to.getOutputStream().write(block, 0, number <= lastSilent ? 0 : count);
                }
            } catch (IOException | InterruptedException _) { // the other direction has ended
            }
        });
    }

    String url() {
        return "https://127.0.0.1:" + server.getLocalPort();
    }

    int connections() {
        return connections.get();
    }

    /** Discards all further bytes of the present connections, as if their machine had lost power. */
    void silence() {
        lastSilent = connections.get();
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
