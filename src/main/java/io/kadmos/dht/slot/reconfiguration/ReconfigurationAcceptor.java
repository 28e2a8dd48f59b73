package io.kadmos.dht.slot.reconfiguration;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.message.ReconfigurationVerdict;
import io.kadmos.dht.message.Request.AcceptReconfiguration;
import io.kadmos.dht.message.Request.AnnounceTransitions;
import io.kadmos.dht.message.Request.PrepareReconfiguration;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.SlotStatus;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Decree;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.record.SlotState;
import io.kadmos.dht.record.SlotTransition;
import io.kadmos.dht.rpc.HandlerRegistry;
import io.kadmos.dht.slot.SlotTable;

/**
 * The acceptor of the single-decree Paxos on a slot's next members (protocol.md C4). It promises ballots, accepts
 * decrees and applies decided transitions, and responds once the new state is durable (protocol.md C5). Accepting a
 * decree seals the replica, which from then on rejects every request about the rows of its epoch (protocol.md C6).
 * Event loop only.
 */
public final class ReconfigurationAcceptor {

    private final SlotTable table;

    /** An acceptor for the replicas of this table. */
    public ReconfigurationAcceptor(SlotTable table) {
        this.table = table;
    }

    /** Registers the request handlers. */
    public void register(HandlerRegistry server) {
        server.on(PrepareReconfiguration.class, (request, caller, reply) -> prepare(request, reply));
        server.on(AcceptReconfiguration.class, (request, caller, reply) -> accept(request, reply));
        server.on(AnnounceTransitions.class, (request, caller, reply) -> learn(request, reply));
    }

    void prepare(PrepareReconfiguration request, Consumer<Response> reply) {
        Ballot ballot = request.ballot();
        judge(request.slots(), ballot, reply, (state, slot) -> {
            if (isBelow(ballot, state.promised())) {
                return new Step(new ReconfigurationVerdict.Preempted(slot, Objects.requireNonNull(state.promised())),
                        null);
            }
            return new Step(new ReconfigurationVerdict.Granted(slot, state.accepted()), state.promising(ballot));
        });
    }

    void accept(AcceptReconfiguration request, Consumer<Response> reply) {
        Decree decree = request.decree();
        judge(request.slots(), decree.ballot(), reply, (state, slot) -> {
            if (isBelow(decree.ballot(), state.promised())) {
                return new Step(new ReconfigurationVerdict.Preempted(slot, Objects.requireNonNull(state.promised())),
                        null);
            }
            return new Step(new ReconfigurationVerdict.Granted(slot, null), Decree.isOfRecovery(decree.ballot())
                    ? state.recovering(decree, table.self())
                    : state.accepting(decree));
        });
    }

    private void learn(AnnounceTransitions request, Consumer<Response> reply) {
        table.learn(request.transitions(), () -> reply.accept(new Response.SlotStatuses(
                request.transitions().stream().map(SlotTransition::slot).distinct().map(this::status)
                        .flatMap(Optional::stream).toList())));
    }

    private Optional<SlotStatus> status(Slot slot) {
        return table.state(slot).map(state -> new SlotStatus(new SlotEpoch(slot, state.current().epoch()),
                state.isActive() && table.trust().covers(state.current())));
    }

    /** The verdict about one slot, and its new state if there is one. */
    private record Step(ReconfigurationVerdict verdict, @Nullable SlotState next) {}

    private void judge(List<SlotEpoch> slots, Ballot ballot, Consumer<Response> reply,
            BiFunction<SlotState, Slot, Step> rule) {
        List<ReconfigurationVerdict> verdicts = new ArrayList<>(slots.size());
        Map<Slot, SlotState> changed = new LinkedHashMap<>();
        for (SlotEpoch where : slots) {
            Slot slot = where.slot();
            SlotState state = changed.getOrDefault(slot, table.state(slot).orElse(null));
            if (state == null || !hasVote(state, where.epoch(), ballot)) {
                verdicts.add(refusal(state, where));
                continue;
            }
            Step step = rule.apply(state, slot);
            verdicts.add(step.verdict());
            if (step.next() != null) {
                assert ballot.equals(step.next().promised()) : "a granted ballot is promised (C4)";
                assert state.accepted() == null || step.next().accepted() != null
                        : "a member keeps a decree until it learns the decision (C4)";
                assert step.next().accepted() == null || Decree.isOfRecovery(step.next().accepted().ballot())
                        || !step.next().isActive() : "a replica that has accepted a decree is sealed (C6)";
                changed.put(slot, step.next());
            }
        }
        table.replace(changed, () -> reply.accept(new Response.ReconfigurationVerdicts(verdicts)));
    }

    /**
     * Whether this node may vote on a slot. For an ordinary reconfiguration, the replica must have been active in the
     * epoch and its disk must be trusted (protocol.md C7). In a recovery, every remaining node may vote
     * (protocol.md V1).
     */
    private boolean hasVote(SlotState state, int epoch, Ballot ballot) {
        if (state.current().epoch() != epoch) {
            return false;
        }
        return Decree.isOfRecovery(ballot)
                ? !table.trust().isContradicted()
                : (state.isActive() || state.isUndecided()) && table.trust().covers(state.current());
    }

    private static ReconfigurationVerdict refusal(@Nullable SlotState state, SlotEpoch where) {
        return state != null && Integer.compareUnsigned(state.current().epoch(), where.epoch()) > 0
                ? new ReconfigurationVerdict.Moved(where.slot(), state.transition())
                : new ReconfigurationVerdict.NoVote(where.slot());
    }

    private static boolean isBelow(Ballot ballot, @Nullable Ballot promised) {
        return promised != null && ballot.isBelow(promised);
    }
}
