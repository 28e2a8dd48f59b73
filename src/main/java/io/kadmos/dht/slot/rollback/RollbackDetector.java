package io.kadmos.dht.slot.rollback;

import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.message.Request.CompareDisk;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.Formation;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.record.ReplicaState;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotState;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.rpc.HandlerRegistry;
import io.kadmos.dht.runtime.Disk;
import io.kadmos.dht.slot.DiskTrust;
import io.kadmos.dht.slot.SlotContext;
import io.kadmos.dht.storage.NodeMetadata;
import io.kadmos.dht.storage.PeerWriteWatermarks;

/**
 * The witnesses of this node's disk: the members that share slots with this node (protocol.md B1–B4). After a start
 * this node asks each of them until it answers once; the answer counts for all slots shared with it. When this start is
 * confirmed for every slot, this node reports its current number of edits to the witnesses every two seconds. Before
 * that it repeats the number that it started with, so that no witness can count the edits of the present start against
 * it. Every response is checked, which detects a rollback under a running process (protocol.md B9). This node also
 * answers as a witness of other disks. Event loop only.
 */
public final class RollbackDetector {

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration ASK_INTERVAL = Duration.ofMillis(500);
    private static final Duration TELL_INTERVAL = Duration.ofSeconds(2);

    private final SlotContext context;
    private final OwnDisk own;
    private final Predicate<Id> isSilent;
    private final BiConsumer<Member, Long> contradicted;
    /** Asked for membership only, never iterated. */
    private final Set<Member> beingAsked = new HashSet<>();
    private Set<Member> witnesses = new LinkedHashSet<>();
    /** Whether a witness may share no slot any more. */
    private boolean isOutdated;
    private boolean isAskDue;
    private boolean isStarted;
    /** Whether this start is confirmed for every slot; the disk may not know it yet. */
    private boolean isConfirmed;
    /** Whether the disk knows that, too. Only then may this node tell its witnesses greater numbers. */
    private boolean mayTell;
    /** The number of edits that this node reports to its witnesses. */
    private long reportedEdits;
    /** The edits at the time of that number, excluding writes of marks: those alone must not cause a new number. */
    private long reportedOwnEdits = -1;

    /**
     * Witnesses of this node's disk.
     *
     * @param isSilent whether a node is not to be asked now, because it would not answer
     * @param contradicted called once, if a witness contradicts the disk, with that witness and the number of edits
     *     that it has seen
     */
    public RollbackDetector(SlotContext context, OwnDisk own, Predicate<Id> isSilent,
            BiConsumer<Member, Long> contradicted) {
        this.context = context;
        this.own = own;
        this.isSilent = isSilent;
        this.contradicted = contradicted;
        this.reportedEdits = context.table().trust().startedWith();
    }

    /** The disk of this node, the facts that it stores about itself, and its marks of other disks. */
    public record OwnDisk(Disk disk, NodeMetadata metadata, PeerWriteWatermarks watermarks) {}

    /**
     * Begins to answer as a witness. The answer is {@code Busy} while the marks are not loaded, or when this node's own
     * disk is contradicted (protocol.md B3).
     */
    public void register(HandlerRegistry server) {
        server.on(CompareDisk.class, this::answer);
    }

    /** Begins to ask witnesses and to tell them; ends with the loop. */
    public void start() {
        isStarted = true;
        context.loop().schedule(ASK_INTERVAL, this::askAgain);
        context.loop().schedule(TELL_INTERVAL, this::tellAgain);
    }

    /**
     * The members of a slot may have changed. This node asks the new ones at once. Those that share no slot any more
     * are witnesses until the next interval, so that a change of one slot does not have to look at all slots.
     */
    public void changed(Slot slot) {
        isOutdated = true;
        if (isConfirmed || isBelievedAlone()) {
            context.table().state(slot).ifPresent(this::excuseNewcomers);
        }
        boolean isNew = context.table().state(slot).filter(state -> addSharers(witnesses, state)).isPresent();
        if (isNew && !isAskDue) {
            isAskDue = true;
            context.loop().execute(this::ask);
        }
    }

    /**
     * Only who joins members that believe this disk is a newcomer. Other strangers may be members that a disk which was
     * put back has forgotten (protocol.md B1).
     */
    private void excuseNewcomers(SlotState state) {
        Configuration previous = state.transition().previous();
        if (previous != null && !state.isActive() && previous.contains(context.self()) && trust().covers(previous)) {
            state.current().members().stream()
                    .filter(member -> !previous.contains(member) && !witnesses.contains(member))
                    .forEach(trust()::excuse);
        }
    }

    /** Another node has entered this state. Unless it is suspect, this node asks its witnesses again. */
    public void entered(NodeState state) {
        if (state != NodeState.SUSPECT) {
            ask();
        }
    }

    private void answer(CompareDisk question, Contact caller, Consumer<Response> answer) {
        if (!isStarted || trust().isContradicted()) {
            answer.accept(new Response.Busy());
            return;
        }
        if (!question.witness().equals(context.self().disk())) {
            answer.accept(new Response.Disagrees("has another disk by now"));
            return;
        }
        Member asker = new Member(caller.id(), question.disk());
        long seen = own.watermarks.of(asker);
        own.watermarks.seen(asker, question.edits());
        answer.accept(new Response.DiskSeen(seen));
    }

    private void askAgain() {
        if (isOutdated) {
            isOutdated = false;
            witnesses = findWitnesses();
        }
        ask();
        context.loop().schedule(ASK_INTERVAL, this::askAgain);
    }

    private void ask() {
        isAskDue = false;
        if (trust().isContradicted()) {
            return;
        }
        confirm();
        for (Member witness : List.copyOf(witnesses)) {
            if (!trust().isConfirmedBy(witness) && !isSilent.test(witness.node()) && beingAsked.add(witness)) {
                context.calls().ask(witness, question(witness, trust().startedWith()), CALL_TIMEOUT, result -> {
                    beingAsked.remove(witness);
                    answered(witness, result);
                });
            }
        }
    }

    private void answered(Member witness, CallResult result) {
        if (!trust().isContradicted() && result instanceof CallResult.Answered(Response.DiskSeen(var edits), _)) {
            seen(witness, edits);
        }
    }

    private void seen(Member witness, long edits) {
        trust().seen(witness, edits);
        if (trust().isContradicted()) {
            own.metadata.rememberUnconfirmed(trust().startedWith());
            contradicted.accept(witness, edits);
        } else {
            confirm();
        }
    }

    /**
     * Makes the confirmation durable, so that the next start begins with the edits that are on the disk then
     * (protocol.md B4).
     */
    private void confirm() {
        if (!isConfirmed && !witnesses.isEmpty() && context.table().which(this::isDoubtful).isEmpty()) {
            isConfirmed = true;
            own.metadata.rememberConfirmed(() -> mayTell = true);
        }
    }

    private boolean isBelievedAlone() {
        return witnesses.isEmpty() && trust().covers(new Configuration(Formation.EPOCH, List.of(context.self())));
    }

    private boolean isDoubtful(SlotState state) {
        return state.current().contains(context.self()) && !trust().covers(state.current());
    }

    private void tellAgain() {
        long ownEdits = own.disk.durableEdits() - own.watermarks.writtenEdits();
        if (mayTell && ownEdits != reportedOwnEdits) {
            reportedOwnEdits = ownEdits;
            reportedEdits = own.disk.durableEdits();
        }
        if (!trust().isContradicted()) {
            List.copyOf(witnesses).stream()
                    .filter(witness -> trust().isConfirmedBy(witness) && !isSilent.test(witness.node()))
                    .forEach(this::tell);
        }
        context.loop().schedule(TELL_INTERVAL, this::tellAgain);
    }

    /** An unchanged number is sent too: an idle node whose memory was restored has nothing new to report. */
    private void tell(Member witness) {
        context.calls().ask(witness, question(witness, reportedEdits), CALL_TIMEOUT, result -> {
            if (!trust().isContradicted() && result instanceof CallResult.Answered(Response.DiskSeen(var edits), _)
                    && edits > own.disk.durableEdits()) {
                seen(witness, edits);
            }
        });
    }

    private CompareDisk question(Member witness, long edits) {
        return new CompareDisk(witness.disk(), context.self().disk(), edits);
    }

    private Set<Member> findWitnesses() {
        Set<Member> members = new LinkedHashSet<>();
        context.table().states().forEach(state -> addSharers(members, state));
        return members;
    }

    /** Adds the other members of a slot if this node has a part in it. Returns whether one of them is new. */
    private boolean addSharers(Set<Member> members, SlotState state) {
        ConfigurationTransition transition = state.transition();
        Configuration previous = transition.previous();
        boolean isNew = addOthers(members, transition.current());
        if (previous != null && state.replica() == ReplicaState.SEALED) {
            isNew |= addOthers(members, previous);
        }
        return isNew;
    }

    private boolean addOthers(Set<Member> members, Configuration configuration) {
        boolean isNew = false;
        if (configuration.contains(context.self())) {
            for (Member member : configuration.members()) {
                isNew |= !member.equals(context.self()) && members.add(member);
            }
        }
        return isNew;
    }

    private DiskTrust trust() {
        return context.table().trust();
    }
}
