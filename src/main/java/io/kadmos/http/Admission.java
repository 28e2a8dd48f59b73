package io.kadmos.http;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import io.kadmos.http.problem.Problem;
import io.kadmos.http.problem.Problem.Kind;

/**
 * Admission control. Limits concurrent requests, because virtual threads impose no limit, and the memory held for
 * clients, because a few requests can hold a lot: request bodies as they arrive, and values until they are sent. A
 * request over a limit immediately gets 503 with {@code Retry-After: 1}, which is cheaper for both sides than queueing.
 * While a body is being read or a response written, only its bytes count. Thread-safe.
 */
public final class Admission implements MemoryBudget {

    /** The last eighth of the budget is kept for small reservations, so that large requests cannot starve them. */
    private static final int SHARE_OF_SMALL = 8;
    private static final int SMALL_BYTES = 16 << 10;

    private final int max;
    private final long maxBytes;
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();

    /** Admits up to {@code max} concurrent requests and {@code maxBytes} of bodies and values. */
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

    /** A view limited to half of the budget, for values that can be read again if they do not fit. */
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
