package io.kadmos.training;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

import io.kadmos.training.TrainingCluster.Ports;

/**
 * The requests of the training run. Their numbers are fixed, so that a slow machine produces the same profiles as a
 * fast one.
 */
final class TrainingLoad {

    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final Duration PAUSE = Duration.ofMillis(200);
    /** The JDK keeps five idle connections per server. */
    private static final int CLIENTS = 15;
    /** Tests of the launcher shorten the training. It needs at least 40 rounds. */
    private static final int ROUNDS = Integer.getInteger("training.rounds", 12_000);
    private static final int KEYS = 8_000;
    private static final int SMALL_BYTES = 100;
    /** One in this many rounds also sends the less common requests. */
    private static final int RARELY = 20;
    private static final int MEDIUM_BYTES = 64 << 10;
    private static final int LARGE_BYTES = 512 << 10;
    private static final int CHUNKED_BYTES = 3 << 20;
    private static final int FIRST_FAILURE = 400;
    private static final byte[] NO_BODY = {};

    private final List<Ports> cluster;
    private final SSLSocketFactory sockets;
    private final String token;
    private final AtomicInteger rounds = new AtomicInteger();

    TrainingLoad(List<Ports> cluster, TrainingCredentials credentials) {
        this.cluster = cluster;
        this.sockets = credentials.tls().getSocketFactory();
        this.token = credentials.token();
    }

    /**
     * Waits until the nodes are ready, and sends all requests.
     *
     * @throws IOException if one keeps failing
     */
    void run() throws IOException, InterruptedException {
        for (Ports node : cluster) {
            send(node.managementUrl(), "GET", "/actuator/health/readiness", NO_BODY);
        }
        Callable<Integer> client = this::sendRounds;
        try (ExecutorService threads = Executors.newFixedThreadPool(CLIENTS)) {
            for (Future<Integer> each : threads.invokeAll(Stream.generate(() -> client).limit(CLIENTS).toList())) {
                each.get();
            }
        } catch (ExecutionException e) {
            throw new IOException(e.getCause());
        }
        sendOnce(cluster.getFirst());
    }

    private int sendRounds() throws IOException, InterruptedException {
        int round = rounds.getAndIncrement();
        for (; round < ROUNDS; round = rounds.getAndIncrement()) {
            String url = cluster.get(round % cluster.size()).clientUrl();
            String key = "/kv/small/" + round % KEYS;
            send(url, "PUT", key, value(SMALL_BYTES));
            send(url, "GET", key, NO_BODY);
            if (round % RARELY == 0) {
                sendRareRequests(url, round / RARELY);
            }
        }
        return round;
    }

    private void sendRareRequests(String url, int number) throws IOException, InterruptedException {
        String key = "/kv/larger/" + number % (ROUNDS / RARELY / 2);
        send(url, "PUT", key, value(number % RARELY == 0 ? LARGE_BYTES : MEDIUM_BYTES));
        send(url, "GET", key, NO_BODY);
        send(url, "PUT", "/kv/brief/" + number + "?ttl=1m", value(SMALL_BYTES));
        send(url, "DELETE", "/kv/brief/" + number, NO_BODY);
    }

    /** These requests only load their classes. */
    private void sendOnce(Ports node) throws IOException, InterruptedException {
        send(node.clientUrl(), "PUT", "/kv/chunked", value(CHUNKED_BYTES));
        send(node.clientUrl(), "POST", "/kv/counter?add=1", NO_BODY);
        send(node.clientUrl(), "POST", "/kv/",
                "{\"put\":\"a\",\"text\":\"b\"}\n{\"get\":\"a\"}\n".getBytes(StandardCharsets.US_ASCII));
        for (String path : List.of("/kv/chunked", "/kv/?prefix=small/", "/cluster", "/cluster/nodes")) {
            send(node.clientUrl(), "GET", path, NO_BODY);
        }
        for (String path : List.of("health", "health/liveness", "health/startup", "prometheus")) {
            send(node.managementUrl(), "GET", "/actuator/" + path, NO_BODY);
        }
    }

    private static byte[] value(int length) {
        byte[] value = new byte[length];
        new SplittableRandom().nextBytes(value);
        return value;
    }

    /** Retries while the node is unavailable, as it is until the cluster has bootstrapped. */
    private void send(String url, String method, String path, byte[] body)
            throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + PATIENCE.toNanos();
        int status = status(url, method, path, body);
        while (status == HttpURLConnection.HTTP_UNAVAILABLE && System.nanoTime() < deadlineNanos) {
            Thread.sleep(PAUSE);
            status = status(url, method, path, body);
        }
        if (status >= FIRST_FAILURE) {
            throw new IOException(method + " " + path + " failed with status " + status);
        }
    }

    private int status(String url, String method, String path, byte[] body) throws IOException {
        var connection = (HttpURLConnection) URI.create(url + path).toURL().openConnection(Proxy.NO_PROXY);
        if (connection instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(sockets);
        }
        connection.setRequestProperty("Authorization", "Bearer " + token);
        connection.setRequestMethod(method);
        connection.setRequestProperty("Accept", "*/*");
        if (body.length > 0) {
            connection.setRequestProperty("Content-Type",
                    method.equals("POST") ? "application/x-ndjson" : "application/octet-stream");
            connection.setDoOutput(true);
            try (OutputStream out = connection.getOutputStream()) {
                out.write(body);
            }
        }
        int status = connection.getResponseCode();
        try (InputStream in = status < FIRST_FAILURE ? connection.getInputStream() : connection.getErrorStream()) {
            if (in != null) {
                in.transferTo(OutputStream.nullOutputStream());
            }
        }
        return status;
    }
}
