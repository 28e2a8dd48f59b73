package io.kadmos.service.limits;

import java.time.temporal.ChronoUnit;
import java.util.concurrent.Semaphore;

import io.kadmos.dht.record.Body;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.problem.Outcomes;

/**
 * The part of the memory that requests for caches may use: a quarter of the {@link Admission} budget for bodies, half
 * of it for values being sent, and half of the streams. They wait here, and not in the queues of other keys.
 * Thread-safe.
 */
public final class CacheShare {

    private static final Reserved<Boolean> NOTHING = new Reserved<>(true, () -> {});

    private final Admission admission;
    private final Pool bodies;
    private final Pool streams;
    private final Semaphore values;

    public CacheShare(Admission admission, long clientBytes, int chunks) {
        this.admission = admission;
        this.bodies = new Pool((int) Math.max(Body.MAX_VALUE_BYTES, clientBytes / 4));
        this.streams = new Pool(Math.max(1, chunks / 2));
        this.values = new Semaphore((int) Math.max(Body.MAX_VALUE_BYTES, clientBytes / 2));
    }

    private record Pool(Semaphore free, WaitQueue queue) {

        Pool(int size) {
            this(new Semaphore(size), new WaitQueue(Integer.MAX_VALUE, ChronoUnit.YEARS.getDuration()));
        }

        Reserved<Boolean> acquire(int amount) {
            if (!queue.await(() -> free.tryAcquire(amount))) {
                throw Outcomes.notApplied(NotApplied.Reason.NO_MEMORY);
            }
            return new Reserved<>(true, () -> {
                free.release(amount);
                queue.signal();
            });
        }
    }

    /**
     * Waits until a body of a cache may be read. The length is -1 if unknown.
     *
     * @throws Problem after a timeout
     */
    public Reserved<Boolean> admitBody(long length) {
        long buffered = length < 0 ? Body.MAX_VALUE_BYTES : length;
        return buffered <= Admission.SMALL_BYTES || buffered > Body.MAX_VALUE_BYTES
                ? NOTHING
                : bodies.acquire((int) buffered);
    }

    /**
     * Waits until an upload or download may start.
     *
     * @throws Problem after a timeout
     */
    public Reserved<Boolean> admitStream() {
        return streams.acquire(1);
    }

    /** The budget for the one value of a read. */
    public MemoryBudget values() {
        return new MemoryBudget() {

            @Override
            public boolean tryReserve(int more) {
                if (!values.tryAcquire(counted(more))) {
                    return false;
                }
                boolean isReserved = admission.single().tryReserve(more);
                values.release(isReserved ? 0 : counted(more));
                return isReserved;
            }

            @Override
            public void release(int fewer) {
                values.release(counted(fewer));
                admission.release(fewer);
            }
        };
    }

    private static int counted(int bytes) {
        return bytes <= Admission.SMALL_BYTES ? 0 : bytes;
    }
}
