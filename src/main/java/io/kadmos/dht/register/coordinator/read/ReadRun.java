package io.kadmos.dht.register.coordinator.read;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.event.NodeEvent.Phase;
import io.kadmos.dht.event.NodeEvent.RoundEnd;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.BodyInclusion;
import io.kadmos.dht.message.Request.Query;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.quorum.Fanout;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.register.FailureCause;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.coordinator.read.QuorumRead.Step;
import io.kadmos.dht.register.coordinator.round.Backoff;
import io.kadmos.dht.register.coordinator.round.ConfigurationPoller;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.coordinator.round.FailureDiagnosis;
import io.kadmos.dht.register.coordinator.round.GatewayContext;
import io.kadmos.dht.register.coordinator.round.Permit;
import io.kadmos.dht.register.coordinator.round.PreferredMembers;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;
import io.kadmos.dht.register.coordinator.round.RoundTrace;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.runtime.EventLoop.Timer;

/**
 * Reads a key in one round trip if a quorum agrees, and otherwise asks its caller for an identity round
 * (protocol.md R8, G5). Members return only small bodies. A large body needs a permit and is fetched after a quorum has
 * agreed, so a read of a small value never waits for a permit. While permits are plentiful, the fastest member returns
 * a body of any size with its first response, which saves that round trip. The run reports its result once. Event loop
 * only.
 */
public final class ReadRun {

    /** How often a quorum may disagree because of a write in progress, which an identity round would preempt. */
    private static final int MAX_QUORUM_READS = 3;

    private final GatewayContext gateway;
    private final Key key;
    private final Deadline deadline;
    private final Runnable releaseTurn;
    private final Consumer<Ending> done;
    private final Backoff backoff;
    private final Permit permit;
    private final boolean wantsBody;
    private int quorumReads = 1;
    private @Nullable EarlyBody early;
    /** Only one round requests the body before a quorum agrees, so later rounds do not wait for a large body. */
    private boolean hasAskedEarly;

    /**
     * @param releaseTurn called whenever a response is overdue, and when a round has ended
     */
    public ReadRun(GatewayContext gateway, Key key, Deadline deadline, Runnable releaseTurn, Consumer<Ending> done) {
        this(true, gateway, key, deadline, releaseTurn, done);
    }

    private ReadRun(boolean wantsBody, GatewayContext gateway, Key key, Deadline deadline, Runnable releaseTurn,
            Consumer<Ending> done) {
        this.releaseTurn = releaseTurn;
        this.wantsBody = wantsBody;
        this.gateway = gateway;
        this.key = key;
        this.deadline = deadline;
        this.done = done;
        this.permit = new Permit(gateway.permits());
        this.backoff = new Backoff(gateway.random());
    }

    /** Reads the record that a quorum has accepted, even if it has expired. The body may be missing. */
    public static ReadRun ofHeader(GatewayContext gateway, Key key, Deadline deadline, Consumer<Ending> done) {
        return new ReadRun(false, gateway, key, deadline, () -> {}, done);
    }

    /** The fastest member's response to the early request for the body. It may arrive after the round has ended. */
    private static final class EarlyBody {

        private final Member member;
        private @Nullable CallResult reply;
        private Consumer<CallResult> waiting = _ -> {};

        private EarlyBody(Member member) {
            this.member = member;
        }

        private void onResponse(CallResult result) {
            reply = result;
            waiting.accept(result);
        }

        private void await(Consumer<CallResult> listener) {
            if (reply == null) {
                waiting = listener;
            } else {
                listener.accept(reply);
            }
        }
    }

    /** How a read ended. */
    public sealed interface Ending {

        /** With what a quorum holds, body included if it was asked for. */
        record Agreed(ReplicaValue held) implements Ending {}

        /** A quorum responded without agreement, or the value has expired: an identity round must decide. */
        record NeedsIdentityRound() implements Ending {}

        /** Without a result. */
        record Failed(FailureCause reason) implements Ending {}
    }

    /** Starts the run, which reports its outcome once. */
    public void start() {
        Slot slot = gateway.table().slotOf(key);
        Optional<Configuration> configuration = gateway.table().configuration(slot);
        if (configuration.isEmpty()) {
            finish(new Ending.Failed(NotApplied.Reason.NO_CONFIGURATION));
        } else if (deadline.hasPassed()) {
            finish(new Ending.Failed(NotApplied.Reason.TIMED_OUT));
        } else {
            new Round(slot, configuration.get()).start();
        }
    }

    private void finish(Ending ending) {
        permit.end(done, ending);
    }

    /** One round: one request to a quorum. */
    private final class Round {

        private final SlotEpoch where;
        private final int quorum;
        private final List<Member> members;
        private final QuorumRead read;
        private final Fanout fanout;
        private final RoundTrace.Watch watch;
        private final ConfigurationPoller configurationPoller;
        private @Nullable Timer waitLimit;

        Round(Slot slot, Configuration configuration) {
            this.where = new SlotEpoch(slot, configuration.epoch());
            this.quorum = configuration.quorum();
            this.members = gateway.members().fastestFirst(configuration);
            this.read = new QuorumRead(configuration);
            this.configurationPoller = new ConfigurationPoller(gateway, where, deadline,
                    () -> end(new Step.Disagreement()));
            this.fanout = new Fanout(members, this::ask, this::onResponse, this::overdue);
            this.watch = gateway.rounds().begin(Phase.QUERY);
        }

        void start() {
            fanout.start(quorum, gateway.loop(),
                    gateway.members().hedgeDelay(members.subList(0, quorum), deadline), gateway.members()::hedgeGrace);
        }

        private void overdue() {
            releaseTurn.run();
            configurationPoller.check();
        }

        private void ask(Member member, Consumer<CallResult> ended) {
            // A key that is written without a pause has another record before a separate request could fetch the body.
            boolean isDue = !hasAskedEarly || gateway.members().isSelf(member);
            if (!wantsBody || !isDue || !member.equals(members.getFirst()) || !permit.holdIfSpare()) {
                ask(member, BodyInclusion.IF_SMALL, ended);
                return;
            }
            EarlyBody body = new EarlyBody(member);
            early = body;
            hasAskedEarly = true;
            ask(member, BodyInclusion.ALWAYS, result -> {
                body.onResponse(result);
                ended.accept(result);
            });
        }

        private void ask(Member member, BodyInclusion bodies, Consumer<CallResult> ended) {
            gateway.members().ask(member, new Query(where, key, bodies), deadline.call(), ended);
        }

        private void onResponse(Member member, CallResult result) {
            watch.replied(member, result);
            Step step = result instanceof CallResult.Responded(var response, _)
                    ? read.responded(member, response)
                    : read.failed(member);
            if (step instanceof Step.Wait && (read.sawOlderEpoch() || PreferredMembers.isRefusal(result))) {
                fanout.askAll();
            }
            if (!(step instanceof Step.Wait)) {
                end(step);
            } else if (read.dependsOnlyOn(gateway.members()::isSuspected)) {
                end(new Step.Disagreement());
            } else if (waitLimit == null && (read.hasQuorum() || PreferredMembers.isRefusal(result))) {
                Duration usual = gateway.members().hedgeDelay(members, deadline);
                waitLimit = gateway.loop().schedule(backoff.waitLimit(usual, deadline.remaining()),
                        () -> end(new Step.Disagreement()));
            }
        }

        /**
         * Ends the round without the overdue members. An identity round can decide without them, and only a new round
         * can retry a member that rejected the request.
         */
        private void end(Step step) {
            fanout.cancel();
            configurationPoller.cancel();
            if (waitLimit != null) {
                waitLimit.cancel();
            }
            watch.ended(roundEnd(step));
            execute(step);
            releaseTurn.run();
        }

        private RoundEnd roundEnd(Step step) {
            return switch (step) {
                case Step.Agreed _ -> RoundEnd.SUCCEEDED;
                case Step.Moved _ -> RoundEnd.MOVED;
                case Step.Disagreement(), Step.Wait() -> read.hasQuorum() ? RoundEnd.DISAGREED : RoundEnd.FAILED;
            };
        }

        private void execute(Step step) {
            switch (step) {
                case Step.Wait() -> {}
                case Step.Agreed(var held, var holders) -> agreed(held, holders);
                case Step.Moved(var newer) -> {
                    gateway.table().learn(where.slot(), newer);
                    ReadRun.this.start();
                }
                case Step.Disagreement() -> {
                    if (read.hasQuorum() && quorumReads < MAX_QUORUM_READS && read.sawCurrentEpoch()) {
                        quorumReads++;
                        gateway.loop().schedule(backoff.brief(deadline.remaining()), ReadRun.this::start);
                    } else if (read.hasQuorum()) {
                        finish(new Ending.NeedsIdentityRound());
                    } else {
                        gateway.kademlia().lookUpMembers(where.slot());
                        gateway.diagnosis().lastingCorruption(key, FailureDiagnosis.TIME_TO_REPAIR)
                                .ifPresentOrElse(cause -> finish(new Ending.Failed(cause)), this::retry);
                    }
                }
            }
        }

        private void agreed(ReplicaValue held, Set<Member> holders) {
            if (!wantsBody) {
                finish(new Ending.Agreed(held));
            } else if (held.isExpiredAt(gateway.trustedTime())) {
                finish(new Ending.NeedsIdentityRound());
            } else if (held.hasBody()) {
                finish(new Ending.Agreed(held));
            } else {
                permit.hold(deadline, () -> fetchBody(held, members.stream().filter(holders::contains).toList()),
                        () -> finish(new Ending.Failed(NotApplied.Reason.OVERLOADED)));
            }
        }

        /**
         * Requests the body from the members that hold the agreed record, one at a time. If none of them still holds
         * that record, the read restarts. A member that is already sending the body is not asked again, because large
         * transfers would delay each other.
         */
        private void fetchBody(ReplicaValue agreed, List<Member> holders) {
            EarlyBody sent = early;
            early = null;
            if (sent != null && holders.contains(sent.member)) {
                sent.await(result -> onBodyResponse(result, agreed, holders));
            } else if (holders.isEmpty()) {
                retry();
            } else {
                ask(holders.getFirst(), BodyInclusion.ALWAYS,
                        result -> onBodyResponse(result, agreed, holders.subList(1, holders.size())));
            }
        }

        private void onBodyResponse(CallResult result, ReplicaValue agreed, List<Member> others) {
            if (result instanceof CallResult.Responded(Response.Current(var header, var body, _), _)
                    && body != null && header != null && header.equals(agreed.header())) {
                finish(new Ending.Agreed(new ReplicaValue(header, body)));
            } else if (hasAskedEarly) {
                fetchBody(agreed, others);
            } else { // most likely written while the read waited for its permit: the others have the new value, too
                ReadRun.this.start();
            }
        }

        private void retry() {
            gateway.loop().schedule(backoff.next(deadline.remaining()), ReadRun.this::start);
        }
    }
}
