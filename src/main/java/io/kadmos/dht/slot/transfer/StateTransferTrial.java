package io.kadmos.dht.slot.transfer;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Request.ListStateTransfer;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.Response.StateTransferPage;
import io.kadmos.dht.quorum.MemberCalls;
import io.kadmos.dht.quorum.RollCall;
import io.kadmos.dht.quorum.RollCall.Heard;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.SlotTransition;
import io.kadmos.dht.slot.transfer.StateTransferMerge.Merged;

/**
 * Tries the merges of a state transfer page by page, without fetching records, to distinguish a transfer that corrupt
 * rows block permanently from one that is in progress (protocol.md T4, V4). Event loop only.
 *
 * @param receiver a new member that is not active yet
 * @param holders all live nodes that have rows to hand over; at least one
 */
public record StateTransferTrial(SlotTransition target, Member receiver, List<Member> holders) {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** Keeps a copy of the holders. */
    public StateTransferTrial {
        holders = List.copyOf(holders);
    }

    /** Reports once whether the transfer is blocked, which is proven only if every holder lists its rows. */
    public void run(MemberCalls calls, Consumer<Boolean> isBlocked) {
        tryAfter(null, calls, isBlocked);
    }

    private void tryAfter(@Nullable Key after, MemberCalls calls, Consumer<Boolean> isBlocked) {
        RollCall.ask(calls, holders, new ListStateTransfer(target, after), TIMEOUT, heard -> {
            if (heard instanceof Heard.All(var pages)
                    && pages.values().stream().allMatch(StateTransferPage.class::isInstance)) {
                Optional<Merged> merged = merge(pages);
                merged.map(Merged::upTo).ifPresentOrElse(last -> tryAfter(last, calls, isBlocked),
                        () -> isBlocked.accept(merged.isEmpty()));
            } else {
                isBlocked.accept(false);
            }
        });
    }

    private Optional<Merged> merge(Map<Member, Response> pages) {
        ConfigurationTransition transition = target.transition();
        StateTransferMerge merge = new StateTransferMerge(receiver, Objects.requireNonNull(transition.previous()),
                transition.sourcesNeeded());
        for (Map.Entry<Member, Response> page : pages.entrySet()) {
            Optional<Merged> merged = merge.add(page.getKey(), (StateTransferPage) page.getValue());
            if (merged.isPresent()) {
                return merged;
            }
        }
        return merge.keepingCorruption(transition.current().members());
    }
}
