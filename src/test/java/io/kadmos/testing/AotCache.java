package io.kadmos.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.condition.OS;

/**
 * An AOT cache of the classes that the JVM loaded, linked and profiled in a run of the packaged jar. With it, a node
 * starts as it does in the image, with less than half the work. The first test that starts a process trains the cache,
 * once for each jar. If training fails, the tests report that and start their nodes without a cache.
 */
public final class AotCache {

    /** Computed once. Other threads block while the cache is being trained. */
    private static final List<String> OPTIONS = optionsFor(ProcessNode.jar());
    private static final int REQUESTS = 50;

    private AotCache() {}

    /** The JVM options for starting a node with the cache. */
    public static List<String> options() {
        return OPTIONS;
    }

    private static List<String> optionsFor(Path jar) {
        if (OS.WINDOWS.isCurrentOs()) {
            return List.of(); // training must end with SIGTERM
        }
        Path cache = jar.resolveSibling("kadmos-" + Runtime.version() + ".aot");
        try {
            if (!isOf(jar, cache)) {
                Files.deleteIfExists(cache);
                train(jar, cache);
            }
            return List.of("-XX:AOTCache=" + cache);
        } catch (IOException | InterruptedException | AssertionError e) {
            System.out.println("Nodes start without an AOT cache: " + e);
            return List.of();
        }
    }

    private static boolean isOf(Path jar, Path cache) throws IOException {
        return Files.exists(cache) && Files.getLastModifiedTime(cache).compareTo(Files.getLastModifiedTime(jar)) >= 0;
    }

    private static void train(Path jar, Path cache) throws IOException, InterruptedException {
        long began = System.nanoTime();
        ProcessNode node = new ProcessNode(jar.resolveSibling("training"), FreePorts.draw(), List.of());
        try {
            node.start(List.of("-XX:AOTCacheOutput=" + cache));
            node.awaitReady();
            for (int i = 0; i < REQUESTS; i++) {
                node.put("training-" + i, "a value");
                node.get("training-" + i);
            }
            node.cluster("");
            node.cluster("/nodes");
            node.metrics();
            node.terminate();
            node.wipe();
        } finally {
            node.kill();
        }
        if (!Files.exists(cache)) {
            throw new IOException("none was made\n" + node.tail());
        }
        System.out.println("trained an AOT cache of " + (Files.size(cache) >> 20) + " MiB in "
                + (System.nanoTime() - began) / 1_000_000 + " ms");
    }
}
