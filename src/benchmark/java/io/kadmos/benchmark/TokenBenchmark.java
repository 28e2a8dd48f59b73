package io.kadmos.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.kadmos.access.TestIssuer;

/** Compares the CPU time of a GET with a cached JWT and with a static token, in alternating pairs. */
public final class TokenBenchmark {

    /** Makes the token as long as that of a pod, about 1,100 characters. */
    private static final int PADDING = 600;
    /** As long as those of {@code kadmos token create}. */
    private static final String STATIC = "0123456789abcdef".repeat(4);
    private static final String STATIC_HASH = "a8ae6e6ee929abea3afcfc5258c8ccd6f85273e0d4626d26c7279f3250f77c8e";
    private static final int REQUESTS = 200;
    private static final int OK = 200;

    private TokenBenchmark() {}

    /** Takes {@code store}, {@code nodes}, {@code warm-up} and {@code rounds} of {@link LoadOptions}. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        LoadOptions options = LoadOptions.parse(arguments).getFirst();
        Path directory = Files.createTempDirectory("kadmos-tokens");
        TestIssuer issuer = new TestIssuer("one");
        List<String> java = new ArrayList<>(options.java());
        java.addAll(List.of("-Dkadmos.http.auth.mode=token", issuer.writeFiles(directory).replace("--", "-D")));
        Files.writeString(directory.resolve("tokens.yaml"), TestIssuer.FILE.replaceAll("[0-9a-f]{64}", STATIC_HASH));
        String jwt = issuer.sign(TestIssuer.claims(Instant.now()).claim("padding", "x".repeat(PADDING)));
        try (Nodes nodes = Nodes.start(options.store(), options.nodes(), java, directory);
                Client client = new Client(nodes.ports().getFirst())) {
            for (int i = 0; i < options.connections(); i++) {
                client.ask("PUT", "/kv/tofu/" + i, header(STATIC), Session.value(i, options));
            }
            long warmNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(options.warmUpSeconds());
            List<Double> ratios = new ArrayList<>();
            while (ratios.size() < options.rounds()) {
                // This order cancels a drift of the machine's speed.
                double first = cpuNanos(nodes, options, jwt);
                double ofStatic = cpuNanos(nodes, options, STATIC) + cpuNanos(nodes, options, STATIC);
                double ratio = (first + cpuNanos(nodes, options, jwt)) / ofStatic;
                if (System.nanoTime() > warmNanos) {
                    ratios.add(ratio);
                }
            }
            Collections.sort(ratios);
            System.out.printf("CPU per GET, JWT of %d characters / static: median %.3f, quartiles %.3f and %.3f%n",
                    jwt.length(), ratios.get(ratios.size() / 2), ratios.get(ratios.size() / 4),
                    ratios.get(ratios.size() * 3 / 4));
        }
    }

    private static double cpuNanos(Nodes nodes, LoadOptions options, String token) throws InterruptedException {
        CpuTime before = CpuTime.of(nodes.pids());
        Load.sideBySide(options.connections(), each -> () -> {
            try (Client client = new Client(nodes.ports().get(each % options.nodes()))) {
                for (int i = 0; i < REQUESTS; i++) {
                    int status = client.ask("GET", "/kv/tofu/" + each, header(token), new byte[0]).status();
                    if (status != OK) {
                        throw new IOException("a GET returned " + status);
                    }
                }
            }
            return each;
        });
        return (double) CpuTime.of(nodes.pids()).since(before).total();
    }

    private static String header(String token) {
        return "Authorization: Bearer " + token + "\r\n";
    }
}
