package io.kadmos.benchmark;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Measures how running nodes recover from a slowdown. The load keeps its rate however late the responses are, because
 * a request that finds no idle connection opens another. After 20 s, the processes are paused for three quarters of the
 * time during 5 s. The arguments are the requests per second, the process IDs separated by commas, and the base URLs.
 */
public final class SlowdownBenchmark {

    private static final int SLOW_FROM_SECOND = 20;
    private static final int SECONDS = 40;
    private static final int KEYS = 10_000;
    private static final long SECOND_NANOS = 1_000_000_000L;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private SlowdownBenchmark() {}

    /** Prints how many of the requests of each second have failed or taken more than two seconds. */
    public static void main(String[] args) throws IOException, InterruptedException {
        int rate = Integer.parseInt(args[0]);
        List<String> nodes = Stream.of(args).skip(2).toList();
        AtomicIntegerArray succeeded = new AtomicIntegerArray(SECONDS);
        SplittableRandom random = new SplittableRandom(1);
        try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            Process pauses = pauseLater(args[1].replace(',', ' '));
            long began = System.nanoTime();
            for (int i = 0; i < rate * SECONDS; i++) {
                long due = began + i * SECOND_NANOS / rate;
                int second = i / rate;
                LockSupport.parkNanos(due - System.nanoTime());
                var _ = client.sendAsync(request(nodes.get(i % nodes.size()), random), BodyHandlers.discarding())
                        .thenAccept(response -> {
                            boolean isServed = response.statusCode() / 100 == 2 || response.statusCode() == 404;
                            if (isServed && System.nanoTime() - due <= TIMEOUT.toNanos()) {
                                succeeded.incrementAndGet(second);
                            }
                        });
            }
            pauses.waitFor();
        }
        for (int second = 0; second < SECONDS; second++) {
            System.out.printf("second %d: %d of %d failed%n", second, rate - succeeded.get(second), rate);
        }
    }

    private static Process pauseLater(String pids) throws IOException {
        return new ProcessBuilder("sh", "-c", "sleep $1; for i in $(seq 10); do"
                + " kill -STOP $2; sleep 0.375; kill -CONT $2; sleep 0.125; done",
                "sh", Integer.toString(SLOW_FROM_SECOND), pids).inheritIO().start();
    }

    private static HttpRequest request(String node, SplittableRandom random) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(node + "/kv/slowdown/" + random.nextInt(KEYS)))
                .timeout(TIMEOUT);
        return (random.nextInt(10) == 0 ? request.PUT(BodyPublishers.ofByteArray(new byte[100])) : request).build();
    }
}
