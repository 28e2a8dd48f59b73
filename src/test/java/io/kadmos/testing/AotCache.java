package io.kadmos.testing;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.condition.OS;

import io.kadmos.training.ClientTraining;

/**
 * An AOT cache of the classes that the JVM loaded, linked and profiled in a run of the packaged jar. With it, a process
 * starts as it does in the image, with about half the work. The first test that needs a cache trains it, once for each
 * jar.
 */
final class AotCache {

    static final AotCache NODE = ofNode(ProcessNode.jar());
    static final AotCache CLIENT = new AotCache("client", ProcessNode.jar(),
            java -> java.with("-cp", ProcessNode.jar().toString(), ClientTraining.class.getName()).run().succeeded());

    private static final int REQUESTS = 50;

    private final String name;
    private final Path jar;
    private final ThrowingConsumer<JavaCommand> training;

    private AotCache(String name, Path jar, ThrowingConsumer<JavaCommand> training) {
        this.name = name;
        this.jar = jar;
        this.training = training;
    }

    /** The cache of the nodes of a jar. Only one instance may exist for each jar. */
    static AotCache ofNode(Path jar) {
        return new AotCache("node-" + jar.getFileName(), jar, java -> trainNode(jar, java));
    }

    /** The JVM options that require the cache. Other threads block while the cache is being trained. */
    synchronized List<String> options() {
        if (OS.WINDOWS.isCurrentOs()) {
            return List.of(); // a node's training must end with SIGTERM
        }
        Path cache = ProcessNode.jar().resolveSibling(name + "-" + Runtime.version() + ".aot");
        if (cache.toFile().lastModified() < jar.toFile().lastModified()) {
            training.accept(JavaCommand.withoutCache().with("-XX:AOTCacheOutput=" + cache));
        }
        return List.of("-XX:AOTCache=" + cache, "-XX:AOTMode=on");
    }

    private static void trainNode(Path jar, JavaCommand java) throws IOException, InterruptedException {
        ProcessNode node = new ProcessNode(ProcessNode.jar().resolveSibling("training-" + jar.getFileName()),
                FreePorts.draw(), List.of());
        try {
            node.startFrom(jar, java);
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
    }
}
