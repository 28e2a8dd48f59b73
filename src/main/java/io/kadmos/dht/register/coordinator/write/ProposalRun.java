package io.kadmos.dht.register.coordinator.write;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.event.NodeEvent;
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
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.coordinator.read.ReadRun;
import io.kadmos.dht.register.coordinator.round.Backoff;
import io.kadmos.dht.register.coordinator.round.ConfigurationPoller;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.coordinator.round.GatewayContext;
import io.kadmos.dht.register.coordinator.round.Permit;
import io.kadmos.dht.register.coordinator.round.PreferredMembers;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;
import io.kadmos.dht.register.coordinator.round.RoundTrace;
import io.kadmos.dht.register.coordinator.write.Operation.Result;
import io.kadmos.dht.register.coordinator.write.Proposal.Step;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.runtime.EventLoop.Timer;
import io.kadmos.dht.slot.DiscardedValues;

/**
 * Runs CASPaxos rounds for one operation until a round succeeds or the deadline passes, and reports the result once.
 *
 * <p>
 * The work is split three ways. The {@link Operation} decides what to propose, and keeps what must be remembered
 * between rounds. A {@link Proposal} counts the votes of one round and does no I/O. This class sends the requests, runs
 * the timers and decides when to retry. Each round takes a new ballot and the latest known configuration. PREPARE goes
 * to the fastest quorum first, and to the other members if needed. ACCEPT goes to all members.
 *
 * <p>
 * What follows an unfinished round depends on the cause:
 *
 * <ul>
 * <li>Preempted by a higher ballot: retry after a short delay, because the replicas queue competing rounds
 * (protocol.md R23). Large values use exponential backoff instead. A write that has already sent an ACCEPT first reads
 * the key, since the other proposer may have completed it.
 * <li>No quorum: look up the slot, which may have moved, and retry with exponential backoff.
 * <li>Full disk: retry after a pause while garbage is being freed (protocol.md S2).
 * <li>Newer configuration: retry immediately with the new members.
 * <li>Large body needed: acquire a memory permit, and retry with bodies included in the promises.
 * </ul>
 *
 * <p>
 * The critical invariant concerns failure. Once an ACCEPT carries the mutation, a single replica may hold it, and any
 * later proposer may complete it, even after this run has ended. So a run that fails reports {@link Ending.NothingDone}
 * only if no round has decided to send such an ACCEPT, and {@link Ending.Uncertain} otherwise (protocol.md R13). Event
 * loop only.
 */
public final class ProposalRun {

    private static final Duration SUSPICION_POLL = Duration.ofMillis(100);
    private static final Duration SPACE_PAUSE = Duration.ofMillis(200);

    private final GatewayContext gateway;
    private final Key key;
    private final Operation operation;
    private final Deadline deadline;
    private final Consumer<Ending> done;
    private final Backoff backoff;
    private final Permit permit;
    private Bodies bodies = Bodies.IF_SMALL;
    private @Nullable Round current;
    /** Null unless the next round may try an early ACCEPT, which only the first one does. */
    private @Nullable EarlyWrites earlyWrites;
    private Runnable contended = () -> {};
    /** How the early ACCEPT has gone so far; null if none was sent. */
    private @Nullable EarlyEnd earlyEnd;

    public ProposalRun(GatewayContext gateway, Key key, Operation operation, Deadline deadline, Consumer<Ending> done) {
        this.gateway = gateway;
        this.key = key;
        this.operation = operation;
        this.deadline = deadline;
        this.done = done;
        this.permit = new Permit(gateway.permits());
        this.backoff = new Backoff(gateway.random());
    }

    /** How a run ended. */
    public sealed interface Ending {

        /**
         * With a result.
         *
         * @param durable how many members have confirmed it
         * @param replicas how many members the configuration has
         * @param seen null if the run did not determine the key's version
         */
        record Succeeded(Result result, int durable, int replicas, @Nullable Seen seen) implements Ending {}

        /** Without a result. The operation was not applied and never will be. */
        record NothingDone(NotApplied.Reason reason) implements Ending {}

        /** Without a result. The mutation may have been applied, or may be applied later. */
        record Uncertain() implements Ending {}
    }

    /**
     * What a successful run observed about the key.
     *
     * @param version the key's version at some moment of the run; empty for no value
     * @param since an uptime before that moment
     */
    record Seen(Optional<Version> version, Duration since) {}

    public void start() {
        attempt();
    }

    /** Like {@link #start}, with an early ACCEPT if the operation and the members allow one (protocol.md R27). */
    public void start(EarlyWrites policy) {
        earlyWrites = policy;
        contended = () -> policy.contended(key, gateway.loop().uptime());
        attempt();
    }

    private void end(Ending ending) {
        if (earlyEnd != null) {
            gateway.events().accept(new NodeEvent.EarlyAcceptEnded(
                    earlyEnd == EarlyEnd.UNKNOWN && !(ending instanceof Ending.Uncertain)
                            ? EarlyEnd.FALLBACK
                            : earlyEnd));
        }
        permit.end(done, ending);
    }

    private void askForBodies() {
        bodies = Bodies.ALWAYS;
        permit.hold(deadline, this::attempt, () -> abort(NotApplied.Reason.OVERLOADED));
    }

    private void attempt() {
        Slot slot = gateway.table().slotOf(key);
        Optional<Configuration> configuration = gateway.table().configuration(slot);
        if (configuration.isEmpty()) {
            abort(NotApplied.Reason.NO_CONFIGURATION);
        } else if (deadline.hasPassed()) {
            abort(NotApplied.Reason.NO_QUORUM);
        } else {
            current = new Round(slot, configuration.get());
            current.prepare();
        }
    }

    private void retryWithBackoff() {
        if (deadline.hasPassed()) {
            abort(NotApplied.Reason.NO_QUORUM);
        } else {
            gateway.loop().schedule(backoff.next(deadline.remaining()), this::attempt);
        }
    }

    /**
     * Handles preemption by another gateway. The next round queues after that gateway at the members (protocol.md R23).
     * First, this run checks whether another proposer has completed or superseded its write, because later the history
     * may no longer show that (protocol.md R12). Rounds with a large value take longer than members reserve for a turn,
     * so they back off exponentially.
     */
    private void preempted(Configuration configuration, boolean isLarge) {
        contended.run();
        Runnable next = isLarge ? this::retryAfterLargeRound : this::retrySoon;
        if (!(operation instanceof Write write) || !write.isSent()) {
            next.run();
            return;
        }
        ReadRun.ofHeader(gateway, key, deadline, ending -> {
            Optional<Result> result = Optional.empty();
            if (ending instanceof ReadRun.Ending.Agreed(var held)) {
                write.learnChosen(held);
                result = write.resultIn(held);
            }
            result.ifPresentOrElse(known -> end(new Ending.Succeeded(known, configuration.quorum(),
                    configuration.members().size(), null)), next);
        }).start();
    }

    /** Leaves time for the last round, so that the client gets the full disk as the cause, and no timeout. */
    private void awaitSpace() {
        if (gateway.members().space().isBeingFreed() && deadline.share(3).compareTo(SPACE_PAUSE) > 0) {
            gateway.loop().schedule(SPACE_PAUSE, this::attempt);
        } else {
            abort(NotApplied.Reason.STORAGE_FULL);
        }
    }

    private void retryAfterLargeRound() {
        gateway.loop().schedule(backoff.afterLargeRound(deadline.remaining()), this::attempt);
    }

    private void retrySoon() {
        gateway.loop().schedule(backoff.brief(deadline.remaining()), this::attempt);
    }

    private void abort(NotApplied.Reason reason) {
        end(operation.isSent() ? new Ending.Uncertain() : new Ending.NothingDone(reason));
    }

    /** One round: a proposal and its requests to the members. */
    private final class Round {

        private final SlotEpoch where;
        private final Configuration configuration;
        private final Ballot ballot;
        private final Proposal proposal;
        private final List<Member> members;
        private final Fanout prepare;
        private final ConfigurationPoller configurationPoller;
        private final Duration began = gateway.loop().uptime();
        private boolean hasProposed;
        private @Nullable EarlyCall early;
        private @Nullable Timer waitLimit;
        private @Nullable Seen seen;
        /** Whether the requests or responses of the current phase may carry a large value. */
        private boolean isLarge = bodies == Bodies.ALWAYS;
        /** The observer of the current phase. */
        private RoundTrace.Watch watch;

        Round(Slot slot, Configuration configuration) {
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

        void prepare() {
            if (operation instanceof Write write) {
                write.endEarlyIf(() -> gateway.members().canEndRound(prepare.asked()));
            }
            EarlyWrites policy = earlyWrites;
            earlyWrites = null;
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
            if (current == this && prepare.asked().size() < configuration.quorum()) {
                askQuorum();
                execute(decide(() -> proposal.proposeEarly(members.get(1), key.length(), gateway.trustedTime())));
            }
        }

        private void acceptEarly(EarlyAccept sent) {
            earlyEnd = EarlyEnd.UNKNOWN;
            early = new EarlyCall(gateway, sent.far(),
                    new AcceptIf(where, key, sent.basisBallot(), sent.proposal().record()), deadline, result -> {
                        if (current == this && result instanceof CallResult.Responded(var response, _)) {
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
                ProposalRun.this.end(new Ending.Uncertain());
                throw bug;
            }
        }

        /**
         * After a rejection, limits the wait for the other members, since one of them may never respond. The limit
         * grows with each round, because a large value or a slow disk takes longer than a usual response.
         */
        private void waitIfRefused(Member member, CallResult result) {
            if (current == this && waitLimit == null && PreferredMembers.isRefusal(result)) {
                Duration usual = gateway.members().hedgeDelay(members, deadline);
                waitLimit = gateway.loop().schedule(backoff.waitLimit(usual, deadline.remaining()),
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

        private void moved() {
            end(RoundEnd.MOVED);
            attempt();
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
            earlyEnd = earlyEnd == null ? null : EarlyEnd.FALLBACK;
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
            if (current == this) {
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
                case Step.Restart() -> {
                    end(RoundEnd.FAILED);
                    attempt();
                }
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
                    attempt();
                }
                case Step.Done(var result, var durable) -> succeed(result, durable);
                case Step.Preempted(var by) -> {
                    end(RoundEnd.FAILED);
                    gateway.clock().observe(by.hlc());
                    preempted(configuration, isLarge);
                }
                case Step.NoQuorum() -> {
                    end(RoundEnd.FAILED);
                    gateway.kademlia().lookUpMembers(where.slot());
                    retryWithBackoff();
                }
                case Step.NeedsBody() -> {
                    end(RoundEnd.SUCCEEDED);
                    askForBodies();
                }
                case Step.Moved(var newer) -> {
                    end(RoundEnd.MOVED);
                    gateway.table().learn(where.slot(), newer);
                    attempt();
                }
                case Step.Full() -> {
                    end(RoundEnd.SUCCEEDED);
                    awaitSpace();
                }
                case Step.Untraceable() -> {
                    end(RoundEnd.SUCCEEDED);
                    ProposalRun.this.end(new Ending.Uncertain());
                }
            }
        }

        private void succeed(Result result, int durable) {
            end(RoundEnd.SUCCEEDED);
            if (early != null && hasProposed) {
                if (early.hasFailed()) {
                    contended.run();
                } else {
                    earlyEnd = EarlyEnd.ACCEPTED;
                }
            }
            if (!hasProposed && gateway.members().canEndRound(prepare.asked())) {
                // If this request is lost, the member ends the turn after its time limit.
                EndRound request = new EndRound(where, key, ballot);
                prepare.asked().forEach(member -> gateway.members().ask(member, request, deadline.call(), _ -> {}));
                seen = result instanceof Result.Failed(var version) ? new Seen(version, began) : null;
            }
            ProposalRun.this.end(new Ending.Succeeded(result, durable, configuration.members().size(), seen));
        }

        private void checkGuard(CommitGuard guard) {
            idempotencyRecords().read(guard.key(), reply -> {
                if (reply instanceof IdempotencyRecords.Resolution.Known(var held)) {
                    if (!guard.expected().equals(held.body())) {
                        end(RoundEnd.FAILED);
                        abort(NotApplied.Reason.UPLOAD_CLOSED);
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
                    abort(NotApplied.Reason.NO_QUORUM);
                }
                case IdempotencyRecords.Resolution.Missing(var reason) -> {
                    end(RoundEnd.FAILED);
                    abort(reason);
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
            current = null;
        }
    }
}
