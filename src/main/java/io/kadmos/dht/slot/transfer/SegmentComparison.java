package io.kadmos.dht.slot.transfer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.message.Request.CompareSegments;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Segments;
import io.kadmos.dht.record.SlotTransition;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.slot.SlotContext;

/**
 * Finds the segments of a large slot that a state transfer can skip, because enough sources have the same rows in them
 * as this replica (protocol.md T14). Each page uses the responses that have arrived, so the slot's pause
 * never includes a wait for them. They stay valid, because the transfer changes only rows that it has passed. Event
 * loop only.
 */
final class SegmentComparison {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final SlotContext context;
    private final TransferPlan plan;
    private final Set<Member> asked = new HashSet<>();
    /** The differing segments of each source that has responded. */
    private final List<Segments> sealed = new ArrayList<>();
    private final List<Segments> active = new ArrayList<>();
    private int openCalls;
    private @Nullable Runnable waiting;

    SegmentComparison(SlotContext context, TransferPlan plan) {
        this.context = context;
        this.plan = plan;
    }

    /** Sends this replica's digests, if it has any, to the sources that have not compared them yet. */
    void askSources(SlotTransition transfer) {
        context.rows().segments().of(transfer.slot()).ifPresent(digests -> {
            for (Member source : plan.sources()) {
                if (asked.add(source)) {
                    openCalls++;
                    context.calls().ask(source, new CompareSegments(transfer, digests), TIMEOUT, result -> {
                        openCalls--;
                        compared(source, result);
                        continueIfUseful();
                    });
                }
            }
        });
    }

    /** Runs an action as soon as some segments can be skipped, or no further response is expected. */
    void whenUseful(Runnable action) {
        waiting = action;
        continueIfUseful();
    }

    private void continueIfUseful() {
        Runnable action = waiting;
        if (action != null && (openCalls == 0 || !differing().equals(Segments.ALL))) {
            waiting = null;
            action.run();
        }
    }

    private void compared(Member source, CallResult result) {
        if (result instanceof CallResult.Responded(Response.DifferingSegments(var isActive, var segments), _)) {
            if (isActive) {
                active.add(segments);
            } else if (plan.previous().contains(source)) {
                sealed.add(segments);
            }
        } else if (result instanceof CallResult.Responded(Response.NotActive(), _)) {
            asked.remove(source); // its activation may be on its way to the disk
        }
    }

    /** The segments that the transfer must list. */
    Segments differing() {
        return sealed.isEmpty() && active.isEmpty()
                ? Segments.ALL
                : Segments.matching(i -> countEqual(active, i) == 0 && !areEnough(countEqual(sealed, i)));
    }

    /** Whether {@link #differing} may rely on a member that is active in the new epoch. */
    boolean usesActiveSource() {
        return !active.isEmpty();
    }

    private boolean areEnough(int sealedSources) {
        return sealedSources >= plan.needed();
    }

    private static int countEqual(List<Segments> responses, int segment) {
        int equal = 0;
        for (Segments differing : responses) {
            equal += differing.contains(segment) ? 0 : 1;
        }
        return equal;
    }
}
