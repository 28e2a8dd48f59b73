package io.kadmos.platform.process;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Gives startup and requests priority over the JVM's optimizing compiler when they need the same core; see
 * decisions.md. The JVM's own option would also slow down the first-tier compiler, which is needed at once. Without
 * {@code jvm.options}, the JVM adds threads later on four or more cores, which this class does not reach.
 */
public final class CompilerPriority {

    private static final Path THREADS = Path.of("/proc/self/task");
    /** Linux truncates thread names to 15 characters. */
    private static final String THREAD_NAME = "C2 CompilerThre";
    private static final int PRIO_PROCESS = 0;
    /** About a ninth of the weight of another thread. With less, the compiler would delay safepoints. */
    private static final int NICE = 10;

    private CompilerPriority() {}

    /** Lowers the priority of the compiler's threads, which is possible only on Linux. Returns whether it found one. */
    public static boolean lower() {
        boolean isLowered = false;
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(THREADS)) {
            for (Path thread : threads) {
                if (Files.readString(thread.resolve("comm")).startsWith(THREAD_NAME)) {
                    int id = Integer.parseInt(thread.getFileName().toString());
                    isLowered |= NativeCalls.call("setpriority", PRIO_PROCESS, id, NICE).orElse(-1) == 0;
                }
            }
        } catch (IOException _) { // another system, or a thread has just ended; only the warm-up is affected
            return isLowered;
        }
        return isLowered;
    }
}
