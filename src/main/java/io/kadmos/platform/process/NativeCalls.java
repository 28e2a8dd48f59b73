package io.kadmos.platform.process;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.util.Collections;
import java.util.Optional;

/** Calls functions of the C library whose parameters and result are all {@code int}. Slow; for use at startup. */
public final class NativeCalls {

    private NativeCalls() {}

    /** The result of a function; empty if this system's C library does not have it. */
    @SuppressWarnings("restricted")
    public static Optional<Integer> call(String function, Integer... arguments) {
        Linker linker = Linker.nativeLinker();
        FunctionDescriptor signature = FunctionDescriptor.of(ValueLayout.JAVA_INT,
                Collections.nCopies(arguments.length, ValueLayout.JAVA_INT).toArray(ValueLayout[]::new));
        return linker.defaultLookup().find(function).map(address -> {
            try {
                return (Integer) linker.downcallHandle(address, signature).invokeWithArguments((Object[]) arguments);
            } catch (Error e) {
                throw e;
            } catch (Throwable thrown) { // what a method handle declares
                throw new IllegalStateException(function + " cannot be called", thrown);
            }
        });
    }
}
