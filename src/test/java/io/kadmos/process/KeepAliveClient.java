package io.kadmos.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * A client that reuses its connection until the server closes it, and never retries: a request without a response
 * counts as failed. The JDK's HTTP clients would retry automatically.
 */
final class KeepAliveClient implements Runnable {

    private static final int TIMEOUT_MILLIS = 60_000;
    private static final int PAUSE_MILLIS = 5;

    private final String key;
    private final Supplier<String> address;
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final AtomicInteger responses = new AtomicInteger();
    private final AtomicInteger connections = new AtomicInteger();
    private volatile boolean hasEnough;
    private volatile long slowestMillis;
    private long sentNanos = System.nanoTime();

    /** Creates a client for one key, which gets an address from the supplier for each new connection. */
    KeepAliveClient(String key, Supplier<String> address) {
        this.key = key;
        this.address = address;
    }

    /** Descriptions of the requests that did not get the expected response. */
    Queue<String> failures() {
        return failures;
    }

    int responses() {
        return responses.get();
    }

    long slowestMillis() {
        return slowestMillis;
    }

    private long waitedMillis() {
        return Duration.ofNanos(System.nanoTime() - sentNanos).toMillis();
    }

    int connections() {
        return connections.get();
    }

    /** Stops the client after its current request. */
    void end() {
        hasEnough = true;
    }

    @Override
    public void run() {
        while (!hasEnough) {
            String peer = address.get();
            try (Socket socket = new Socket()) {
                String[] parts = peer.split(":", 2);
                socket.connect(new InetSocketAddress(parts[0], Integer.parseInt(parts[1], 10)), TIMEOUT_MILLIS);
                socket.setSoTimeout(TIMEOUT_MILLIS);
                connections.incrementAndGet();
                use(socket, peer);
            } catch (IOException | InterruptedException e) {
                failures.add("%s %s: %s after %d ms; the slowest response took %d ms".formatted(Instant.now(), peer, e,
                        waitedMillis(), slowestMillis));
            }
        }
    }

    private void use(Socket socket, String peer) throws IOException, InterruptedException {
        InputStream in = new BufferedInputStream(socket.getInputStream());
        boolean open = true;
        while (open && !hasEnough) {
            boolean writes = ThreadLocalRandom.current().nextBoolean();
            String request = (writes ? "PUT" : "GET") + " /kv/" + key + " HTTP/1.1\r\nHost: " + peer + "\r\n"
                    + (writes ? "Content-Length: 3\r\n\r\none" : "\r\n");
            sentNanos = System.nanoTime();
            socket.getOutputStream().write(request.getBytes(ISO_8859_1));
            Response reply = Response.read(in);
            slowestMillis = Math.max(slowestMillis, waitedMillis());
            if (reply.status() >= 500) {
                failures.add(peer + " " + reply);
            }
            responses.incrementAndGet();
            open = !reply.closes();
            Thread.sleep(PAUSE_MILLIS);
        }
    }

    private record Response(int status, boolean closes, String body) {

        static Response read(InputStream in) throws IOException {
            int status = Integer.parseInt(line(in).split(" ", 3)[1], 10);
            boolean closes = false;
            int length = 0;
            for (String header = line(in); !header.isEmpty(); header = line(in)) {
                String lower = header.toLowerCase(Locale.ROOT);
                closes |= lower.equals("connection: close");
                length = lower.startsWith("content-length:")
                        ? Integer.parseInt(lower.substring(15).strip(), 10)
                        : length;
            }
            byte[] body = in.readNBytes(length);
            if (body.length < length) {
                throw new IOException("the answer broke off");
            }
            return new Response(status, closes, new String(body, ISO_8859_1));
        }

        private static String line(InputStream in) throws IOException {
            StringBuilder line = new StringBuilder();
            int next = in.read();
            while (next >= 0 && next != '\n') {
                line.append((char) next);
                next = in.read();
            }
            if (next < 0) {
                throw new IOException("the connection was closed before the answer");
            }
            return line.toString().strip();
        }
    }
}
