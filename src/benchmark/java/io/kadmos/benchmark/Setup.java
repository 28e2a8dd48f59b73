package io.kadmos.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** What happens to a cluster before it is measured. */
enum Setup {

    /** It is secured; see {@link Tls}. */
    TLS,
    /** The last Kadmos node joins after the keys were written, which gives its slots a new epoch. */
    JOIN,
    /** In the load benchmark, one client sends 100 requests per second for ten minutes, and each minute is printed. */
    ONE_CLIENT;

    /** Starts a cluster, writes its keys, and takes the steps that the options ask for. */
    static Nodes start(LoadOptions options) throws IOException, InterruptedException {
        Store store = options.store();
        Path directory = Files.createTempDirectory("kadmos-benchmark");
        UnaryOperator<Nodes.Launcher> secured = options.setup().contains(TLS)
                ? new Tls(store, directory)::securing
                : UnaryOperator.identity();
        boolean joins = store.isKadmos() && options.setup().contains(JOIN);
        long beganNanos = System.nanoTime();
        Nodes nodes = Nodes.start(store, secured.apply(store::command), options.nodes() - (joins ? 1 : 0),
                options.java(), directory);
        System.out.println("ready after " + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos) + " ms");
        try {
            new Load(nodes.ports(), options).fill();
            if (joins) {
                JoinBenchmark.join(nodes, options.java());
            }
        } catch (IOException | InterruptedException | RuntimeException e) {
            nodes.close();
            throw e;
        }
        return nodes;
    }
}
