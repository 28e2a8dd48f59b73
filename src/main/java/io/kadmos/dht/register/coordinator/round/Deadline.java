package io.kadmos.dht.register.coordinator.round;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.call.RequestTrace;
import io.kadmos.dht.runtime.EventLoop;

/**
 * The deadline of an operation in progress, on the monotonic clock, and the trace context that its requests carry.
 * Event loop only.
 */
public record Deadline(EventLoop loop, Duration at, @Nullable RequestTrace trace, BooleanSupplier isAbandoned) {

    /** A deadline that only the clock ends. */
    public Deadline(EventLoop loop, Duration at, @Nullable RequestTrace trace) {
        this(loop, at, trace, () -> false);
    }

    /** The deadline of a call that the gateway receives now. */
    public static Deadline of(Call call, EventLoop loop) {
        return new Deadline(loop, loop.uptime().plus(call.timeout()), call.trace(), call.isAbandoned());
    }

    /** The time that is left; zero after the deadline, or once the call is abandoned. */
    public Duration remaining() {
        Duration left = at.minus(loop.uptime());
        return left.isNegative() || isAbandoned.getAsBoolean() ? Duration.ZERO : left;
    }

    /** The remaining time divided into equal parts. */
    public Duration share(int parts) {
        return Duration.ofNanos(remaining().toNanos() / parts);
    }

    /** The call for a request that may take all of the remaining time. */
    public Call call() {
        return call(remaining());
    }

    /** The call for a request that may take a share of the remaining time. */
    public Call call(Duration share) {
        return new Call(share, trace).until(isAbandoned);
    }

    /** Reports to the trace that the operation waits for another one on the same key. */
    public void traceContention() {
        if (trace != null) {
            trace.delayed(RequestTrace.Delay.CONTENTION);
        }
    }

    /** Runs a task at the deadline; the timer cancels it. */
    public EventLoop.Timer whenPassed(Runnable task) {
        return loop.schedule(remaining(), task);
    }

    public boolean hasPassed() {
        return remaining().isZero();
    }
}
