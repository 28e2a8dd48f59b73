package io.kadmos.simulation;

import java.util.List;
import java.util.stream.Stream;

/**
 * The protocol broken on purpose: the runs in which it shows, a class in the tests, and the methods for which that
 * class stands in. A simulator that does not catch these mistakes would not catch real ones.
 */
enum Mutant {
    /** A read answers with the newest record of a quorum that disagrees. */
    READ_WITHOUT_IDENTITY_ROUND(Shape.ORDINARY, "register.gateway.ReadWithoutIdentityRoundMutant",
            "register.gateway.QuorumRead#responded"),
    /** A replica accepts what it promised not to. */
    PROMISE_IGNORED(Shape.ORDINARY, "register.replica.PromiseIgnoredMutant", "register.replica.Acceptor#accept"),
    /** A gateway does not recognise its own write. */
    OP_IDS_IGNORED(Shape.ORDINARY, "register.gateway.OpIdsIgnoredMutant", "record.WriteHistory#find",
            "register.gateway.Write#isUntraceable"),
    /** A gateway applies a write again although the record may only have forgotten it. */
    GUARD_OFF(Shape.RETRY_BEHIND_OTHERS, "register.gateway.GuardOffMutant", "register.gateway.Write#isUntraceable"),
    /** A gateway believes too early that an ACCEPT cannot take effect any more. */
    LEFT_BEHIND_TOO_EARLY(Shape.ORDINARY, "register.gateway.LeftBehindTooEarlyMutant",
            "register.gateway.Write#isLeftBehindBy"),
    /** A condition is judged by what the key held before the write came. */
    SEEN_BEFORE(Shape.SEEN_BEFORE_IT_CAME, "register.gateway.SeenBeforeMutant", "register.gateway.KeyQueues#hasWaited"),
    /** A record forgets a keyed write of which there is no receipt. */
    RECEIPT_SKIPPED(Shape.ORDINARY, "register.gateway.ReceiptSkippedMutant", "register.gateway.Write#needsReceipt"),
    /** A write that was never chosen has a receipt. */
    RECEIPT_TOO_EARLY(Shape.RECEIPT_OF_A_STRAGGLER, "register.gateway.ReceiptTooEarlyMutant",
            "register.gateway.Promises#areChosen"),
    /** What a gateway learned of receipts in one round counts in all later ones. */
    RECEIPT_SOUGHT_ONCE(Shape.APPLIED_BETWEEN_ROUNDS, "register.gateway.ReceiptSoughtOnceMutant",
            "register.gateway.KnownIdempotencyRecords#isSoughtIn"),
    /** A gateway answers that a condition failed without an identity round. */
    FAILED_FROM_PREPARE_ALONE(Shape.ORDINARY, "register.gateway.FailedFromPrepareAloneMutant",
            "register.gateway.Write#decide"),
    /** A gateway overlooks that an ACCEPT of its own is out when it finds nothing. */
    OWN_ACCEPT_OVERLOOKED(Shape.ACCEPTED_BY_ANOTHER, "register.gateway.OwnAcceptOverlookedMutant",
            "register.gateway.Write#decide"),
    /** A replica confirms what is not durable yet. */
    ANSWER_BEFORE_DURABLE(Shape.ORDINARY, "storage.AnswerBeforeDurableMutant", "storage.Rows#store"),
    /** Promises are forgotten by a restart. */
    CEILING_FORGOTTEN(Shape.RESTARTING, "storage.CeilingForgottenMutant", "storage.NodeMetadata#promiseCeiling"),
    /** A damaged row counts as never written. */
    DAMAGE_READ_AS_ABSENT(Shape.ORDINARY, "storage.DamageReadAsAbsentMutant", "storage.Row#damaged"),
    /** A damaged row accepts any ballot, as if it had promised nothing. */
    DAMAGED_WITHOUT_PROMISE(Shape.PROMISE_LOST_WITH_A_ROW, "storage.DamagedWithoutPromiseMutant",
            "storage.Row#damaged"),
    /** An absent key counts as accepted at the least ballot there is, in any epoch. */
    ABSENT_AT_ZERO(Shape.STRAGGLER_DENIED, "record.AbsentAtZeroMutant", "record.Ballot#absentIn"),
    /** A value whose time is over is accepted again by a write whose condition failed. */
    EXPIRED_KEPT_BY_FAILED_CONDITION(Shape.ORDINARY, "register.gateway.ExpiredKeptMutant",
            "register.gateway.Write#decide"),
    /** A sealed replica answers in the epoch whose rows it hands over. */
    SEAL_IGNORED(Shape.ORDINARY, "slot.SealIgnoredMutant", "slot.SlotTable#refusal"),
    /** A next member takes over what one present member holds, without a majority. */
    TRANSFER_FROM_ONE(Shape.MOVING, "slot.transfer.TransferFromOneMutant", "slot.transfer.TakeoverMerge#add"),
    /** A row survives a takeover although it is older than the absence that another member reports. */
    ABSENCE_IGNORED(Shape.STRAGGLER_HANDED_OVER, "slot.transfer.AbsenceIgnoredMutant",
            "slot.transfer.TakeoverMerge#merged"),
    /** Rows of a warm-up that no takeover confirmed stay. */
    WARM_UP_ROWS_KEPT(Shape.WARM_UP_KEPT, "storage.WarmUpRowsKeptMutant", "storage.Rows#replaceState"),
    /** A read takes what a quorum accepted in an older epoch for settled. */
    OLDER_EPOCH_READ(Shape.STRAGGLER_READ, "register.gateway.OlderEpochReadMutant",
            "register.gateway.QuorumRead#responded"),
    /** A gateway does not see that a record began anew after its write was sent. */
    CREATED_EPOCH_FORGOTTEN(Shape.LATE_RETRY, "record.CreatedEpochForgottenMutant", "record.WriteHistory#createdEpoch"),
    /** A node with a new disk answers for its old one. */
    DISK_IGNORED(Shape.NEW_DISK, "slot.DiskIgnoredMutant", "record.SlotState#first", "slot.DiskTrust#covers"),
    /** A listing believes one member about a key. */
    LISTED_BY_ONE(Shape.ORDINARY, "register.gateway.ListedByOneMutant", "register.gateway.ListedKey#judge"),
    /** A follower is told what one member has accepted. */
    CHOSEN_BY_ONE(Shape.TOLD_BY_ONE_MEMBER, "register.following.ChosenByOneMutant",
            "register.following.HeardChanges#isChosen"),
    /** A gateway does not notice that a node has forgotten changes before it could tell them. */
    GAP_UNNOTICED(Shape.FORGOTTEN_BY_ALL_MEMBERS, "register.following.GapUnnoticedMutant",
            "register.following.Feed#told"),
    /** A replica accepts what gateways believe to have heard of. */
    LATE_ACCEPTED(Shape.ACCEPTED_LATE, "storage.LateAcceptedMutant", "storage.ClosedTimestamps#isTooLate"),
    /** A member answers for a decree before it is durable. */
    DECREE_NOT_DURABLE(Shape.DECREE_LOST, "slot.DecreeNotDurableMutant", "slot.SlotTable#replace"),
    /** A proposer of next members ignores what may be decided already. */
    DECREES_IGNORED(Shape.TWO_WILLS, "slot.change.DecreesIgnoredMutant",
            "slot.change.ChangeProposal#onPrepareResponse"),
    /** Tombstones of the present epoch are forgotten, too. */
    PRESENT_FORGOTTEN(Shape.PRESENT_FORGOTTEN, "register.upkeep.PresentForgottenMutant",
            "register.upkeep.OldTombstones#isForgettable"),
    /** Promises are forgotten by a restart in any epoch but the first. */
    CEILING_OF_ONE_EPOCH(Shape.PROMISE_LOST_IN_A_RESTART, "record.CeilingOfOneEpochMutant", "record.Ballot#ceiling"),
    /** A transfer changes rows after its end. */
    LATE_TRANSFER(Shape.STORED_LATE, "slot.transfer.LateTransferMutant", "slot.transfer.SlotTransfer#mayChangeRows"),
    /** An epoch begins with a member that is gone. */
    BEGINS_WITH_THE_GONE(Shape.GONE_BEFORE_A_CHANGE, "slot.change.BeginsWithTheGoneMutant",
            "slot.change.SlotChange#staying"),
    /** A slot cannot go on without the newcomer of its present epoch. */
    NEWCOMER_NEEDED(Shape.NEWCOMER_LOST, "slot.change.NewcomerNeededMutant", "slot.change.ChangeProposal#noVotes"),
    /** A node that has drained leaves without asking whether it was decided upon. */
    LEAVES_UNRELEASED(Shape.NEWCOMER_UNTOLD, "slot.departure.LeavesUnreleasedMutant",
            "slot.departure.Releases#awaited"),
    /** Two halves of the members decide on different next ones. */
    ANY_HALF_DECIDES(Shape.TWO_HALVES, "slot.change.AnyHalfDecidesMutant", "slot.change.ChangeProposal#noVotes"),
    /** A member takes an offer of an initiator that has another disk by now. */
    INITIATOR_FORGOTTEN(Shape.TWO_INITIATORS, "membership.bootstrap.InitiatorForgottenMutant",
            "membership.bootstrap.FormingMember#follows"),
    /** The numbers of ballots and versions begin anew with a restart and a step of the clock. */
    NUMBERS_RESET(Shape.CLOCK_SET_BACK, "register.gateway.NumbersResetMutant", "register.gateway.GatewayContext#tick",
            "register.gateway.GatewayContext#proposer"),
    /** A clock adopts whatever reading it hears of. */
    ANY_READING_ADOPTED(Shape.READING_FROM_THE_FUTURE, "record.AnyReadingAdoptedMutant", "record.HybridClock#reaches"),
    /** A node does not learn from the others that the cluster's readings are ahead of all clocks. */
    SHOWN_IGNORED(Shape.CLUSTER_SET_BACK, "membership.clock.ShownIgnoredMutant", "membership.clock.ClusterTime#shown"),
    /** A node believes its own time of day, whatever the others say. */
    OWN_TIME_BELIEVED(Shape.NODE_YEARS_AHEAD, "membership.clock.OwnTimeBelievedMutant",
            "membership.clock.ClusterTime#time"),
    /** A node decides by its own time of day what has expired. */
    OWN_CLOCK_ENDS(Shape.SWEPT_BY_A_WRONG_CLOCK, "register.gateway.OwnClockEndsMutant",
            "register.gateway.GatewayContext#trustedTime"),
    /** A time to live begins at the node's own time of day. */
    OWN_CLOCK_LEASES(Shape.LEASED_BY_A_WRONG_CLOCK, "register.gateway.OwnClockLeasesMutant",
            "register.gateway.RegisterClient#endOf"),
    /** A node follows its own time of day wherever that steps. */
    STEP_BELIEVED(Shape.ALL_CLOCKS_STEP, "membership.clock.StepBelievedMutant", "membership.clock.AgreedTime#at"),
    /** A disk is believed that others saw in a later state. */
    ROLLBACK_UNNOTICED(Shape.ROLLED_BACK, "slot.RollbackUnnoticedMutant", "slot.DiskTrust#seen"),
    /** A copy of a running node's disk takes the node's place. */
    COPY_WELCOMED(Shape.COPIED_WHILE_IT_RUNS, "message.CopyWelcomedMutant", "message.Introduction#isOfAnotherProcess"),
    /** A node is believed at once where its disk says that it is alone. */
    ALONE_BELIEVED(Shape.ALONE_ONCE, "slot.AloneBelievedMutant", "slot.DiskTrust#covers"),
    /** A vote is won before a quorum has granted. */
    QUORUM_TOO_SMALL(Shape.ORDINARY, "quorum.QuorumTooSmallMutant", "quorum.Votes#of"),
    /** The same, but only where there are more than three members. */
    LARGE_QUORUM_TOO_SMALL(Shape.FIVE_COPIES, "quorum.LargeQuorumTooSmallMutant", "quorum.Votes#of"),
    /** A change of a value is made of what the key held earlier. */
    FUNCTION_APPLIED_ONCE(Shape.ORDINARY, "register.gateway.FunctionAppliedOnceMutant",
            "register.gateway.Write#decide"),
    /** Changes that were made together count as one write. */
    JOINT_COUNTS_ONCE(Shape.ORDINARY, "record.JointCountsOnceMutant", "record.AppliedOp#writes"),
    /** A proposer goes on from any promise instead of the newest. */
    FIRST_PROMISE_TAKEN(Shape.ORDINARY, "register.gateway.FirstPromiseTakenMutant", "register.gateway.Promises#newest"),
    /** A gateway says "not applied" of a write that it has sent. */
    SENT_FORGOTTEN(Shape.ORDINARY, "register.gateway.SentForgottenMutant", "register.gateway.Write#isSent"),
    /** A promise is forgotten when its row leaves the memory. */
    DEPARTED_FORGOTTEN(Shape.ORDINARY, "storage.DepartedForgottenMutant", "storage.DepartedRows#add"),
    /** A member has a say before its takeover. */
    SAY_OF_ANY_MEMBER(Shape.CHANGE_BEFORE_THE_TAKEOVER, "slot.change.SayOfAnyMemberMutant",
            "slot.change.ChangeAcceptor#hasSay"),
    /** A node takes an older succession for a newer one. */
    ANY_SUCCESSION(Shape.MOVING, "record.AnyTransitionMutant", "record.ConfigurationTransition#isNewerThan"),
    /** After a recovery not all survivors are asked for what they have. */
    SURVIVORS_IGNORED(Shape.KEPT_BY_ONE_SURVIVOR, "record.SurvivorsIgnoredMutant",
            "record.ConfigurationTransition#isOfRecovery"),
    /** A member that answers twice counts as two. */
    MEMBER_COUNTED_TWICE(Shape.ORDINARY, "register.gateway.MemberCountedTwiceMutant",
            "register.gateway.Proposal#onAcceptResponse",
            "quorum.Votes#grant", "quorum.Votes#granted");

    private static final String CORE = "io.kadmos.dht.";

    private final Shape shape;
    private final String type;
    /** Immutable, which its type does not say. */
    @SuppressWarnings("ImmutableEnumChecker")
    private final List<Target> targets;

    Mutant(Shape shape, String type, String... targets) {
        this.shape = shape;
        this.type = CORE + type;
        this.targets = Stream.of(targets).map(Target::parse).toList();
    }

    /** A method of production code. */
    record Target(String type, String method) {

        private static Target parse(String text) {
            String[] parts = text.split("#", 2);
            return new Target(CORE + parts[0], parts[1]);
        }
    }

    /** Runs in which it shows soon. */
    Shape shape() {
        return shape;
    }

    /** The class that stands in. */
    String type() {
        return type;
    }

    List<Target> targets() {
        return targets;
    }
}
