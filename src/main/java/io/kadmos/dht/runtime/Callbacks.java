package io.kadmos.dht.runtime;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs the callbacks of operations that have ended together. */
public final class Callbacks {

    private Callbacks() {}

    /** Runs callbacks until there is none, even if one throws: a bug in one must not leave the others waiting. */
    public static void runAll(Supplier<@Nullable Runnable> next) {
        RuntimeException bug = null;
        for (Runnable callback = next.get(); callback != null; callback = next.get()) {
            try {
                callback.run();
            } catch (RuntimeException e) {
                if (bug == null) {
                    bug = e;
                } else {
                    bug.addSuppressed(e);
                }
            }
        }
        if (bug != null) {
            throw bug;
        }
    }
}
