package io.kadmos.dht.register.coordinator.write;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.BodyInclusion;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Request.Accept;
import io.kadmos.dht.message.Request.EndRound;
import io.kadmos.dht.message.Request.Prepare;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.record.TrustedTime;
import io.kadmos.dht.register.PreconditionFailed;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.coordinator.round.GatewayContext;
import io.kadmos.dht.register.coordinator.write.GroupPhase.Tally;
import io.kadmos.dht.register.coordinator.write.RegisterOperation.Result;
import io.kadmos.dht.runtime.Callbacks;

/**
 * Runs the first round of up to 256 writes with one message per member and phase (protocol.md R37).
 *
 * <p>
 * Each key has an ordinary round of CASPaxos, with its own ballot and its own quorums, and nothing is atomic across
 * keys. There is no second round. A {@link Write} without an outcome remembers what it has sent, so a
 * {@link ProposalRun} can continue it. Event loop only.
 */
public final class WriteGroup {

    private final GatewayContext gateway;
    private final GroupCalls calls;
    private final Deadline deadline;
    private final List<Round> rounds;

    /**
     * The only write of a key in a group.
     *
     * @param ended receives null if the round has not decided the write
     */
    public record Part(Key key, Write write, Deadline deadline, Consumer<@Nullable WriteOutcome> ended) {}

    /** The round of one part. */
    private static final class Round {

        private final Part part;
        private @Nullable Tally<Prepare> prepare;
        private @Nullable Tally<Accept> accept;
        private @Nullable Result result;

        Round(Part part) {
            this.part = part;
        }

        private @Nullable WriteOutcome outcome() {
            return switch (result) {
                case Result.Failed(var current) -> new PreconditionFailed(current);
                case Result.Done(var applied) when accept != null && isChosen(accept) ->
                    new Written(applied, accept.granted(), accept.configuration().members().size());
                case null, default -> null;
            };
        }
    }

    /** @param deadline not later than that of any part */
    public WriteGroup(GatewayContext gateway, GroupCalls calls, List<Part> parts, Deadline deadline) {
        this.gateway = gateway;
        this.calls = calls;
        this.deadline = deadline;
        this.rounds = parts.stream().map(Round::new).toList();
    }

    /** Runs both phases, ends each part, and then runs {@code done}. */
    public void start(Runnable done) {
        List<Tally<Prepare>> prepares = new ArrayList<>();
        for (Round round : rounds) {
            Slot slot = gateway.table().slotOf(round.part.key);
            Configuration known = gateway.table().configuration(slot).orElse(null);
            if (known != null) {
                round.prepare = new Tally<>(known, new Prepare(new SlotEpoch(slot, known.epoch()), round.part.key,
                        new Ballot(known.epoch(), gateway.tick(), gateway.proposer()), BodyInclusion.IF_SMALL));
                prepares.add(round.prepare);
            }
        }
        new GroupPhase<>(gateway.loop(), calls, prepares, Request.PrepareAll::new, () -> accept(done))
                .start(deadline.call(deadline.share(2)));
    }

    private void accept(Runnable done) {
        List<Tally<Accept>> accepts = new ArrayList<>();
        TrustedTime now = gateway.trustedTime();
        for (Round round : deadline.hasPassed() ? List.<Round>of() : rounds) {
            if (round.prepare != null && mayPropose(round.prepare) && !round.part.deadline.hasPassed()) {
                decide(round, round.prepare, now);
            }
            if (round.accept != null) {
                accepts.add(round.accept);
            }
        }
        new GroupPhase<>(gateway.loop(), calls, accepts, all -> new Request.AcceptAll(all, !calls.isOfImport()),
                () -> end(done)).start(deadline.call().until(this::isTimeUp));
    }

    /** Leaves to a single write whatever needs more than one ACCEPT, and a round that discards a value. */
    private void decide(Round round, Tally<Prepare> tally, TrustedTime now) {
        Prepare prepare = tally.request();
        Promises promises = tally.promises();
        int epoch = prepare.ballot().epoch();
        if (promises.discardValue(epoch) || (calls.isOfImport() && !promises.areAllAbsent(epoch))) {
            return;
        }
        Decision decision = round.part.write.decide(promises, prepare.ballot(), now);
        if (decision instanceof Decision.Propose(var record, Result.Done applied)) {
            round.result = applied;
            round.accept = new Tally<>(tally.configuration(), new Accept(prepare.where(), prepare.key(), record));
        } else if (decision instanceof Decision.Resolution(Result.Failed failed)) {
            round.result = failed;
            // Without an ACCEPT, other gateways would wait for the end of this round's turn (protocol.md R23).
            EndRound end = new EndRound(prepare.where(), prepare.key(), prepare.ballot());
            tally.configuration().members()
                    .forEach(member -> gateway.members().ask(member, end, deadline.call(), _ -> {}));
        }
    }

    private void end(Runnable done) {
        Iterator<Round> left = rounds.iterator();
        try {
            Callbacks.runAll(() -> {
                Round round = left.hasNext() ? left.next() : null;
                return round == null ? null : () -> round.part.ended.accept(round.outcome());
            });
        } finally {
            done.run();
        }
    }

    /**
     * Whether a quorum has promised, and no member has declined. Such a member may have a full disk (protocol.md S2),
     * and would then miss the write.
     */
    static boolean mayPropose(Tally<?> promises) {
        return promises.hasQuorum() && !promises.isDeclined();
    }

    static boolean isChosen(Tally<?> acceptances) {
        return acceptances.hasQuorum();
    }

    /** Keeps the timeout of a bulk call, which counts whole milliseconds, from restarting beyond the deadline. */
    private boolean isTimeUp() {
        return deadline.remaining().toMillis() == 0;
    }
}
