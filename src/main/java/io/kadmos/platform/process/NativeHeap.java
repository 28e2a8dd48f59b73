package io.kadmos.platform.process;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.Map;
import java.util.Optional;

/**
 * Configures the C library's heap, which the JIT compilers and RocksDB use. By default, glibc gives each thread its own
 * arena, and the arenas retain what the JIT frees after startup: tens of megabytes that are never reused.
 */
public final class NativeHeap {

    private static final int TRIM_THRESHOLD = -1;
    private static final int MMAP_THRESHOLD = -3;
    private static final int ARENA_MAX = -8;

    /**
     * Larger blocks are returned to the system when they are freed. RocksDB copies each value several times, and with a
     * threshold below the size of a write batch every copy would fault in new pages.
     */
    private static final int LARGE_BYTES = 6 << 20;
    private static final int KEPT_BYTES = 2 * LARGE_BYTES;
    /** Few threads allocate native memory concurrently: the JIT compilers and the disk writer. */
    private static final int ARENAS = 2;

    private static final Map<Integer, Integer> PARAMETERS = Map.of(ARENA_MAX, ARENAS, MMAP_THRESHOLD, LARGE_BYTES,
            TRIM_THRESHOLD, KEPT_BYTES);

    private NativeHeap() {}

    /** Keeps the heap small. Returns whether the C library here supports that, which only glibc does. */
    public static boolean keepSmall() {
        Linker linker = Linker.nativeLinker();
        Optional<MemorySegment> mallopt = linker.defaultLookup().find("mallopt");
        return mallopt.isPresent() && PARAMETERS.entrySet().stream()
                .allMatch(parameter -> set(linker, mallopt.get(), parameter.getKey(), parameter.getValue()));
    }

    /** See mallopt(3). */
    @SuppressWarnings("restricted")
    private static boolean set(Linker linker, MemorySegment mallopt, int parameter, int value) {
        MethodHandle call = linker.downcallHandle(mallopt,
                FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
        try {
            return (int) call.invokeExact(parameter, value) == 1;
        } catch (Error e) {
            throw e;
        } catch (Throwable thrown) { // what a method handle declares
            throw new IllegalStateException("mallopt cannot be called", thrown);
        }
    }
}
