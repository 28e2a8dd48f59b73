package io.kadmos.dht.slot;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

import io.kadmos.dht.message.Request.AnnounceTransitions;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.SlotStatus;
import io.kadmos.dht.quorum.Gather;
import io.kadmos.dht.quorum.Votes;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotTransition;
import io.kadmos.dht.rpc.CallResult;

/**
 * Finds out which members of some slots' new epochs are active (protocol.md T10). It sends one request to each member,
 * and a member that does not respond within two seconds counts as inactive. Event loop only.
 */
public final class Successors {

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);

    /** Never iterated. */
    private final Map<Slot, Votes> active = new HashMap<>();

    private Successors(List<SlotTransition> decided) {
        decided.forEach(each -> active.put(each.slot(), Votes.of(each.transition().current())));
    }

    /**
     * Asks members about at most {@link io.kadmos.dht.message.Request#MAX_BATCH} slots. Runs the callback once, when
     * every member has responded or timed out. The request carries the transitions, so a member that has missed one
     * learns it.
     */
    public static void ask(SlotContext context, List<Member> members, List<SlotTransition> decided,
            Consumer<Successors> responded) {
        Successors successors = new Successors(decided);
        AnnounceTransitions request = new AnnounceTransitions(decided);
        new Gather<CallResult>(members, (member, done) -> context.calls().ask(member, request, CALL_TIMEOUT, done),
                successors::heard, () -> responded.accept(successors)).start();
    }

    /**
     * The votes for a slot's new epoch, in which each active member counts as granted. Throws for a slot that was not
     * asked about.
     */
    public Votes active(Slot slot) {
        return Objects.requireNonNull(active.get(slot), "not asked about");
    }

    private void heard(Member member, CallResult result) {
        if (result instanceof CallResult.Responded(Response.SlotStatuses(var statuses), _)) {
            statuses.stream().filter(SlotStatus::active).forEach(status -> grant(member, status));
        }
    }

    private void grant(Member member, SlotStatus status) {
        Votes votes = active.get(status.where().slot());
        if (votes != null) {
            votes.grant(member);
        }
    }
}
