package io.kadmos.dht.register.coordinator.write;

import static io.kadmos.dht.runtime.Invariants.check;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.message.BodyInclusion;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.RowBallot;
import io.kadmos.dht.quorum.Votes;
import io.kadmos.dht.record.AppliedOp;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.TransactionLock;
import io.kadmos.dht.record.TrustedTime;
import io.kadmos.dht.register.coordinator.round.ReplicaValue;
import io.kadmos.dht.register.coordinator.write.RegisterOperation.Result;

/**
 * The proposer side of CASPaxos (Rystsov 2018): one round of an operation at one ballot. A quorum promises, the
 * operation is applied to the newest record among the promises, and a quorum accepts (protocol.md R7, C1). Pure: it
 * takes the members' responses and returns the next step.
 * {@link ProposalRound} passes it no responses after the round has ended. Event loop only.
 */
final class Proposal {

    private final RegisterOperation operation;
    private final Configuration configuration;
    private final Ballot ballot;
    private final List<ReplicaValue> promised = new ArrayList<>();
    /** The votes of the current phase. */
    private Votes votes;
    /** Whether a member has rejected the request of the current phase. */
    private boolean isRefused;
    private boolean full;
    private boolean wasAbsent;
    /** The highest ballot that a member returned with a rejection. */
    private @Nullable Ballot preempted;
    private Phase phase = new Phase.Preparing(null);

    /** How far the round has come. It passes through the phases in this order, and never returns to one. */
    sealed interface Phase {

        /**
         * The round collects promises.
         *
         * @param early null unless an early ACCEPT was sent
         */
        record Preparing(@Nullable EarlyAccept early) implements Phase {}

        /** A quorum has promised. The operation may need other registers before it proposes a record. */
        record Deciding(Promises promises) implements Phase {}

        /**
         * The round collects acceptances of its only record.
         *
         * @param result the result once a quorum has accepted
         * @param isEarly whether the record is that of the early ACCEPT
         */
        record Accepting(Promises promises, Result result, boolean isEarly) implements Phase {}
    }

    Proposal(RegisterOperation operation, Configuration configuration, Ballot ballot) {
        assert ballot.epoch() == configuration.epoch() : "a ballot belongs to the epoch of its members (C3)";
        this.operation = operation;
        this.configuration = configuration;
        this.ballot = ballot;
        this.votes = operation.promisesNeeded(configuration);
    }

    /** The next step, given the responses so far. */
    sealed interface Step {

        /** The round needs more responses. */
        record Wait() implements Step {}

        /** A quorum has promised: ask every member to accept this record. */
        record Accept(StoredRecord record) implements Step {}

        /**
         * The round succeeded.
         *
         * @param durable how many members have promised or accepted, in the phase that ended the round
         */
        record Done(Result result, int durable) implements Step {}

        /** The round was preempted: no quorum is possible at this ballot. Holds the highest ballot promised instead. */
        record Preempted(Ballot by) implements Step {}

        /** The far member should be asked to accept a record although only the near one has promised. */
        record AcceptEarly(EarlyAccept early) implements Step {}

        /** The early ACCEPT is outdated and cannot be withdrawn: run another round at once. */
        record Restart() implements Step {}

        /** No quorum is possible, and no member returned a higher ballot. */
        record NoQuorum() implements Step {}

        /** The gateway must run another round in which members return bodies of any size. */
        record NeedsBody() implements Step {}

        /** The slot has a newer configuration. */
        record Moved(ConfigurationTransition newer) implements Step {}

        /** The round proposed nothing, because a disk is above its high watermark. */
        record Full() implements Step {}

        /** The round proposed nothing, because it cannot start a TTL (protocol.md R20). */
        record NoTrustedTime() implements Step {}

        /** The newest record does not show whether the mutation was applied (protocol.md R12). */
        record Untraceable() implements Step {}

        /** Read the idempotency record of this write, then continue. */
        record FindIdempotencyRecord(OpId op) implements Step {}

        /** Read the register of this guard, and continue if the guard holds. */
        record CheckGuard(CommitGuard guard) implements Step {}

        /** Store an idempotency record for this write, then continue. */
        record WriteIdempotencyRecord(AppliedOp applied) implements Step {}
    }

    /** Processes a member's response to PREPARE. */
    Step onPrepareResponse(Member member, Response response, TrustedTime now) {
        if (!(phase instanceof Phase.Preparing(var early))) {
            return new Step.Wait();
        }
        return switch (response) {
            case Response.Promised promise -> {
                full |= promise.full();
                wasAbsent |= promise.wasAbsent();
                ReplicaValue held = new ReplicaValue(promise.header(), promise.body());
                yield early == null
                        ? promised(member, List.of(held), now)
                        : promisedAfter(early, member, held, early.judge(member, promise), now);
            }
            case Response.Corrupt() when operation.discardsCorruptRows() -> promised(member, List.of(), now);
            default -> refusal(member, response);
        };
    }

    /**
     * Processes a response to PREPARE that arrives in the middle phase. A gateway's own member promises first, and then
     * rejects the ACCEPT of the preceding round. Only the other members show that its record is chosen
     * (protocol.md R29).
     */
    void onLateResponse(Member member, Response response) {
        if (phase instanceof Phase.Deciding(var promises) && response instanceof Response.Promised late
                && votes.grant(member)) {
            phase = new Phase.Deciding(
                    promises.including(new ReplicaValue(late.header(), late.body()), ballot.epoch()));
        }
    }

    /**
     * Counts a promise, and decides once a quorum has promised. A discarded row is ignored: counted as absent, it would
     * outrank intact records of earlier epochs.
     */
    private Step promised(Member member, List<ReplicaValue> held, TrustedTime now) {
        if (!votes.grant(member)) {
            return new Step.Wait();
        }
        promised.addAll(held);
        if (!votes.isWon()) {
            return new Step.Wait();
        }
        endFirstPhase(new Promises(promised.isEmpty() ? List.of(ReplicaValue.NOTHING) : promised, full, wasAbsent));
        return proceed(now);
    }

    private void endFirstPhase(Promises promises) {
        check(phase instanceof Phase.Preparing, "the first phase of a round ends once (R7)");
        check(operation.skipsPrepare() || votes.granted() >= configuration.quorum(),
                "a round decides only after a quorum has promised (R7)");
        assert promises.held().stream().noneMatch(each -> promises.newest(ballot.epoch()).accepted(ballot.epoch())
                .isBelow(each.accepted(ballot.epoch()))) : "a round builds on the promise with the highest ballot (R7)";
        phase = new Phase.Deciding(promises);
    }

    /**
     * Builds a record on the only response so far, if that is a promise and the value is not large (protocol.md R27).
     */
    Step proposeEarly(Member far, List<RowBallot> requiredRows, TrustedTime now) {
        if (promised.size() != 1 || full) {
            return new Step.Wait();
        }
        check(phase instanceof Phase.Preparing(var sent) && sent == null,
                "a round sends one early ACCEPT, in its first phase (R27)");
        // A withdrawal makes the operation forget every ACCEPT that it has sent.
        check(!operation.isSent(), "an early ACCEPT is the first ACCEPT of its operation (R27)");
        Decision.Propose proposal = operation.decideEarly(new Promises(promised, false), ballot, now).orElse(null);
        if (proposal == null || proposal.record().body().value().length() > BodyInclusion.MEDIUM_BYTES) {
            operation.withdrawEarlyAccept();
            return new Step.Wait();
        }
        EarlyAccept early = new EarlyAccept(far, promised.getFirst(), proposal, requiredRows);
        phase = new Phase.Preparing(early);
        return new Step.AcceptEarly(early);
    }

    /** Processes the response to the early ACCEPT. Only an acceptance proves anything: it implies the promise. */
    Step onEarlyResponse(Response response, TrustedTime now) {
        return phase instanceof Phase.Preparing(var early) && early != null && response instanceof Response.Accepted
                ? promisedAfter(early, early.far(), early.basis(), EarlyAccept.Verdict.CONFIRMED, now)
                : new Step.Wait();
    }

    /** Begins with the second phase, for an operation whose record does not depend on the promises. */
    Step skipPrepare(TrustedTime now) {
        endFirstPhase(new Promises(List.of(ReplicaValue.NOTHING), false));
        return proceed(now);
    }

    /**
     * Begins with the second phase, at the ballot directly above a record, or on an unused key (protocol.md X13). The
     * record may have been replaced since, so it counts as unchosen, and only an accepted proposal has a result.
     *
     * @param hlc an unused timestamp, because the ballot has that of its predecessor, and so would the version
     */
    Step follow(ReplicaValue predecessor, long hlc, TrustedTime now) {
        RecordHeader header = predecessor.header();
        check(header == null || ballot.equals(header.accepted().successor()),
                "a round without a PREPARE has the ballot directly above its predecessor (X13)");
        phase = new Phase.Deciding(header == null
                ? new Promises(List.of(predecessor), false)
                : Promises.ofUnchosen(predecessor.record(header.accepted())));
        Decision decision = operation instanceof Write write
                ? write.decideWith(promises(), ballot, hlc, now)
                : operation.decide(promises(), ballot, now);
        return decision instanceof Decision.Propose proposal ? accept(proposal, false) : new Step.Restart();
    }

    /** What the quorum has promised. The first phase must have ended. */
    Promises promises() {
        return switch (phase) {
            case Phase.Preparing _ -> throw new IllegalStateException("no quorum has promised yet");
            case Phase.Deciding(var promises) -> promises;
            case Phase.Accepting accepting -> accepting.promises();
        };
    }

    /** Whether the record of the second phase is that of the early ACCEPT. */
    boolean continuesEarlyAccept() {
        return phase instanceof Phase.Accepting accepting && accepting.isEarly();
    }

    private Step promisedAfter(EarlyAccept sent, Member member, ReplicaValue held, EarlyAccept.Verdict verdict,
            TrustedTime now) {
        if (!votes.grant(member)) {
            return new Step.Wait();
        }
        endFirstPhase(new Promises(List.of(sent.basis(), held), full));
        return switch (verdict) {
            case CONFIRMED -> accept(sent.proposal(), true);
            case WITHDRAWN -> {
                operation.withdrawEarlyAccept();
                yield proceed(now);
            }
            case UNDECIDED -> new Step.Restart();
        };
    }

    private Step accept(Decision.Propose proposal, boolean isEarly) {
        check(proposal.record().accepted().equals(ballot), "a round proposes at its own ballot (R1)");
        assert !(proposal.result() instanceof Result.Done) || operation.isSent()
                : "a write counts as sent before its ACCEPT leaves (R13)";
        assert keepsLock(proposal.record()) : "only the round that finishes a transaction removes its lock (X3)";
        phase = new Phase.Accepting(promises(), proposal.result(), isEarly);
        votes = Votes.of(configuration);
        isRefused = false;
        return new Step.Accept(proposal.record());
    }

    private boolean keepsLock(StoredRecord proposed) {
        TransactionLock lock = promises().newest(ballot.epoch()).lock();
        return lock == null || lock.equals(proposed.header().lock()) || operation.mayRemove(lock);
    }

    /**
     * Whether the record that this round proposes discards a value because a member has no row for the key. A plain
     * put or delete would have replaced the value anyway.
     */
    boolean discardsValue() {
        return !operation.ignoresOldValue() && promises().discardValue(ballot.epoch());
    }

    /** Processes a member's response to ACCEPT. */
    Step onAcceptResponse(Member member, Response response) {
        if (!(phase instanceof Phase.Accepting accepting)) {
            throw new IllegalStateException("no ACCEPT has been sent yet");
        }
        return switch (response) {
            case Response.Accepted() -> {
                votes.grant(member);
                assert !votes.isWon() || votes.granting().size() >= configuration.quorum()
                        : "a record is chosen when a quorum of distinct members has accepted it (C1)";
                yield votes.isWon() ? new Step.Done(accepting.result(), votes.granted()) : new Step.Wait();
            }
            default -> refusal(member, response);
        };
    }

    /** Records that a member did not respond in the current phase. */
    Step failed(Member member) {
        votes.deny(member);
        return again();
    }

    /** Records that a member rejected the request of the current phase, but may serve another round. */
    Step refused(Member member) {
        isRefused |= votes.deny(member);
        return again();
    }

    /**
     * Records that the missing responses are overdue. If a member has rejected the request, the round fails, because
     * only a new round can ask that member again.
     */
    Step overdue() {
        return isRefused ? lost() : new Step.Wait();
    }

    /**
     * Lets the operation decide: when a quorum has promised, and again after another register was read or written. If
     * the promises have lapsed by then, ACCEPT is rejected.
     */
    Step proceed(TrustedTime now) {
        check(phase instanceof Phase.Deciding, "a ballot carries one record, which follows the promises (R1)");
        return switch (operation.decide(promises(), ballot, now)) {
            case Decision.Propose proposal -> accept(proposal, false);
            case Decision.Resolution(var result) -> resolved(result);
            case Decision.NeedsBody() -> new Step.NeedsBody();
            case Decision.Full() -> new Step.Full();
            case Decision.NoTrustedTime() -> new Step.NoTrustedTime();
            case Decision.Untraceable() -> new Step.Untraceable();
            case Decision.FindIdempotencyRecord(var op) -> new Step.FindIdempotencyRecord(op);
            case Decision.CheckGuard(var guard) -> new Step.CheckGuard(guard);
            case Decision.WriteIdempotencyRecord(var applied) -> new Step.WriteIdempotencyRecord(applied);
        };
    }

    private Step resolved(Result result) {
        assert !operation.isSent() || !(result instanceof Result.Failed || result instanceof Result.Refused)
                : "a write that was sent fails only through a record that outranks its ACCEPT (R10)";
        return new Step.Done(result, votes.granted());
    }

    private Step refusal(Member member, Response response) {
        isRefused |= votes.deny(member);
        return switch (response) {
            case Response.WrongEpoch(var newer) when newer.isAfter(configuration.epoch()) -> new Step.Moved(newer);
            case Response.Preempted(var higher) -> {
                preempted = preempted == null ? higher : Ballot.max(preempted, higher);
                yield again();
            }
            default -> again();
        };
    }

    private Step again() {
        return votes.isLost() ? lost() : new Step.Wait();
    }

    private Step lost() {
        return preempted == null ? new Step.NoQuorum() : new Step.Preempted(preempted);
    }
}
