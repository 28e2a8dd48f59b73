package io.kadmos.dht.register.upkeep;

import java.time.Duration;

import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.slot.SlotContext;

/**
 * Waits for {@code forget-after} (protocol.md G1). The time must pass both on the monotonic clock, which a wall clock
 * step cannot shorten, and on the hybrid clock, which determines the age of a resume position. Event loop only.
 */
record ForgetTimer(SlotContext context) {

    /** A moment on both clocks. */
    record Moment(Duration uptime, long reading) {}

    Moment now() {
        return new Moment(context.loop().uptime(), context.clock().latest());
    }

    void whenOld(Moment moment, Runnable task) {
        context.loop().schedule(left(moment), () -> {
            context.clock().tick(context.loop().wallTime()); // the hybrid clock does not advance without writes
            if (left(moment).isPositive()) {
                whenOld(moment, task);
            } else {
                task.run();
            }
        });
    }

    /** Until {@code forget-after} has passed on both clocks; longer if the hybrid clock stands still meanwhile. */
    Duration left(Moment since) {
        Moment now = now();
        Duration counted = now.uptime.minus(since.uptime);
        Duration read = Duration.between(HybridClock.time(since.reading), HybridClock.time(now.reading));
        return context.settings().forgetAfter().minus(counted.compareTo(read) < 0 ? counted : read);
    }
}
