package io.kadmos.service.store;

import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.RangeOutcome;
import io.kadmos.dht.register.RangePage;
import io.kadmos.service.api.Queueing.Rule;
import io.kadmos.service.api.Requester;
import io.kadmos.service.limits.Admission;
import io.kadmos.service.limits.Cost;
import io.kadmos.service.limits.Reserved;
import io.kadmos.service.store.PageMemory.Size;
import io.kadmos.service.store.PageMemory.Turn;

/**
 * Lists one page, and reserves its memory. The size of a page is known only when it has arrived. A page that does not
 * fit then is discarded, waits for its turn in {@link PageMemory}, and is listed again. Used by one thread.
 */
final class PageListing {

    private static final NotApplied NO_MEMORY = new NotApplied(NotApplied.Reason.NO_MEMORY);

    private final WorkQueue queue;
    private final Admission admission;
    private final Requester requester;
    private final Cost cost;
    private final Source source;
    private final long startNanos = System.nanoTime();
    /** The size of the page if the latest attempt has discarded it. Written on the event loop. */
    private volatile @Nullable Size discarded;

    /** Lists the page as an admitted requester, applies the function to it on the event loop, and waits for that. */
    @FunctionalInterface
    interface Source
            extends
                BiFunction<Requester, Function<RangeOutcome, Reserved<RangeOutcome>>, Reserved<RangeOutcome>> {}

    PageListing(WorkQueue queue, Admission admission, Requester requester, Cost cost, Source source) {
        this.queue = queue;
        this.admission = admission;
        this.requester = requester;
        this.cost = cost;
        this.source = source;
    }

    /**
     * Waits for the page, or for the reason why it cannot be listed.
     *
     * @throws Problem if the wait is too long, or the client has disconnected or lost its permission
     */
    Reserved<RangeOutcome> await() {
        Size size = new Size(cost.bytes(), 0);
        try (Reserved<Requester> admitted = queue.enterPageUnlessMemoryIsShort(requester, cost)) {
            if (admitted != null) {
                Reserved<RangeOutcome> listed = source.apply(admitted.get(), page -> hold(page, !cost.isSmall()));
                Size lacking = discarded;
                if (lacking == null) {
                    return listed;
                }
                size = lacking;
            }
        }
        while (true) { // until the limit of the wait
            Reserved<RangeOutcome> listed = listInTurn(size);
            Size lacking = discarded;
            if (lacking == null) {
                return listed;
            }
            size = lacking;
        }
    }

    private Reserved<RangeOutcome> listInTurn(Size size) {
        discarded = null;
        Turn turn = queue.awaitMemory(requester, size, startNanos);
        try (Reserved<Requester> admitted = queue.reenterPage(requester, cost, startNanos)) {
            Reserved<RangeOutcome> listed = source.apply(admitted.get(), page -> hold(page, false));
            if (!(listed.get() instanceof RangePage)) { // a failure holds no memory, so nobody closes it
                turn.close();
                return listed;
            }
            turn.markArrived();
            return new Reserved<>(listed.get(), () -> {
                listed.close();
                turn.close();
            });
        } catch (RuntimeException e) {
            turn.close();
            throw e;
        }
    }

    /**
     * Reserves the memory of a page, or discards the page.
     *
     * @param needsBodies whether to discard a page whose bodies do not fit, because a second listing costs less than a
     *     read of each key
     */
    private Reserved<RangeOutcome> hold(RangeOutcome outcome, boolean needsBodies) {
        if (!(outcome instanceof RangePage page)) {
            return new Reserved<>(outcome, () -> {});
        }
        int bytes = page.footprintBytes();
        boolean mayWait = requester.queueing().rule() != Rule.NEVER && admission.canEverHold(bytes);
        if (admission.single().tryReserve(bytes)) {
            Reserved<RangePage> bodies = holdBodies(page, admission);
            if (!mayWait || !needsBodies || bytes <= Admission.SMALL_BYTES
                    || bodies.get().bodyBytes() == page.bodyBytes()) {
                return new Reserved<>(bodies.get(), () -> {
                    bodies.close();
                    admission.release(bytes);
                });
            }
            admission.release(bytes);
        }
        discarded = mayWait ? new Size((long) bytes + page.bodyBytes(), bytes) : null;
        return new Reserved<>(NO_MEMORY, () -> {});
    }

    /** Reserves memory for the bodies of a page. If memory is short, it drops them, and they are read one by one. */
    static Reserved<RangePage> holdBodies(RangePage page, Admission admission) {
        int bytes = page.bodyBytes();
        if (bytes == 0) {
            return new Reserved<>(page, () -> {});
        }
        return admission.spare().tryReserve(bytes)
                ? new Reserved<>(page, () -> admission.release(bytes))
                : new Reserved<>(page.withoutBodies(), () -> {});
    }
}
