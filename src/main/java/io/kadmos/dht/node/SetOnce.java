package io.kadmos.dht.node;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A reference to a part of the node that is created after a part that needs it, because each needs the other. It has no
 * default, so a part that was never connected fails at its first use. Event loop only.
 */
final class SetOnce<T> implements Supplier<T> {

    private final String name;
    private @Nullable T value;

    SetOnce(String name) {
        this.name = name;
    }

    /** Sets the part, and returns it. */
    T set(T part) {
        if (value != null) {
            throw new IllegalStateException(name + " must be set only once");
        }
        value = part;
        return part;
    }

    @Override
    public T get() {
        if (value == null) {
            throw new IllegalStateException(name + " must be set before its first use");
        }
        return value;
    }
}
