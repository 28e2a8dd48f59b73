package io.kadmos.dht.channel;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.runtime.EventLoop;

/**
 * Multiplexes many due times onto one event loop timer, set to the earliest. The alarm may fire when nothing is due any
 * more: its owner checks what is due and sets the alarm again. Event loop only.
 */
public final class Alarm {

    private final EventLoop loop;
    private final Runnable wake;
    private EventLoop.@Nullable Timer timer;
    private long dueNanos;

    /** Creates an unset alarm that runs {@code wake} each time it fires. */
    public Alarm(EventLoop loop, Runnable wake) {
        this.loop = loop;
        this.wake = wake;
    }

    /** Sets the alarm to fire at this uptime, unless it is already set to fire earlier. */
    public void scheduleBy(long uptimeNanos, long nowNanos) {
        if (timer != null && dueNanos <= uptimeNanos) {
            return;
        }
        cancel();
        dueNanos = uptimeNanos;
        timer = loop.schedule(Duration.ofNanos(Math.max(0, uptimeNanos - nowNanos)), this::fire);
    }

    /** Unsets the alarm. */
    public void cancel() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    private void fire() {
        timer = null;
        wake.run();
    }
}
