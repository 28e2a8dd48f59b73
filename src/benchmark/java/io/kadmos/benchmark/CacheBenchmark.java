package io.kadmos.benchmark;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.json.JsonMapper;

import io.kadmos.platform.rocksdb.TestVolume;

/**
 * Writes five times the size of small volumes into a cache, while OpenTofu applies a 5 MB state in a loop and a node is
 * killed and restarted. Then measures the hit ratio under churn, and the CPU time of a GET inside and outside the
 * cache. Needs root on Linux, and {@code tofu} and {@code wrk} on the path.
 */
public final class CacheBenchmark {

    private static final int VOLUME_MEBIBYTES = 384;
    private static final long GOAL_BYTES = (5L * VOLUME_MEBIBYTES) << 20;
    private static final int CACHE_BYTES = 80 << 20;
    private static final int ENTRY_BYTES = 200_000;
    private static final String TOFU = """
            terraform {
              backend "http" {
                address   = "URL"
                retry_max = 0
              }
            }
            output "large" {
              value     = "${timestamp()}${file("large.txt")}"
              sensitive = true
            }
            """;

    private final Nodes nodes;
    private final Path directory;
    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final AtomicLong written = new AtomicLong();
    private final AtomicLong names = new AtomicLong();
    private final Map<String, Integer> failures = new ConcurrentHashMap<>();

    private CacheBenchmark(Nodes nodes, Path directory) {
        this.nodes = nodes;
        this.directory = directory;
    }

    /** Takes no arguments. */
    public static void main(String[] arguments) throws IOException, InterruptedException, ExecutionException {
        Path directory = Files.createTempDirectory("kadmos-cache");
        Path policies = Files.writeString(directory.resolve("policies.yaml"), "policies: [{prefix: cache/, cache-size: "
                + CACHE_BYTES + "}, {prefix: tofu/, history: {prefix: history/, keep: 30s}}]");
        List<TestVolume> volumes = new ArrayList<>();
        for (int node = 0; node < 3; node++) {
            volumes.add(
                    TestVolume.inMemory(Files.createDirectory(directory.resolve("node-" + node)), VOLUME_MEBIBYTES));
        }
        List<String> java = List.of("-Dkadmos.policies.file=" + policies);
        try (Nodes nodes = Nodes.start(Store.KADMOS_UNCACHED, 3, java, directory)) {
            try {
                CacheBenchmark benchmark = new CacheBenchmark(nodes, directory);
                benchmark.flood(java);
                benchmark.hitRatio();
                benchmark.cpuPerGet();
            } finally {
                nodes.killAll();
                for (TestVolume each : volumes) {
                    each.close();
                }
            }
        }
    }

    private void flood(List<String> java) throws IOException, InterruptedException, ExecutionException {
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        List<Future<Integer>> writers = Stream.of(100_000, 900_000, 3_000_000, 8_000_000)
                .map(bytes -> threads.submit(() -> {
                    while (written.get() < GOAL_BYTES) {
                        put("cache/" + names.incrementAndGet(), bytes);
                    }
                    return bytes;
                })).toList();
        Future<Integer> applies = threads.submit(this::applyStates);
        while (written.get() < GOAL_BYTES / 3 && writers.stream().noneMatch(Future::isDone)) {
            Thread.sleep(Duration.ofSeconds(1));
        }
        nodes.killLast();
        Thread.sleep(Duration.ofSeconds(10));
        nodes.restartLast(java);
        for (Future<Integer> each : writers) {
            each.get();
        }
        Thread.sleep(Duration.ofSeconds(30));
        long listed = http.send(HttpRequest.newBuilder(url("?prefix=cache/")).header("Accept", "application/x-ndjson")
                .build(), BodyHandlers.ofLines()).body()
                .mapToLong(line -> JsonMapper.shared().readTree(line).path("bytes").asLong()).sum();
        System.out.printf("%d MiB written; failed cache writes: %s; after 30 s the cache has %d%% of its size%n",
                written.get() >> 20, failures, 100 * listed / CACHE_BYTES);
        System.out.println(applies.get() + " applies without retries, none failed");
    }

    private int applyStates() throws IOException, InterruptedException {
        Files.writeString(directory.resolve("large.txt"), Base64.getEncoder().encodeToString(random(3_750_000)));
        Files.writeString(directory.resolve("main.tf"), TOFU.replace("URL", url("tofu/state").toString()));
        var _ = run("tofu", "init");
        int applies = 0;
        for (; written.get() < GOAL_BYTES; applies++) {
            var _ = run("tofu", "apply", "-auto-approve");
        }
        return applies;
    }

    /** Half of the cache is read once for every fifth of the cache that is written. */
    private void hitRatio() throws IOException, InterruptedException {
        int hot = CACHE_BYTES / 2 / ENTRY_BYTES;
        int rounds = 12;
        int hits = 0;
        for (int read = 0; read < (rounds + 1) * hot; read++) {
            String key = "cache/hot-" + read % hot;
            if (http.send(HttpRequest.newBuilder(url(key)).HEAD().build(), BodyHandlers.discarding()).statusCode()
                    == 200) {
                hits++;
            } else {
                put(key, ENTRY_BYTES);
            }
            if (read % 5 < 2) {
                put("cache/" + names.incrementAndGet(), ENTRY_BYTES);
            }
        }
        System.out.printf("hits: %d of %d%n", hits, rounds * hot);
    }

    /** Both sets have a TTL, so that only the policy differs. The first half of the pairs warms the nodes up. */
    private void cpuPerGet() throws IOException, InterruptedException {
        for (int key = 1; key <= 1_000; key++) {
            put("cache/get-" + key, 100);
            put("other/get-" + key + "?ttl=1d", 100);
        }
        Files.writeString(directory.resolve("get.lua"),
                "request = function() return wrk.format(nil, wrk.path .. math.random(1000)) end");
        double[] ratios = new double[60];
        for (int pair = 0; pair < ratios.length; pair++) {
            ratios[pair] = pair % 2 == 0
                    ? nanosPerGet("cache") / nanosPerGet("other")
                    : 1 / (nanosPerGet("other") / nanosPerGet("cache"));
        }
        double[] warm = Arrays.stream(ratios).skip(ratios.length / 2).sorted().toArray();
        System.out.printf("CPU per GET, cache / no policy: median %.3f, quartiles %.3f and %.3f%n",
                warm[warm.length / 2], warm[warm.length / 4], warm[warm.length * 3 / 4]);
    }

    private double nanosPerGet(String prefix) throws IOException, InterruptedException {
        CpuTime before = CpuTime.of(nodes.pids());
        String report = run("wrk", "-t1", "-c32", "-d1s", "-s", "get.lua", url(prefix + "/get-").toString());
        CpuTime used = CpuTime.of(nodes.pids()).since(before);
        Matcher requests = Pattern.compile("(\\d+) requests in").matcher(report);
        if (!requests.find() || report.contains("Non-2xx")) {
            throw new IOException("reads failed: " + report);
        }
        return (used.total() - used.nanos(CpuTime.Purpose.C2)) / Double.parseDouble(requests.group(1));
    }

    private void put(String key, int bytes) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(url(key)).PUT(BodyPublishers.ofByteArray(random(bytes))).build(),
                BodyHandlers.ofString());
        if (response.statusCode() < 300) {
            written.addAndGet(bytes);
        } else {
            failures.merge(JsonMapper.shared().readTree(response.body()).path("detail").asString(), 1, Integer::sum);
        }
    }

    private String run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(command[0] + " failed: " + output);
        }
        return output;
    }

    /** Alternates between the two nodes that are never killed. */
    private URI url(String key) {
        return URI.create("http://127.0.0.1:" + nodes.ports().get((int) (names.get() % 2)) + "/kv/" + key);
    }

    private static byte[] random(int length) {
        byte[] bytes = new byte[length];
        new SplittableRandom().nextBytes(bytes);
        return bytes;
    }
}
