package io.kadmos.dht.register.coordinator.write;

import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.event.NodeEvent.Discard;
import io.kadmos.dht.event.NodeEvent.EarlyEnd;
import io.kadmos.dht.event.NodeEvent.Phase;
import io.kadmos.dht.event.NodeEvent.RoundEnd;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Bodies;
import io.kadmos.dht.message.Request.Accept;
import io.kadmos.dht.message.Request.AcceptIf;
import io.kadmos.dht.message.Request.EndRound;
import io.kadmos.dht.message.Request.Prepare;
import io.kadmos.dht.quorum.Fanout;
import io.kadmos.dht.quorum.Gather;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.TrustedTime;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.coordinator.round.ConfigurationPoller;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.coordinator.round.GatewayContext;
import io.kadmos.dht.register.coordinator.round.PreferredMembers;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;
import io.kadmos.dht.register.coordinator.round.RoundTrace;
import io.kadmos.dht.register.coordinator.write.Operation.Result;
import io.kadmos.dht.register.coordinator.write.Proposal.Step;
import io.kadmos.dht.register.coordinator.write.ProposalRun.Ending;
import io.kadmos.dht.register.coordinator.write.ProposalRun.Seen;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.runtime.EventLoop.Timer;
import io.kadmos.dht.slot.DiscardedValues;

/**
 * One round of a {@link ProposalRun}: it sends the requests of a {@link Proposal} to the members, runs their timers,
 * and tells the run what must follow. Event loop only.
 */
final class ProposalRound {

    private static final Duration SUSPICION_POLL = Duration.ofMillis(100);

    private final ProposalRun run;
    private final GatewayContext gateway;
    private final Key key;
    private final Operation operation;
    private final Deadline deadline;
    private final SlotEpoch where;
    private final Configuration configuration;
    private final Ballot ballot;
    private final Proposal proposal;
    private final List<Member> members;
    private final Fanout prepare;
    private final ConfigurationPoller configurationPoller;
    private final Duration began;
    private boolean isOver;
    private boolean hasProposed;
    private @Nullable EarlyCall early;
    private @Nullable Timer waitLimit;
    private @Nullable Seen seen;
    /** Whether the requests or responses of the current phase may carry a large value. */
    private boolean isLarge;
    /** The observer of the current phase. */
    private RoundTrace.Watch watch;

    ProposalRound(ProposalRun run, Slot slot, Configuration configuration, Bodies bodies) {
        this.run = run;
        this.gateway = run.gateway();
        this.key = run.key();
        this.operation = run.operation();
        this.deadline = run.deadline();
        this.began = gateway.loop().uptime();
        this.isLarge = bodies == Bodies.ALWAYS;
        this.where = new SlotEpoch(slot, configuration.epoch());
        this.configuration = configuration;
        this.ballot = new Ballot(configuration.epoch(), gateway.tick(), gateway.proposer());
        this.proposal = new Proposal(operation, configuration, ballot);
        Prepare request = new Prepare(where, key, ballot, bodies);
        this.members = operation.needsFreeSpace()
                ? gateway.members().fullFirst(configuration)
                : gateway.members().fastestFirst(configuration);
        this.configurationPoller = new ConfigurationPoller(gateway, where, this::moved);
        this.prepare = new Fanout(members,
                (member, ended) -> gateway.members().ask(member, request, deadline.call(), ended),
                this::onPrepareResponse, configurationPoller::check);
        this.watch = gateway.rounds().begin(Phase.PREPARE);
    }

    /** @param policy null if this round may not try an early ACCEPT */
    void prepare(@Nullable EarlyWrites policy) {
        if (operation instanceof Write write) {
            write.endEarlyIf(() -> gateway.members().canEndRound(prepare.asked()));
        }
        if (policy != null && operation.wantsEarlyAccept()
                && policy.isWorthTrying(gateway, key, members, configuration.quorum())) {
            prepare.askFirst(gateway.loop(), EarlyWrites.patience(gateway, members.get(1)), this::askQuorum);
        } else {
            askQuorum();
        }
    }

    private void askQuorum() {
        int quorum = configuration.quorum();
        prepare.start(quorum, gateway.loop(),
                gateway.members().hedgeDelay(members.subList(0, quorum), deadline));
    }

    private void onPrepareResponse(Member member, CallResult result) {
        watch.replied(member, result);
        execute(result instanceof CallResult.Responded(var response, _)
                ? decide(() -> proposal.onPrepareResponse(member, response, gateway.trustedTime()))
                : onCallFailed(member, result));
        waitIfRefused(member, result);
        if (!isOver && prepare.asked().size() < configuration.quorum()) {
            askQuorum();
            execute(decide(() -> proposal.proposeEarly(members.get(1), key.length(), gateway.trustedTime())));
        }
    }

    private void acceptEarly(EarlyAccept sent) {
        run.sentEarly();
        early = new EarlyCall(gateway, sent.far(),
                new AcceptIf(where, key, sent.basisBallot(), sent.proposal().record()), deadline, result -> {
                    if (!isOver && result instanceof CallResult.Responded(var response, _)) {
                        execute(proposal.onEarlyResponse(response, gateway.trustedTime()));
                    }
                });
    }

    /** A busy member justifies another round only if it may be needed, because more rounds add to its load. */
    private Step onCallFailed(Member member, CallResult result) {
        return isNeeded(member) && PreferredMembers.isRefusal(result)
                ? proposal.refused(member)
                : proposal.failed(member);
    }

    private boolean isNeeded(Member member) {
        return members.stream().anyMatch(other -> !other.equals(member) && gateway.members().isSuspected(other));
    }

    /**
     * Runs a step that may apply a function to client data. If the function throws, the run ends before the
     * exception propagates, because all other writes of the key wait for this run.
     */
    private Step decide(Supplier<Step> step) {
        try {
            return step.get();
        } catch (RuntimeException bug) {
            end(RoundEnd.FAILED);
            run.end(new Ending.Uncertain());
            throw bug;
        }
    }

    /**
     * After a rejection, limits the wait for the other members, since one of them may never respond. The limit
     * grows with each round, because a large value or a slow disk takes longer than a usual response.
     */
    private void waitIfRefused(Member member, CallResult result) {
        if (!isOver && waitLimit == null && PreferredMembers.isRefusal(result)) {
            Duration usual = gateway.members().hedgeDelay(members, deadline);
            waitLimit = gateway.loop().schedule(run.waitLimit(usual),
                    () -> overdueAfterRefusal(member));
        }
    }

    /** A busy member becomes necessary once a member that the round is waiting for turns out to be down. */
    private void overdueAfterRefusal(Member member) {
        Step step = proposal.overdue();
        if (!(step instanceof Step.Wait)) {
            execute(step);
        } else if (isNeeded(member)) {
            execute(new Step.NoQuorum());
        } else {
            waitLimit = gateway.loop().schedule(SUSPICION_POLL, () -> overdueAfterRefusal(member));
        }
    }

    private void restart() {
        end(RoundEnd.FAILED);
        run.attempt();
    }

    private void moved() {
        end(RoundEnd.MOVED);
        run.attempt();
    }

    private void accept(StoredRecord record) {
        hasProposed = true;
        stopWaiting();
        watch.ended(RoundEnd.SUCCEEDED);
        watch = gateway.rounds().begin(Phase.ACCEPT);
        if (proposal.discardsValue()) {
            DiscardedValues.report(where.slot(), key, Discard.ROUND, gateway.events());
        }
        isLarge = !Bodies.IF_SMALL.carries(record.body().value().length());
        ReplicaValue wanted = new ReplicaValue(record.header(), null);
        TrustedTime now = gateway.trustedTime();
        seen = wanted.showsVersionAt(now) ? new Seen(wanted.version(now), gateway.loop().uptime()) : null;
        Accept request = new Accept(where, key, record);
        run.earlyAcceptIs(EarlyEnd.FALLBACK);
        early = proposal.continuesEarlyAccept() ? early : null;
        new Gather<CallResult>(configuration.members(), (member, ended) -> {
            if (early != null && early.isTo(member)) {
                early.completeWith(request, deadline, ended);
            } else {
                gateway.members().ask(member, request, deadline.call(), ended);
            }
        }, this::onAcceptResponse, () -> {}).start();
    }

    private void onAcceptResponse(Member member, CallResult result) {
        if (!isOver) {
            watch.replied(member, result);
            execute(result instanceof CallResult.Responded(var response, _)
                    ? proposal.onAcceptResponse(member, response)
                    : onCallFailed(member, result));
            waitIfRefused(member, result);
        }
    }

    private void execute(Step step) {
        switch (step) {
            case Step.Wait() -> {}
            case Step.Accept(var record) -> accept(record);
            case Step.AcceptEarly(var sent) -> acceptEarly(sent);
            case Step.Restart() -> restart();
            case Step.FindIdempotencyRecord(var op) ->
                idempotencyRecords().find(op,
                        reply -> proceed(reply, (held, known) -> known.read(op, held, ballot)));
            case Step.WriteIdempotencyRecord(var applied) ->
                idempotencyRecords().write(applied,
                        reply -> proceed(reply, (_, known) -> known.withWritten(applied.op())));
            case Step.CheckGuard(var guard) -> checkGuard(guard);
            case Step.Done(Result.Chosen(var op), _) -> {
                end(RoundEnd.SUCCEEDED);
                operation.learn(known -> known.withChosen(op));
                run.attempt();
            }
            case Step.Done(var result, var durable) -> succeed(result, durable);
            case Step.Preempted(var by) -> {
                end(RoundEnd.FAILED);
                gateway.clock().observe(by.hlc());
                run.preempted(configuration, isLarge);
            }
            case Step.NoQuorum() -> {
                end(RoundEnd.FAILED);
                gateway.kademlia().lookUpMembers(where.slot());
                run.retryWithBackoff();
            }
            case Step.NeedsBody() -> {
                end(RoundEnd.SUCCEEDED);
                run.askForBodies();
            }
            case Step.Moved(var newer) -> {
                end(RoundEnd.MOVED);
                gateway.table().learn(where.slot(), newer);
                run.attempt();
            }
            case Step.Full() -> {
                end(RoundEnd.SUCCEEDED);
                run.awaitSpace();
            }
            case Step.Untraceable() -> {
                end(RoundEnd.SUCCEEDED);
                run.end(new Ending.Uncertain());
            }
        }
    }

    private void succeed(Result result, int durable) {
        end(RoundEnd.SUCCEEDED);
        if (early != null && hasProposed) {
            if (early.hasFailed()) {
                run.contended();
            } else {
                run.earlyAcceptIs(EarlyEnd.ACCEPTED);
            }
        }
        if (!hasProposed && gateway.members().canEndRound(prepare.asked())) {
            // If this request is lost, the member ends the turn after its time limit.
            EndRound request = new EndRound(where, key, ballot);
            prepare.asked().forEach(member -> gateway.members().ask(member, request, deadline.call(), _ -> {}));
            seen = result instanceof Result.Failed(var version) ? new Seen(version, began) : null;
        }
        run.end(new Ending.Succeeded(result, durable, configuration.members().size(), seen));
    }

    private void checkGuard(CommitGuard guard) {
        idempotencyRecords().read(guard.key(), reply -> {
            if (reply instanceof IdempotencyRecords.Resolution.Known(var held)) {
                if (!guard.expected().equals(held.body())) {
                    end(RoundEnd.FAILED);
                    run.abort(NotApplied.Reason.UPLOAD_CLOSED);
                    return;
                }
                ((Write) operation).guardHeld(ballot);
            }
            proceed(reply, (_, known) -> known);
        });
    }

    /** Ends the first phase, and returns the access to other registers. */
    private IdempotencyRecords idempotencyRecords() {
        stopWaiting();
        return new IdempotencyRecords(gateway, key, deadline);
    }

    /** Continues at the same ballot once the other register is read or written, and aborts if that failed. */
    private void proceed(IdempotencyRecords.Resolution reply,
            BiFunction<ReplicaValue, KnownIdempotencyRecords, KnownIdempotencyRecords> update) {
        switch (reply) {
            case IdempotencyRecords.Resolution.Known(var held) when !deadline.hasPassed() -> {
                operation.learn(known -> update.apply(held, known));
                execute(decide(() -> proposal.proceed(gateway.trustedTime())));
            }
            case IdempotencyRecords.Resolution.Known _ -> {
                end(RoundEnd.FAILED);
                run.abort(NotApplied.Reason.NO_QUORUM);
            }
            case IdempotencyRecords.Resolution.Missing(var reason) -> {
                end(RoundEnd.FAILED);
                run.abort(reason);
            }
        }
    }

    private void stopWaiting() {
        prepare.cancel();
        configurationPoller.cancel();
        if (waitLimit != null) {
            waitLimit.cancel();
            waitLimit = null;
        }
    }

    private void end(RoundEnd how) {
        stopWaiting();
        watch.ended(how);
        isOver = true;
    }
}
