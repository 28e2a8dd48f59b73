package io.kadmos.benchmark;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/** One port for several nodes. As with a Kubernetes Service, a connection stays with the node that it first reached. */
final class ServiceAddress implements AutoCloseable {

    private final ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private volatile int target;

    ServiceAddress(int target) throws IOException {
        this.target = target;
        Thread.startVirtualThread(this::acceptUntilClosed);
    }

    int port() {
        return server.getLocalPort();
    }

    void sendNewConnectionsTo(int port) {
        target = port;
    }

    private void acceptUntilClosed() {
        try {
            while (true) {
                Socket client = server.accept();
                Socket node = new Socket(InetAddress.getLoopbackAddress(), target);
                Thread.startVirtualThread(() -> copy(client, node));
                Thread.startVirtualThread(() -> copy(node, client));
            }
        } catch (IOException e) {
            if (!server.isClosed()) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static void copy(Socket from, Socket to) {
        try (from; to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException _) {
            // One side has left, and closing both sockets passes that on.
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
