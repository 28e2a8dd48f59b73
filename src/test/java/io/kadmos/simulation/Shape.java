package io.kadmos.simulation;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.LongFunction;

import io.kadmos.dht.register.gateway.ReceiptCases;
import io.kadmos.dht.register.gateway.SentCases;
import io.kadmos.dht.slot.transfer.StoredLate;
import io.kadmos.dht.slot.transfer.StragglerHandedOver;

/** What the runs of seeds are like: anything, or what makes a certain mistake likely, or a story. */
enum Shape {
    /** Any faults. */
    ORDINARY(run(SimulationOptions::of)),
    /** Any faults, and five copies. */
    FIVE_COPIES(run(SimulationOptions::withFiveCopies)),
    /** Restarts only. */
    RESTARTING(run(SimulationOptions::restarting)),
    /** Restarts only, of which most happen in a later epoch than the first. */
    JOINED_AND_RESTARTING(run(SimulationOptions::joinedAndRestarting)),
    /** Machines come and go. */
    MOVING(run(SimulationOptions::moving)),
    /** A member comes back with an empty disk. */
    NEW_DISK(DiskStories::newDisk),
    /** A member comes back with the disk of an earlier time. */
    ROLLED_BACK(DiskStories::putBackToBeforeAWrite),
    /** A member comes back with the disk of a time when it was alone. */
    ALONE_ONCE(DiskStories::putBackToWhenItWasAlone),
    /** A copy of a running member's disk is started, too. */
    COPIED_WHILE_IT_RUNS(DiskStories::copiedWhileItRuns),
    /** A copy of a member's disk takes its place while it is cut off. */
    REPLACED_BY_A_COPY(DiskStories::replacedByACopyWhileCutOff),
    /** Members forget a decision in a crash. */
    DECREE_LOST(ChangeStories::decreeLost),
    /** Two members want to decide differently at one time. */
    TWO_WILLS(ChangeStories::twoWills),
    /** A newcomer has in its cache what was deleted. */
    WARM_UP_KEPT(ChangeStories::warmUpKept),
    /** A member misses a delete when older ones are forgotten. */
    PRESENT_FORGOTTEN(ChangeStories::presentForgotten),
    /** A member is gone when another one is about to be replaced, and so is the newcomer a little later. */
    GONE_BEFORE_A_CHANGE(ChangeStories::goneBeforeAChange),
    /** Other members are proposed before most of the present ones have taken over. */
    CHANGE_BEFORE_THE_TAKEOVER(ChangeStories::changeBeforeTheTakeover),
    /** The disk of a newcomer is lost when it has just been decided upon. */
    NEWCOMER_LOST(ChangeStories::newcomerLost),
    /** A newcomer leaves before it hears that it was decided upon. */
    NEWCOMER_GONE(ChangeStories::newcomerGone),
    /** A newcomer drains while the only member, which has decided upon it, is down. */
    NEWCOMER_UNTOLD(ChangeStories::newcomerUntold),
    /** Two members take each other for lost, and each of them sees a newcomer. */
    TWO_HALVES(ChangeStories::twoHalves),
    /** Of those that accepted a write only one survives a disaster. */
    KEPT_BY_ONE_SURVIVOR(RecoveryStories::keptByOneSurvivor),
    /** A gateway tries again what was deleted. */
    LATE_RETRY(RetryStories::lateRetry),
    /** A gateway tries again what many others wrote over. */
    RETRY_BEHIND_OTHERS(RetryStories::retryBehindOthers),
    /** A write refers to what followed the write before which it waits. */
    SEEN_BEFORE_IT_CAME(RetryStories::seenBeforeItCame),
    /** A gateway makes room in a record that only one member holds. */
    RECEIPT_OF_A_STRAGGLER(rare("a write that was never chosen has a receipt", ReceiptCases::receiptOfAStraggler)),
    /** A write is applied and forgotten between two rounds of its retry. */
    APPLIED_BETWEEN_ROUNDS(rare("a write is applied twice", ReceiptCases::appliedBetweenTwoRounds)),
    /** The only member that has accepted a write is not among those that answer its next round. */
    ACCEPTED_BY_ANOTHER(rare("a write that may yet be applied has failed", SentCases::acceptedByAnother)),
    /** A gateway is started again, and its clock is where it was before. */
    CLOCK_SET_BACK(RetryStories::clockSetBack),
    /** A process with the secret claims that it is a thousand years later. */
    READING_FROM_THE_FUTURE(ClockStories::readingFromTheFuture),
    /** A node joins a cluster whose clocks were years ahead and have been set right. */
    CLUSTER_SET_BACK(ClockStories::clusterSetBack),
    /** A node is started again, and its clock is years ahead. */
    NODE_YEARS_AHEAD(ClockStories::nodeYearsAhead),
    /** A clock is hours ahead, and its node sweeps. */
    SWEPT_BY_A_WRONG_CLOCK(LeaseStories::sweptByAWrongClock),
    /** A clock is hours behind, and its node is asked for a lease. */
    LEASED_BY_A_WRONG_CLOCK(LeaseStories::leasedByAWrongClock),
    /** All clocks step by hours at one time. */
    ALL_CLOCKS_STEP(LeaseStories::allClocksStep),
    /** A promise is forgotten in a restart while two gateways write. */
    PROMISE_LOST_IN_A_RESTART(RivalStory::forgottenInARestart),
    /** A promise is forgotten with a damaged row while two gateways write. */
    PROMISE_LOST_WITH_A_ROW(RivalStory::forgottenWithADamagedRow),
    /** A client reads what only a few members hold of an older epoch. */
    STRAGGLER_READ(StragglerStory::readWhereItIs),
    /** A majority of the new epoch denies what a few members hold of an older one. */
    STRAGGLER_DENIED(StragglerStory::deniedWhereItIsNot),
    /** One member hands over what another one lacks since an older epoch. */
    STRAGGLER_HANDED_OVER(Shape::stragglerHandedOver),
    /** A record comes to a transfer that is over. */
    STORED_LATE(rare("an old record takes the place of a newer one", StoredLate::replacesANewerOne)),
    /** All who could tell a follower of a write have forgotten it. */
    FORGOTTEN_BY_ALL_MEMBERS(FollowingStories::forgottenByAllMembers),
    /** A follower is told of a write by the only member that has accepted it. */
    TOLD_BY_ONE_MEMBER(FollowingStories::toldByOneMember),
    /** A write is accepted long after its ballot was drawn. */
    ACCEPTED_LATE(FollowingStories::acceptedLate),
    /** The initiator loses its disk when it has decided. */
    TWO_INITIATORS(InitiatorStory::lateOffer);

    /** Immutable, which its type does not say. */
    @SuppressWarnings("ImmutableEnumChecker")
    private final LongFunction<Ending> endings;

    Shape(LongFunction<Ending> endings) {
        this.endings = endings;
    }

    private static LongFunction<Ending> run(LongFunction<SimulationOptions> options) {
        return seed -> ending(new Simulation(options.apply(seed)).run().findings());
    }

    /** A run of which only a check was given up, because it took too long, proves nothing. */
    private static Ending ending(List<String> findings) {
        String what = String.join("\n", findings);
        if (findings.isEmpty()) {
            return Ending.HELD;
        }
        return findings.stream().allMatch(finding -> finding.contains(Simulation.NOT_CHECKED))
                ? Ending.didNotHappen(what)
                : Ending.contradiction(what);
    }

    /** A few classes alone, in a state to which a whole cluster comes only by a chain of rare faults. */
    private static LongFunction<Ending> rare(String wrong, LongFunction<Optional<Boolean>> isWrong) {
        return seed -> isWrong.apply(seed).map(is -> is ? Ending.contradiction(wrong) : Ending.HELD)
                .orElseGet(() -> Ending.didNotHappen("it comes to the question whether " + wrong));
    }

    private static Ending stragglerHandedOver(long seed) {
        OptionalInt survivors = StragglerHandedOver.survivors(seed);
        if (survivors.isEmpty()) {
            return Ending.didNotHappen("the merge of two of three members ends");
        }
        return survivors.getAsInt() == 0
                ? Ending.HELD
                : Ending.contradiction("a row of epoch 1 survives epoch 2, of which a member does not have it");
    }

    /** How the run of a seed ends. */
    Ending ending(long seed) {
        return endings.apply(seed);
    }
}
