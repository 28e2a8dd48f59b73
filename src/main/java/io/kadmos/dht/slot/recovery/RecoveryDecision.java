package io.kadmos.dht.slot.recovery;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

import io.kadmos.dht.message.ReconfigurationVerdict;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Request.AcceptReconfiguration;
import io.kadmos.dht.message.Request.PrepareReconfiguration;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.quorum.RollCall;
import io.kadmos.dht.quorum.RollCall.Heard;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Decree;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.RecoveryOutcome.Loss;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.record.SlotTransition;
import io.kadmos.dht.slot.SlotContext;

/**
 * Single-decree Paxos (Lamport, 1998) among all remaining nodes, on the members with which some slots restart. The
 * quorum is all of these nodes, so the quorums of two recoveries intersect if they share one node (protocol.md V1). It
 * adopts what another recovery may have decided, and its ballots preempt every ordinary reconfiguration
 * (protocol.md V2).
 */
final class RecoveryDecision {

    private final SlotContext context;
    private final List<Member> living;
    private final RecoveryPlan plan;
    private final Ballot ballot;
    private final Map<Slot, Loss> losses = new LinkedHashMap<>();
    private final List<SlotTransition> decided = new ArrayList<>();

    RecoveryDecision(SlotContext context, List<Member> living, RecoveryPlan plan, long proposer) {
        this.context = context;
        this.living = living;
        this.plan = plan;
        this.ballot = Decree.recoveryBallot(context.clock().tick(context.loop().wallTime()), proposer);
    }

    /** How the decision ended. */
    sealed interface Ended {

        /** Every remaining node accepted. */
        record Decided(List<SlotTransition> transitions) implements Ended {}

        /** A node did not respond, or rejected the request. */
        record Stopped(String reason) implements Ended {}
    }

    /**
     * Decides on at most {@link Request#MAX_BATCH} slots. Calls {@code done} once, with all transitions or with the
     * reason why it stopped.
     */
    void start(List<Loss> batch, Consumer<Ended> done) {
        batch.forEach(loss -> losses.put(loss.slot(), loss));
        ask(new PrepareReconfiguration(slotEpochs(losses.values()), ballot), done, verdicts -> {
            Map<List<Member>, List<Loss>> bySuccessors = new LinkedHashMap<>();
            losses.values().forEach(loss -> bySuccessors
                    .computeIfAbsent(successors(loss, verdicts), _ -> new ArrayList<>()).add(loss));
            accept(new ArrayList<>(bySuccessors.entrySet()), done);
        });
    }

    private void accept(List<Map.Entry<List<Member>, List<Loss>>> left, Consumer<Ended> done) {
        if (left.isEmpty()) {
            done.accept(new Ended.Decided(decided));
            return;
        }
        Map.Entry<List<Member>, List<Loss>> next = left.getFirst();
        ask(new AcceptReconfiguration(slotEpochs(next.getValue()), new Decree(ballot, next.getKey())), done, _ -> {
            next.getValue().forEach(loss -> decided.add(plan.transition(loss, next.getKey())));
            accept(left.subList(1, left.size()), done);
        });
    }

    private static List<SlotEpoch> slotEpochs(Iterable<Loss> losses) {
        List<SlotEpoch> slotEpochs = new ArrayList<>();
        losses.forEach(loss -> slotEpochs.add(new SlotEpoch(loss.slot(), loss.configuration().epoch())));
        return slotEpochs;
    }

    /** The members of the highest recovery decree that any node has accepted; otherwise those of the plan. */
    private List<Member> successors(Loss loss, List<ReconfigurationVerdict.Granted> verdicts) {
        return verdicts.stream().filter(verdict -> verdict.slot().equals(loss.slot()))
                .flatMap(verdict -> Optional.ofNullable(verdict.accepted()).stream())
                .filter(decree -> Decree.isOfRecovery(decree.ballot()))
                .max((a, b) -> a.ballot().compareTo(b.ballot())).map(Decree::members)
                .orElseGet(() -> plan.successors(loss));
    }

    private void ask(Request request, Consumer<Ended> done, Consumer<List<ReconfigurationVerdict.Granted>> then) {
        RollCall.ask(context.calls(), living, request, Recovery.CALL_TIMEOUT, heard -> {
            List<ReconfigurationVerdict.Granted> granted = new ArrayList<>();
            Optional<String> objection = switch (heard) {
                case Heard.Silent(var member) -> Optional.of("node " + member.node() + " does not respond");
                case Heard.All(var replies) -> replies.entrySet().stream()
                        .flatMap(reply -> objection(reply.getKey(), reply.getValue(), granted).stream())
                        .findFirst();
            };
            objection.ifPresentOrElse(reason -> done.accept(new Ended.Stopped(reason)), () -> then.accept(granted));
        });
    }

    /** Collects the slots that a node granted. Returns the reason if it rejected one. */
    private Optional<String> objection(Member member, Response response, List<ReconfigurationVerdict.Granted> granted) {
        if (!(response instanceof Response.ReconfigurationVerdicts(var verdicts))) {
            return Optional.of("node " + member.node() + " cannot vote: " + response.summary());
        }
        for (ReconfigurationVerdict verdict : verdicts) {
            switch (verdict) {
                case ReconfigurationVerdict.Granted grant -> granted.add(grant);
                case ReconfigurationVerdict.Preempted(var slot, var promised) -> {
                    context.clock().observe(promised.hlc());
                    return Optional.of("another recovery is working on slot " + slot.index());
                }
                case ReconfigurationVerdict.Moved(var slot, var newer) -> {
                    context.table().learn(slot, newer);
                    return Optional.of("slot " + slot.index() + " has advanced to epoch " + newer.epoch());
                }
                case ReconfigurationVerdict.NoVote(var slot) -> {
                    return Optional.of("node " + member.node() + " cannot vote on slot " + slot.index());
                }
            }
        }
        return Optional.empty();
    }
}
