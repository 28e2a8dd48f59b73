package io.kadmos.client;

import java.lang.System.Logger.Level;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Calls one listener of a mirror on a thread of its own, so that a slow listener delays nothing else. Only the names of
 * changed keys wait here, each at most once, and the listener gets the state at the time of its call. Thread-safe.
 */
final class MirrorListener {

    private final Mirror mirror;
    private final BiConsumer<String, Optional<Entry>> listener;
    private final Set<String> changed = new LinkedHashSet<>();
    private boolean isClosed;

    MirrorListener(Mirror mirror, BiConsumer<String, Optional<Entry>> listener) {
        this.mirror = mirror;
        this.listener = listener;
    }

    void start() {
        Thread thread = new Thread(this::callUntilClosed, "kadmos-mirror-listener");
        thread.setDaemon(true);
        thread.start();
    }

    synchronized void changed(Collection<String> keys) {
        changed.addAll(keys);
        notifyAll();
    }

    /** A call in progress is neither awaited nor interrupted. */
    synchronized void close() {
        isClosed = true;
        notifyAll();
    }

    private void callUntilClosed() {
        for (Optional<String> key = awaitChange(); key.isPresent(); key = awaitChange()) {
            try {
                listener.accept(key.get(), mirror.get(key.get()));
            } catch (RuntimeException e) {
                KadmosClient.LOG.log(Level.WARNING, "The listener of a mirror has failed", e);
            }
        }
    }

    private synchronized Optional<String> awaitChange() {
        while (changed.isEmpty() && !isClosed) {
            try {
                wait();
            } catch (InterruptedException e) { // left behind by the listener; only close ends this thread
            }
        }
        Optional<String> key = isClosed ? Optional.empty() : changed.stream().findFirst();
        key.ifPresent(changed::remove);
        return key;
    }
}
