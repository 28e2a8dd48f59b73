package io.kadmos.config.settings;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.platform.process.FatalErrorHandler;

/**
 * Reloads files every three seconds on its own thread. It polls because file system events are lost on network volumes,
 * and when Kubernetes updates a mounted secret by changing a symbolic link above the files.
 */
public final class ReloadTimer implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ReloadTimer.class);
    /** Short enough for an operator who waits for a change, and cheap. */
    private static final Duration PERIOD = Duration.ofSeconds(3);

    private final ScheduledExecutorService thread = Executors
            .newSingleThreadScheduledExecutor(Thread.ofPlatform().name("reload").daemon().factory());

    /** Calls the consumer for every later change, on the timer's thread. */
    public <C, T> void watch(Reloaded<C, T> files, Consumer<T> changed) {
        var _ = thread.scheduleWithFixedDelay(() -> {
            try {
                files.poll(changed);
            } catch (RuntimeException | Error e) { // top-level handler: an exception would cancel the timer
                FatalErrorHandler.check(e);
                LOG.error("cannot reload a file that a setting names", e);
            }
        }, PERIOD.toMillis(), PERIOD.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
