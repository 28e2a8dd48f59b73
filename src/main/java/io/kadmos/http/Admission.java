package io.kadmos.http;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import io.kadmos.http.problem.Problem;
import io.kadmos.http.problem.Problem.Kind;

/**
 * Admission control: bounds the requests that the gateway works on at once, because virtual threads are no limit, and
 * the bytes that it holds for clients, because few requests may hold many: bodies as they arrive, and values until the
 * client has taken them. A request above a bound gets 503 with {@code Retry-After: 1} at once, which costs both sides
 * less than waiting. A request whose body still comes, or whose answer is being written, counts with its bytes alone.
 * Callable from any thread.
 */
public final class Admission implements MemoryBudget {

    /**
     * The last eighth of the memory is for small pieces alone, so that small requests go on where large ones have taken
     * the rest.
     */
    private static final int SHARE_OF_SMALL = 8;
    private static final int SMALL_BYTES = 16 << 10;

    private final int max;
    private final long maxBytes;
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();

    /** Admits up to {@code max} requests at once, and so many bytes of bodies and values. */
    public Admission(int max, long maxBytes) {
        this.max = max;
        this.maxBytes = maxBytes;
    }

    /** Admits a request, which must call {@link #leave} at its end. @throws Problem if the bound is reached */
    public void enter() {
        if (inFlight.incrementAndGet() > max) {
            inFlight.decrementAndGet();
            throw new Problem(Kind.NOT_APPLIED, "this node has reached its limit of " + max + " concurrent requests"
                    + " (kadmos.http.max-in-flight)")
                    .withHeader("Retry-After", "1").with("retryable", true);
        }
    }

    /** Ends a request that was admitted. */
    public void leave() {
        inFlight.decrementAndGet();
    }

    /** The number of admitted requests now. */
    public int inFlight() {
        return inFlight.get();
    }

    @Override
    public boolean tryReserve(int more) {
        return tryReserve(more, more <= SMALL_BYTES ? maxBytes : maxBytes - maxBytes / SHARE_OF_SMALL);
    }

    /** Half of the memory, for what may wait there but can also be had again: the other half is left for the rest. */
    MemoryBudget spare() {
        return new MemoryBudget() {

            @Override
            public boolean tryReserve(int more) {
                return Admission.this.tryReserve(more, maxBytes / 2);
            }

            @Override
            public void release(int fewer) {
                Admission.this.release(fewer);
            }
        };
    }

    private boolean tryReserve(int more, long limit) {
        if (bytes.addAndGet(more) <= limit) {
            return true;
        }
        bytes.addAndGet(-more);
        return false;
    }

    @Override
    public void release(int fewer) {
        bytes.addAndGet(-fewer);
    }

    /** The bytes that are admitted now. */
    public long bytes() {
        return bytes.get();
    }
}
