package io.kadmos.platform.process;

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
    /**
     * Few threads allocate native memory concurrently: the JIT compilers and the disk writer. glibc ignores this limit
     * if the JVM already has more than eight arenas, so the launcher and the image set {@code MALLOC_ARENA_MAX} too.
     */
    private static final int ARENAS = 2;

    private NativeHeap() {}

    /** Keeps the heap small. Returns whether the C library here supports that, which only glibc does. */
    public static boolean keepSmall() {
        return set(ARENA_MAX, ARENAS) && set(MMAP_THRESHOLD, LARGE_BYTES) && set(TRIM_THRESHOLD, KEPT_BYTES);
    }

    /** See mallopt(3). */
    private static boolean set(int parameter, int value) {
        return NativeCalls.call("mallopt", parameter, value).orElse(0) == 1;
    }
}
