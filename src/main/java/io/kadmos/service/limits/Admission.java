package io.kadmos.service.limits;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntToLongFunction;

import io.kadmos.dht.register.NotApplied;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * Admission control. Limits concurrent requests, because virtual threads impose no limit, and the memory held for
 * clients, because a few requests can hold a lot: request bodies as they arrive, and values until they are sent. A
 * request over a limit immediately gets 503 with {@code Retry-After: 1}. The exceptions are a page of a listing, and a
 * large request body, which waits for memory while the rest of it stays with the client. While a body is being read or
 * a response written, only its bytes count.
 *
 * <p>
 * A request never lacks memory for {@value #SMALL_BYTES} bytes of its body or value, so no other request can make a
 * small one fail. The connection limit bounds this memory, because a connection has one request at a time. Thread-safe.
 */
public final class Admission implements MemoryBudget {

    /** Reservations of up to this size are small. */
    public static final int SMALL_BYTES = 16 << 10;

    /** The last eighth of the budget is kept for small reservations, so that large requests cannot starve them. */
    private static final int SHARE_OF_SMALL = 8;
    /** Request bodies leave a further sixteenth to the values that are being read. */
    private static final int SHARE_OF_READS = 16;
    /** The small buffers of the waiting bodies amount to at most a quarter of the budget. */
    private static final int SHARE_OF_WAITING = 4;
    private static final long NO_LIMIT = Long.MAX_VALUE;
    private static final Duration STALL = Duration.ofSeconds(5);

    private final int max;
    private final long maxBytes;
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private final WaitQueue bodies;

    /** Admits up to {@code max} concurrent requests and {@code maxBytes} of bodies and values. */
    public Admission(int max, long maxBytes) {
        this(max, maxBytes, STALL);
    }

    /** As above; bodies stop waiting for memory if none has received any for the duration {@code stall}. */
    public Admission(int max, long maxBytes, Duration stall) {
        this.max = max;
        this.maxBytes = maxBytes;
        this.bodies = new WaitQueue(Math.clamp(maxBytes / SHARE_OF_WAITING / SMALL_BYTES, 1, max), stall);
    }

    /**
     * Admits a request, which must call {@link #leave} at its end.
     *
     * @throws Problem if the bound is reached
     */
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
        return tryReserve(more, more <= SMALL_BYTES ? maxBytes : largeLimit());
    }

    private long largeLimit() {
        return maxBytes - maxBytes / SHARE_OF_SMALL;
    }

    private long bodyLimit() {
        return largeLimit() - maxBytes / SHARE_OF_READS;
    }

    /** A view for the only body, value or page that a request holds. A small reservation always succeeds. */
    public MemoryBudget single() {
        return view(more -> more <= SMALL_BYTES ? NO_LIMIT : largeLimit());
    }

    /** A view for one request whose body needs many reservations. They always succeed while their sum is small. */
    public MemoryBudget newAccount() {
        return new MemoryBudget() {

            private final AtomicLong held = new AtomicLong();

            @Override
            public boolean tryReserve(int more) {
                long limit = more <= SMALL_BYTES ? maxBytes : bodyLimit();
                if (Admission.this.tryReserve(more, held.addAndGet(more) <= SMALL_BYTES ? NO_LIMIT : limit)) {
                    return true;
                }
                held.addAndGet(-more);
                return false;
            }

            @Override
            public void release(int fewer) {
                held.addAndGet(-fewer);
                Admission.this.release(fewer);
            }
        };
    }

    /**
     * Raises the reservation of a large request body from {@code size} bytes, and returns the new size. While half of
     * the budget is free, the body grows only to {@code wanted}. Otherwise it waits until all of {@code most} fits,
     * because incomplete bodies that wait for each other's memory would never finish.
     *
     * @throws Problem if the memory does not become available
     */
    int grow(int size, int wanted, int most) {
        if (bodies.length() == 0 && tryReserve(wanted - size, maxBytes / 2)) {
            return wanted;
        }
        if (!bodies.await(() -> tryReserve(most - size, bodyLimit()))) {
            throw Outcomes.notApplied(NotApplied.Reason.NO_MEMORY);
        }
        bodies.recordProgress();
        return most;
    }

    /** The number of request bodies that wait for memory. */
    public int waiting() {
        return bodies.length();
    }

    /** Whether a large reservation of this size would succeed now. */
    public boolean hasRoomFor(long more) {
        return bytes.get() + more <= largeLimit();
    }

    /** Whether a large reservation of this size would succeed if nothing else were reserved. */
    public boolean canEverHold(long size) {
        return size <= largeLimit();
    }

    /** Whether three eighths of the budget suffice with this page, so that its values find {@link #spare} memory. */
    public boolean hasRoomForPage(long more) {
        return bytes.get() + more <= maxBytes / 2 - maxBytes / SHARE_OF_SMALL;
    }

    /** A view limited to half of the budget, for values that can be read again if they do not fit. */
    public MemoryBudget spare() {
        return view(_ -> maxBytes / 2);
    }

    private MemoryBudget view(IntToLongFunction limitBySize) {
        return new MemoryBudget() {

            @Override
            public boolean tryReserve(int more) {
                return Admission.this.tryReserve(more, limitBySize.applyAsLong(more));
            }

            @Override
            public void release(int fewer) {
                Admission.this.release(fewer);
            }
        };
    }

    private boolean tryReserve(int more, long limit) {
        return bytes.getAndUpdate(held -> held + more <= limit ? held + more : held) + more <= limit;
    }

    @Override
    public void release(int fewer) {
        bytes.addAndGet(-fewer);
        bodies.signal();
    }

    /** The bytes that are admitted now. */
    public long bytes() {
        return bytes.get();
    }
}
