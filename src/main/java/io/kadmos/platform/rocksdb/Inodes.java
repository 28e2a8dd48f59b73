package io.kadmos.platform.rocksdb;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.Optional;

/**
 * How many files a volume can hold, and how many more. The JDK does not report that, so this class calls the C library
 * of 64-bit Linux. Both numbers are at most {@link Integer#MAX_VALUE}.
 */
record Inodes(long total, long free) {

    /** For a volume that has no limit, or whose limit is unknown. */
    static final Inodes UNLIMITED = new Inodes(Integer.MAX_VALUE, Integer.MAX_VALUE);

    /** More than the size of {@code struct statvfs}, and two offsets in it, the same for glibc and musl. */
    private static final long RESULT_BYTES = 256;
    private static final long F_FILES = 40;
    private static final long F_FAVAIL = 56;
    private static final Optional<MethodHandle> STATVFS = link();
    private static final Charset FILE_NAMES = Charset.forName(System.getProperty("native.encoding"),
            Charset.defaultCharset());

    /** Measures the volume of a directory. Blocks. */
    static Inodes of(Path directory) {
        if (STATVFS.isEmpty()) {
            return UNLIMITED;
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment name = arena.allocateFrom(JAVA_BYTE,
                    (directory.toAbsolutePath() + "\0").getBytes(FILE_NAMES));
            MemorySegment result = arena.allocate(RESULT_BYTES, Long.BYTES);
            return (int) STATVFS.get().invokeExact(name, result) == 0
                    ? reported(result.get(JAVA_LONG, F_FILES), result.get(JAVA_LONG, F_FAVAIL))
                    : UNLIMITED;
        } catch (Error e) {
            throw e;
        } catch (Throwable thrown) { // what a method handle declares
            throw new IllegalStateException("statvfs cannot be called", thrown);
        }
    }

    /** A file system without a limit reports zeros, as btrfs does, or constants by which no inode is in use. */
    static Inodes reported(long total, long free) {
        return free >= 0 && free < total
                ? new Inodes(Math.min(total, UNLIMITED.total), Math.min(free, UNLIMITED.free))
                : UNLIMITED;
    }

    @SuppressWarnings("restricted")
    private static Optional<MethodHandle> link() {
        if (!"Linux".equals(System.getProperty("os.name")) || ADDRESS.byteSize() != Long.BYTES) {
            return Optional.empty();
        }
        Linker linker = Linker.nativeLinker();
        return linker.defaultLookup().find("statvfs")
                .map(address -> linker.downcallHandle(address, FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS)));
    }
}
