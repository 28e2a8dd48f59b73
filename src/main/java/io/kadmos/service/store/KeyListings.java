package io.kadmos.service.store;

import java.util.List;

import io.kadmos.dht.node.Node;
import io.kadmos.dht.record.KeyRanges;
import io.kadmos.dht.register.ListingDetail;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.RangeOutcome;
import io.kadmos.dht.register.RangePage;
import io.kadmos.problem.Outcomes;
import io.kadmos.service.api.Requester;
import io.kadmos.service.limits.Admission;
import io.kadmos.service.limits.Cost;
import io.kadmos.service.limits.Reserved;

/** Lists keys through the node, under admission control, and reserves the memory of each page. Thread-safe. */
public final class KeyListings {

    private final Node node;
    private final NodeCalls calls;
    private final Admission admission;
    private final WorkQueue queue;
    private final PrefixSnapshotMemory snapshots;

    KeyListings(Node node, NodeCalls calls, Admission admission, WorkQueue queue) {
        this.node = node;
        this.calls = calls;
        this.admission = admission;
        this.queue = queue;
        this.snapshots = new PrefixSnapshotMemory(admission.single());
    }

    /**
     * Lists one page, optionally with small values.
     *
     * @throws Problem if that fails
     */
    public Reserved<RangePage> list(Requester requester, KeyRanges ranges, int limit, ListingDetail detail) {
        TimedOperation timed = new TimedOperation(requester, calls, admission);
        return page(requester, timed, new PageListing(queue, admission, requester, Cost.ofPage(limit),
                (admitted, hold) -> timed.await(timed.admitted(admitted,
                        call -> node.list(ranges, limit, detail, call).thenApply(hold))))
                .await());
    }

    /** Takes a snapshot. It keeps its bodies or fails, because a later read could return newer values. */
    public Reserved<RangePage> snapshot(Requester requester, KeyRanges ranges, ListingDetail detail) {
        try (Reserved<Requester> admitted = queue.enterShared(requester, Cost.ofSnapshot(), List.of(ranges, detail))) {
            TimedOperation timed = new TimedOperation(admitted.get(), calls, admission);
            return page(admitted.get(), timed, timed.await(
                    timed.admitted(call -> node.listSnapshot(ranges, detail, call).thenApply(this::holdSnapshot))));
        }
    }

    private Reserved<RangeOutcome> holdSnapshot(RangeOutcome outcome) {
        return outcome instanceof RangePage page
                ? snapshots.hold(page).map(held -> new Reserved<>(outcome, held::close))
                        .orElseGet(() -> new Reserved<>(KeyOperations.NO_MEMORY, () -> {}))
                : new Reserved<>(outcome, () -> {});
    }

    /** Reserves memory for the bodies of a page. If memory is short, it drops them, and they are read one by one. */
    public Reserved<RangePage> holdBodies(RangePage page) {
        return PageListing.holdBodies(page, admission);
    }

    private Reserved<RangePage> page(Requester requester, TimedOperation timed, Reserved<RangeOutcome> listed) {
        calls.ended(requester, "list", listed.get() instanceof RangePage ? "listed" : "not-applied", timed.nanos());
        queue.count(requester, Cost.ofPage(listed.get() instanceof RangePage page ? page.entries().size() : 0));
        return switch (listed.get()) {
            case RangePage page -> new Reserved<>(page, listed::close);
            case NotApplied(var reason) -> throw Outcomes.notApplied(reason);
        };
    }
}
