package io.kadmos.platform.process;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Lets requests come before the JVM's optimizing compiler when both need the same core. That compiler needs about 20 s
 * of CPU time for a node, and at its usual priority it takes half of a small machine from the first requests. It still
 * uses every idle moment. The JVM's own option would also slow down the first-tier compiler, which is needed at once.
 * Without {@code jvm.options}, the JVM adds threads later on four or more cores, which this class does not reach.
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
                    isLowered |= lower(Integer.parseInt(thread.getFileName().toString()));
                }
            }
        } catch (IOException _) { // another system, or a thread has just ended; only the warm-up is affected
            return isLowered;
        }
        return isLowered;
    }

    /** See setpriority(2). */
    @SuppressWarnings("restricted")
    private static boolean lower(int thread) {
        Linker linker = Linker.nativeLinker();
        Optional<MemorySegment> setpriority = linker.defaultLookup().find("setpriority");
        FunctionDescriptor signature = FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT,
                ValueLayout.JAVA_INT, ValueLayout.JAVA_INT);
        try {
            return setpriority.isPresent() && (int) linker.downcallHandle(setpriority.get(), signature)
                    .invokeExact(PRIO_PROCESS, thread, NICE) == 0;
        } catch (Error e) {
            throw e;
        } catch (Throwable thrown) { // what a method handle declares
            throw new IllegalStateException("setpriority cannot be called", thrown);
        }
    }
}
