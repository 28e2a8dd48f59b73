package io.kadmos.client.internal;

import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One deadline for all requests of a method, such as the reads and writes of an update. Thread-safe. */
final class CallLimit {

    private final @Nullable Duration time;
    @SuppressWarnings("ThreadLocalUsage") // each client has its own limit, and each call removes its value
    private final ThreadLocal<Deadline> current = new ThreadLocal<>();

    /** A limit of this time, or none. */
    CallLimit(@Nullable Duration time) {
        this.time = time;
    }

    /** Limits the requests that the work sends on this thread. A nested call shares the deadline of the outer one. */
    <T> T within(Supplier<T> work) {
        if (time == null || current.get() != null) {
            return work.get();
        }
        current.set(Deadline.after(time));
        try {
            return work.get();
        } finally {
            current.remove();
        }
    }

    /**
     * The deadline for the next request of this thread.
     *
     * @throws ClientFailure if it has passed
     */
    Deadline deadline() {
        Deadline deadline = time == null ? null : current.get();
        if (deadline != null && deadline.hasPassed()) {
            throw new ClientFailure("the call did not end within its callTimeout");
        }
        return deadline == null ? Deadline.never() : deadline;
    }
}
