package io.kadmos.platform.process;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Optional;
import java.util.stream.Stream;

/** Calls functions of the C library that take numbers or addresses and return {@code int}. Slow; for startup. */
public final class NativeCalls {

    private NativeCalls() {}

    /** The result of a function; empty if this system's C library does not have it. */
    @SuppressWarnings("restricted")
    public static Optional<Integer> call(String function, Object... arguments) {
        Linker linker = Linker.nativeLinker();
        FunctionDescriptor signature = FunctionDescriptor.of(ValueLayout.JAVA_INT,
                Stream.of(arguments).map(each -> switch (each) {
                    case MemorySegment _ -> ValueLayout.ADDRESS;
                    case Long _ -> ValueLayout.JAVA_LONG;
                    default -> ValueLayout.JAVA_INT;
                }).toArray(ValueLayout[]::new));
        return linker.defaultLookup().find(function).map(address -> {
            try {
                return (Integer) linker.downcallHandle(address, signature).invokeWithArguments(arguments);
            } catch (Error e) {
                throw e;
            } catch (Throwable thrown) { // what a method handle declares
                throw new IllegalStateException(function + " cannot be called", thrown);
            }
        });
    }
}
