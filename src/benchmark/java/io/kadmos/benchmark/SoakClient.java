package io.kadmos.benchmark;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.HdrHistogram.Recorder;

/**
 * One client of the soak benchmark. It is the only writer of its keys, so it knows what every read must return. It
 * retries 503, 504 and broken connections through another node, and fails on any other error, including 507.
 */
final class SoakClient {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(100);
    /** One step in this many deletes its key first, one writes a value with a TTL, and one abandons an upload. */
    private static final int RARE = 16;

    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Nodes nodes;
    private final Totals totals;
    private final String prefix;
    private final List<Integer> sizes;
    /** The seed of each key's current value. */
    private final long[] seeds;
    private final SplittableRandom random;
    private final Recorder latencies = new Recorder(2);

    /** The counters that all clients share. */
    record Totals(AtomicLong writtenBytes, AtomicLong requests, AtomicLong retries) {}

    /** A client with one key for each size. */
    SoakClient(Nodes nodes, Totals totals, String name, List<Integer> sizes) {
        this.nodes = nodes;
        this.totals = totals;
        this.prefix = "/kv/" + name + "/";
        this.sizes = sizes;
        this.seeds = new long[sizes.size()];
        this.random = new SplittableRandom(name.hashCode());
    }

    /** The durations of this client's PUTs in microseconds, including retries. */
    Recorder latencies() {
        return latencies;
    }

    /** Writes all keys, changes them until a condition holds, and then reads all of them back. */
    void run(BooleanSupplier isDone, Duration pause) throws IOException, InterruptedException {
        for (int key = 0; key < seeds.length; key++) {
            seeds[key] = put(prefix + key, sizes.get(key));
        }
        while (!isDone.getAsBoolean()) {
            step(random.nextInt(seeds.length));
            Thread.sleep(pause);
        }
        for (int key = 0; key < seeds.length; key++) {
            verify(key);
        }
    }

    private void step(int key) throws IOException, InterruptedException {
        switch (random.nextInt(RARE)) {
            case 0 -> {
                send(prefix + key, HttpRequest.newBuilder().DELETE(), 204);
                send(prefix + key, HttpRequest.newBuilder(), 404);
            }
            case 1 -> put(prefix + random.nextLong() + "?ttl=2s", sizes.get(key) / 2);
            case 2 -> abandonUpload(key);
            default -> verify(key);
        }
        seeds[key] = put(prefix + key, sizes.get(key));
    }

    private long put(String path, int bytes) throws IOException, InterruptedException {
        long seed = random.nextLong();
        HttpRequest.Builder request = HttpRequest.newBuilder().header("Idempotency-Key", Long.toHexString(seed))
                .expectContinue(bytes > 1 << 20).PUT(BodyPublishers.ofByteArray(value(seed, bytes)));
        long beganNanos = System.nanoTime();
        send(path, request, 201, 204);
        latencies.recordValue(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - beganNanos));
        totals.writtenBytes.addAndGet(bytes);
        return seed;
    }

    private void abandonUpload(int key) throws IOException, InterruptedException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), nodes.ports().getFirst())) {
            socket.getOutputStream().write(("PUT " + prefix + key + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: "
                    + sizes.get(key) + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
            socket.getOutputStream().write(value(0, sizes.get(key) / 2));
        }
        verify(key);
    }

    private void verify(int key) throws IOException, InterruptedException {
        if (!Arrays.equals(send(prefix + key, HttpRequest.newBuilder(), 200), value(seeds[key], sizes.get(key)))) {
            throw new IOException(prefix + key + " differs from what was written");
        }
    }

    private byte[] send(String path, HttpRequest.Builder request, Integer... expected)
            throws IOException, InterruptedException {
        totals.requests.incrementAndGet();
        String failure = "";
        for (long end = System.nanoTime() + TIMEOUT.toNanos(); System.nanoTime() < end; Thread.sleep(RETRY_PAUSE)) {
            List<Integer> ports = nodes.ports();
            URI uri = URI.create("http://127.0.0.1:" + ports.get(random.nextInt(ports.size())) + path);
            try {
                HttpResponse<byte[]> response = http.send(request.uri(uri).timeout(TIMEOUT).build(),
                        BodyHandlers.ofByteArray());
                if (List.of(expected).contains(response.statusCode())) {
                    return response.body();
                }
                failure = response.statusCode() + " " + new String(response.body(), StandardCharsets.UTF_8);
                if (response.statusCode() != 503 && response.statusCode() != 504) {
                    break;
                }
            } catch (ConnectException e) { // the node that is down or starting has received nothing
                failure = e.toString();
                continue;
            } catch (IOException e) {
                failure = e.toString();
            }
            totals.retries.incrementAndGet();
            System.out.println("retrying " + path + ": " + failure);
        }
        throw new IOException(path + " failed: " + failure);
    }

    private static byte[] value(long seed, int bytes) {
        byte[] value = new byte[bytes];
        new SplittableRandom(seed).nextBytes(value);
        return value;
    }
}
