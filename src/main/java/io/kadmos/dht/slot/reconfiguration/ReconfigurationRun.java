package io.kadmos.dht.slot.reconfiguration;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.message.ReconfigurationVerdict;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Request.AcceptReconfiguration;
import io.kadmos.dht.message.Request.AnnounceTransitions;
import io.kadmos.dht.message.Request.PreCopy;
import io.kadmos.dht.message.Request.PrepareReconfiguration;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.quorum.Gather;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Decree;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.record.SlotState;
import io.kadmos.dht.record.SlotTransition;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.runtime.EventLoop.Timer;
import io.kadmos.dht.slot.SlotContext;
import io.kadmos.dht.slot.reconfiguration.ReconfigurationProposal.State;

/**
 * Executes one {@link SlotReconfiguration} (protocol.md §5). First the joining replica pre-copies the rows while the
 * current members keep serving (protocol.md T9). Then the current members decide, with one
 * {@link ReconfigurationProposal} per slot (protocol.md C4). Finally the members of both epochs are notified. A slot
 * that is rejected, or for which other members were already decided, does not delay the other slots.
 */
final class ReconfigurationRun {

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(1);
    /** The time in which a joining replica must durably record the current members. A slower disk counts as stalled. */
    private static final Duration INTRODUCTION = Duration.ofSeconds(5);
    private static final int ANNOUNCE_ATTEMPTS = 5;
    /** The pause before the joining replica is polled again. It doubles each time, up to the maximum. */
    private static final Duration PRE_COPY_PAUSE = Duration.ofMillis(10);
    private static final Duration MAX_PAUSE = Duration.ofMillis(50);
    /** After this long without progress, the pre-copied slots proceed alone. {@link Rebalancing} retries the rest. */
    private static final Duration PRE_COPY_TIMEOUT = Duration.ofSeconds(30);

    private final SlotContext context;
    private final SlotReconfiguration change;
    private final Consumer<List<SlotTransition>> done;
    private final Map<Slot, ReconfigurationProposal> proposals = new LinkedHashMap<>();
    private final long proposer;
    private final SpaceCheck.Peers peers;
    private int copiedSlots;
    private Duration pause = PRE_COPY_PAUSE;
    private Duration lastProgress = Duration.ZERO;
    private @Nullable Timer deadline;
    private boolean ended;

    /**
     * A run that has not started.
     *
     * @param proposer a random number that no other proposer has
     * @param done called once with the decided transitions; the list is empty if no slot was decided
     */
    ReconfigurationRun(SlotContext context, SlotReconfiguration change, long proposer, SpaceCheck.Peers peers,
            Consumer<List<SlotTransition>> done) {
        this.context = context;
        this.change = change;
        this.proposer = proposer;
        this.peers = peers;
        this.done = done;
    }

    /**
     * Starts with the pre-copy. Without a joining replica, the slots depend on the staying members, so the run first
     * checks that those can list them.
     */
    void start() {
        lastProgress = context.loop().uptime();
        if (change.joiners().isEmpty()) {
            new ReadableSlots(context, !change.departingMembers().isEmpty(), this::checkSpaceAndDecide).find(
                    slotEpochs(),
                    change.present().stream().filter(change.staying()::contains).toList());
        } else if (Configuration.needsAll(change.next())
                && slotEpochs().stream().anyMatch(where -> where.epoch() != BootstrapRecord.EPOCH)) {
            introduce();
        } else {
            preCopy();
        }
    }

    /**
     * Announces the current configurations to the joining replica, and then starts the pre-copy. A joining replica that
     * the slots will depend on must know whom to ask before it drains (protocol.md T12). It knows the members of the
     * first epoch from the bootstrap record.
     */
    private void introduce() {
        List<SlotTransition> present = change.slots().stream().flatMap(slot -> context.table().state(slot).stream()
                .map(state -> new SlotTransition(slot, state.transition()))).toList();
        context.calls().ask(change.joiners().getFirst(), new AnnounceTransitions(present), INTRODUCTION, result -> {
            if (result instanceof CallResult.Responded(Response.SlotStatuses _, _)) {
                preCopy();
            } else {
                end();
            }
        });
    }

    /** Starts with the decision, because the slots are already sealed and a pre-copy would only prolong the pause. */
    void decide() {
        decide(change.slots());
    }

    private void checkSpaceAndDecide(List<Slot> ready) {
        new SpaceCheck(context, change, peers).filter(ready,
                passed -> context.sealingDelay().thenRun(() -> decide(passed)));
    }

    private void decide(List<Slot> ready) {
        ready.forEach(this::propose);
        if (proposals.isEmpty()) {
            end();
            return;
        }
        deadline = context.loop().schedule(CALL_TIMEOUT.multipliedBy(2), this::end);
        Ballot ballot = Decree.ballot(context.clock().tick(context.loop().wallTime()), proposer);
        List<SlotEpoch> slots = proposals.values().stream().map(ReconfigurationProposal::where).toList();
        ask(new PrepareReconfiguration(slots, ballot), (member, result) -> promiseEnded(member, result, ballot));
    }

    private List<SlotEpoch> slotEpochs() {
        return change.slots().stream().flatMap(slot -> context.table().configuration(slot).stream()
                .map(present -> new SlotEpoch(slot, present.epoch()))).toList();
    }

    private void preCopy() {
        Member joiner = change.joiners().getFirst();
        context.calls().ask(joiner, new PreCopy(slotEpochs(), change.present()), CALL_TIMEOUT, this::preCopied);
    }

    private void preCopied(CallResult result) {
        Duration now = context.loop().uptime();
        Response.PreCopied report = result instanceof CallResult.Responded(Response.PreCopied response, _)
                ? response
                : new Response.PreCopied(List.of());
        List<Slot> copied = report.slots();
        if (copied.size() > copiedSlots || report.isCopying()) {
            copiedSlots = Math.max(copiedSlots, copied.size());
            lastProgress = now;
        }
        if (copiedSlots == change.slots().size()) {
            checkSpaceAndDecide(change.slots());
        } else if (now.minus(lastProgress).compareTo(PRE_COPY_TIMEOUT) > 0) {
            checkSpaceAndDecide(change.slots().stream().filter(copied::contains).toList());
        } else {
            context.loop().schedule(pause, this::preCopy);
            pause = Collections.min(List.of(pause.multipliedBy(2), MAX_PAUSE));
        }
    }

    /** Leaves out a slot whose members have changed meanwhile. */
    private void propose(Slot slot) {
        context.table().state(slot).map(SlotState::transition)
                .filter(present -> present.current().members().equals(change.present()))
                .ifPresent(present -> proposals.put(slot,
                        new ReconfigurationProposal(new SlotEpoch(slot, present.epoch()), present, change.next(),
                                change.staying())));
    }

    private void promiseEnded(Member member, CallResult result, Ballot ballot) {
        List<ReconfigurationProposal> before = in(State.PREPARING);
        applyVerdicts(result, before, (proposal, verdict) -> proposal.onPrepareResponse(member, verdict));
        Map<List<Member>, List<ReconfigurationProposal>> byValue = new LinkedHashMap<>();
        before.stream().filter(proposal -> proposal.state() == State.ACCEPTING)
                .forEach(proposal -> byValue.computeIfAbsent(proposal.value(), _ -> new ArrayList<>()).add(proposal));
        byValue.forEach((value, ready) -> accept(new Decree(ballot, value), ready));
        endIfComplete();
    }

    private void accept(Decree decree, List<ReconfigurationProposal> ready) {
        List<SlotEpoch> slots = ready.stream().map(ReconfigurationProposal::where).toList();
        ask(new AcceptReconfiguration(slots, decree), (member, result) -> {
            applyVerdicts(result, ready, (proposal, verdict) -> proposal.onAcceptResponse(member, verdict));
            endIfComplete();
        });
    }

    /** Sends a request to the current members. Late responses are still processed, for their newer transitions. */
    private void ask(Request request, BiConsumer<Member, CallResult> responded) {
        new Gather<>(change.present(), (member, ended) -> context.calls().ask(member, request, CALL_TIMEOUT, ended),
                responded, () -> {}).start();
    }

    /** Passes one member's verdicts to the proposals. A missing verdict counts as a rejection. */
    private void applyVerdicts(CallResult result, List<ReconfigurationProposal> asked,
            BiConsumer<ReconfigurationProposal, ReconfigurationVerdict> reported) {
        Map<Slot, ReconfigurationVerdict> verdicts = new HashMap<>();
        if (result instanceof CallResult.Responded(Response.ReconfigurationVerdicts(var all), _)) {
            all.forEach(verdict -> verdicts.put(verdict.slot(), verdict));
        }
        for (ReconfigurationProposal proposal : asked) {
            Slot slot = proposal.where().slot();
            ReconfigurationVerdict verdict = verdicts.getOrDefault(slot, new ReconfigurationVerdict.NoVote(slot));
            watch(verdict);
            reported.accept(proposal, verdict);
        }
    }

    private void watch(ReconfigurationVerdict verdict) {
        switch (verdict) {
            case ReconfigurationVerdict.Preempted(var _, var promised) -> context.clock().observe(promised.hlc());
            case ReconfigurationVerdict.Moved(var slot, var newer) -> context.table().learn(slot, newer);
            case ReconfigurationVerdict.Granted _, ReconfigurationVerdict.NoVote _ -> {
                // Only the proposal needs this verdict.
            }
        }
    }

    private List<ReconfigurationProposal> in(State state) {
        return proposals.values().stream().filter(proposal -> proposal.state() == state).toList();
    }

    private void endIfComplete() {
        if (in(State.PREPARING).isEmpty() && in(State.ACCEPTING).isEmpty()) {
            end();
        }
    }

    private void end() {
        if (ended) {
            return;
        }
        ended = true;
        if (deadline != null) {
            deadline.cancel();
        }
        List<SlotTransition> decided = in(State.DECIDED).stream().map(ReconfigurationProposal::decision).toList();
        context.table().learn(decided, () -> {});
        List<Member> concerned = Stream.concat(change.concerned().stream(),
                decided.stream().flatMap(each -> each.transition().current().members().stream())).distinct().toList();
        if (!decided.isEmpty()) {
            concerned.forEach(member -> announce(member, decided, ANNOUNCE_ATTEMPTS));
        }
        done.accept(decided);
    }

    /**
     * Notifies a member of the decision, in up to five attempts. A member that misses it learns it from a state
     * transfer, a retiring replica or gossip (protocol.md C10).
     */
    private void announce(Member member, List<SlotTransition> decided, int attemptsLeft) {
        context.calls().ask(member, new AnnounceTransitions(decided), CALL_TIMEOUT, result -> {
            if (!(result instanceof CallResult.Responded) && attemptsLeft > 1) {
                announce(member, decided, attemptsLeft - 1);
            }
        });
    }
}
