package io.kadmos.benchmark;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.List;

/** Times the start of the minimal Spring Boot application in {@code src/benchmark/reference}. */
final class ReferenceApplication {

    private static final double NANOS_PER_SECOND = 1e9;

    private ReferenceApplication() {}

    /** Starts one process from the jar, without an AOT cache, and returns the time until it serves a request. */
    static double secondsToStart(String jar) throws IOException, InterruptedException {
        int port = Nodes.freePorts(1).getFirst();
        long startNanos = System.nanoTime();
        Process process = new ProcessBuilder(List.of(Store.JAVA, "-Xmx256m", "-jar", jar, "--server.port=" + port,
                "--server.address=127.0.0.1")).redirectOutput(Redirect.DISCARD).redirectError(Redirect.INHERIT).start();
        try {
            Nodes.awaitReady(process, "http://127.0.0.1:" + port + "/");
            return (System.nanoTime() - startNanos) / NANOS_PER_SECOND;
        } finally {
            process.destroyForcibly().waitFor();
        }
    }
}
