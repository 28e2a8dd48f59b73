package io.kadmos.dht.register.coordinator.write;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.event.NodeEvent.EarlyEnd;
import io.kadmos.dht.message.Request.Accept;
import io.kadmos.dht.message.Request.AcceptIf;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.register.coordinator.round.GatewayContext;
import io.kadmos.dht.rpc.CallResult;

/** The early ACCEPT of a round, if it has one. Its response takes the place of that to the ordinary ACCEPT. */
final class EarlyCall {

    private final ProposalRun run;
    private final GatewayContext gateway;
    private final SlotEpoch where;
    /** Null unless an early ACCEPT was sent for the record that the round proposes. */
    private @Nullable Member far;
    private @Nullable CallResult result;
    private Consumer<CallResult> listener = _ -> {};

    EarlyCall(ProposalRun run, SlotEpoch where) {
        this.run = run;
        this.gateway = run.gateway();
        this.where = where;
    }

    /** Sends the request. The listener gets the result unless the second phase has taken it over by then. */
    void send(EarlyAccept sent, Consumer<CallResult> beforeSecondPhase) {
        run.shortcuts().onEarlyAcceptSent();
        far = sent.far();
        listener = beforeSecondPhase;
        AcceptIf request = new AcceptIf(where, run.key(), sent.basisBallot(), sent.proposal().record(),
                sent.requiredRows());
        gateway.members().ask(sent.far(), request, run.deadline().call(), ending -> {
            result = ending;
            listener.accept(ending);
        });
    }

    /** Forgets the early ACCEPT unless the round proposes the same record. */
    void onSecondPhase(boolean isSameRecord) {
        run.shortcuts().onEarlyAcceptEnd(EarlyEnd.FALLBACK);
        far = isSameRecord ? far : null;
    }

    /** Sends an ordinary ACCEPT. The far member gets it only if it does not accept the early one. */
    void accept(Member member, Accept ordinary, Consumer<CallResult> done) {
        if (!member.equals(far)) {
            gateway.members().ask(member, ordinary, run.deadline().call(), done);
            return;
        }
        listener = ending -> {
            if (isAccepted(ending)) {
                done.accept(ending);
            } else {
                gateway.members().ask(member, ordinary, run.deadline().call(), done);
            }
        };
        CallResult known = result;
        if (known != null) {
            gateway.loop().execute(() -> listener.accept(known));
        }
    }

    /** Tells the shortcuts whether the early ACCEPT has contributed to the chosen record. */
    void onChosen() {
        if (far == null) {
            return;
        }
        if (result != null && !isAccepted(result)) {
            run.shortcuts().onContention();
        } else {
            run.shortcuts().onEarlyAcceptEnd(EarlyEnd.ACCEPTED);
        }
    }

    private static boolean isAccepted(CallResult ending) {
        return ending instanceof CallResult.Responded(Response.Accepted(), _);
    }
}
