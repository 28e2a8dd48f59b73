package io.kadmos.service.limits;

import java.util.concurrent.atomic.AtomicBoolean;

/** A value whose memory counts against a limit until it is closed. Closing it again has no effect. Thread-safe. */
public final class Reserved<T> implements AutoCloseable {

    private final T value;
    private final Runnable release;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    public Reserved(T value, Runnable release) {
        this.value = value;
        this.release = release;
    }

    public T get() {
        return value;
    }

    @Override
    public void close() {
        if (!isClosed.getAndSet(true)) {
            release.run();
        }
    }
}
