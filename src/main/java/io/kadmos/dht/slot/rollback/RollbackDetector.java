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
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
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
 * Detects a rollback of this node's disk with the help of its verifiers, which are the members that share slots with it
 * (protocol.md B1–B4). After a start, this node asks each verifier until it has responded once, and the response counts
 * for all shared slots.
 *
 * <p>
 * Once the start is verified for every slot, this node reports its current write count to the verifiers every two
 * seconds. Before that it repeats the count that it started with, so that no verifier can hold the writes of this start
 * against it. Every response is checked, which detects a rollback under a running process (protocol.md B9). This class
 * also responds as a verifier of other disks. Event loop only.
 */
public final class RollbackDetector {

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration ASK_INTERVAL = Duration.ofMillis(500);
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(2);

    private final SlotContext context;
    private final OwnDisk own;
    private final Predicate<Id> isSilent;
    private final BiConsumer<Member, Long> contradicted;
    /** Never iterated. */
    private final Set<Member> beingAsked = new HashSet<>();
    private Set<Member> verifiers = new LinkedHashSet<>();
    /** Whether a verifier may no longer share a slot with this node. */
    private boolean isOutdated;
    private boolean isAskDue;
    private boolean isStarted;
    /** Whether this start is verified for every slot. That may not be durable yet. */
    private boolean isConfirmed;
    /** Whether the verification is durable. Only then may this node report higher write counts. */
    private boolean mayReport;
    /** The write count that this node reports to its verifiers. */
    private long reportedEdits;
    /** The write count at that time without watermark writes, which alone must not cause a new report. */
    private long reportedOwnEdits = -1;

    /**
     * A detector for this node's disk.
     *
     * @param isSilent whether a node should not be asked now, because it would not respond
     * @param contradicted called once if a verifier reports a rollback, with the write count that it has seen
     */
    public RollbackDetector(SlotContext context, OwnDisk own, Predicate<Id> isSilent,
            BiConsumer<Member, Long> contradicted) {
        this.context = context;
        this.own = own;
        this.isSilent = isSilent;
        this.contradicted = contradicted;
        this.reportedEdits = context.table().trust().startedWith();
    }

    /** This node's disk, its metadata, and its watermarks of other disks. */
    public record OwnDisk(Disk disk, NodeMetadata metadata, PeerWriteWatermarks watermarks) {}

    /**
     * Registers the handler for other nodes' checks. It responds {@code Busy} until the watermarks are loaded, and when
     * this node's own disk is untrusted (protocol.md B3).
     */
    public void register(HandlerRegistry server) {
        server.on(CompareDisk.class, this::reply);
    }

    /** Starts asking and reporting to the verifiers, until the loop ends. */
    public void start() {
        isStarted = true;
        context.loop().schedule(ASK_INTERVAL, this::askAgain);
        context.loop().schedule(REPORT_INTERVAL, this::reportAgain);
    }

    /**
     * Handles a possible change of a slot's members. New members are asked at once. Former members remain verifiers
     * until the next interval, so that a change of one slot need not scan all slots.
     */
    public void changed(Slot slot) {
        isOutdated = true;
        if (isConfirmed || isTrustedAsSoleReplica()) {
            context.table().state(slot).ifPresent(this::excuseJoiners);
        }
        boolean isNew = context.table().state(slot).filter(state -> addSharers(verifiers, state)).isPresent();
        if (isNew && !isAskDue) {
            isAskDue = true;
            context.loop().execute(this::ask);
        }
    }

    /**
     * Excuses newly joined members from confirming this disk. A member counts as newly joined only if it joins a
     * configuration that trusts this disk. Any other unknown member may be one that a rolled-back disk has forgotten
     * (protocol.md B1).
     */
    private void excuseJoiners(SlotState state) {
        Configuration previous = state.transition().previous();
        if (previous != null && !state.isActive() && previous.contains(context.self()) && trust().covers(previous)) {
            state.current().members().stream()
                    .filter(member -> !previous.contains(member) && !verifiers.contains(member))
                    .forEach(trust()::excuse);
        }
    }

    /** Handles a state change of another node. Unless that node is suspect, the verifiers are asked again. */
    public void entered(NodeState state) {
        if (state != NodeState.SUSPECT) {
            ask();
        }
    }

    private void reply(CompareDisk request, Contact caller, Consumer<Response> reply) {
        if (!isStarted || trust().isContradicted()) {
            reply.accept(new Response.Busy());
            return;
        }
        if (!request.verifier().equals(context.self().disk())) {
            reply.accept(new Response.Disagrees("the node has a different disk now"));
            return;
        }
        Member asker = new Member(caller.id(), request.disk());
        long seen = own.watermarks.of(asker);
        own.watermarks.seen(asker, request.edits());
        reply.accept(new Response.DiskSeen(seen));
    }

    private void askAgain() {
        if (isOutdated) {
            isOutdated = false;
            verifiers = findVerifiers();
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
        for (Member verifier : List.copyOf(verifiers)) {
            if (!trust().isConfirmedBy(verifier) && !isSilent.test(verifier.node()) && beingAsked.add(verifier)) {
                context.calls().ask(verifier, request(verifier, trust().startedWith()), CALL_TIMEOUT, result -> {
                    beingAsked.remove(verifier);
                    responded(verifier, result);
                });
            }
        }
    }

    private void responded(Member verifier, CallResult result) {
        if (!trust().isContradicted() && result instanceof CallResult.Responded(Response.DiskSeen(var edits), _)) {
            seen(verifier, edits);
        }
    }

    private void seen(Member verifier, long edits) {
        trust().seen(verifier, edits);
        if (trust().isContradicted()) {
            own.metadata.rememberUnconfirmed(trust().startedWith());
            contradicted.accept(verifier, edits);
        } else {
            confirm();
        }
    }

    /** Makes the verification durable, so that the next start uses its own write count (protocol.md B4). */
    private void confirm() {
        if (!isConfirmed && !verifiers.isEmpty() && context.table().which(this::isDoubtful).isEmpty()) {
            isConfirmed = true;
            own.metadata.rememberConfirmed(() -> mayReport = true);
        }
    }

    private boolean isTrustedAsSoleReplica() {
        return verifiers.isEmpty() && trust().covers(new Configuration(BootstrapRecord.EPOCH, List.of(context.self())));
    }

    private boolean isDoubtful(SlotState state) {
        return state.current().contains(context.self()) && !trust().covers(state.current());
    }

    private void reportAgain() {
        long ownEdits = own.disk.durableEdits() - own.watermarks.writtenEdits();
        if (mayReport && ownEdits != reportedOwnEdits) {
            reportedOwnEdits = ownEdits;
            reportedEdits = own.disk.durableEdits();
        }
        if (!trust().isContradicted()) {
            List.copyOf(verifiers).stream()
                    .filter(verifier -> trust().isConfirmedBy(verifier) && !isSilent.test(verifier.node()))
                    .forEach(this::report);
        }
        context.loop().schedule(REPORT_INTERVAL, this::reportAgain);
    }

    /**
     * Sends this disk's write count to a member, and compares the count that the member has seen. An unchanged count is
     * sent too: an idle node whose memory was restored has nothing new to report.
     */
    private void report(Member verifier) {
        context.calls().ask(verifier, request(verifier, reportedEdits), CALL_TIMEOUT, result -> {
            if (!trust().isContradicted() && result instanceof CallResult.Responded(Response.DiskSeen(var edits), _)
                    && edits > own.disk.durableEdits()) {
                seen(verifier, edits);
            }
        });
    }

    private CompareDisk request(Member verifier, long edits) {
        return new CompareDisk(verifier.disk(), context.self().disk(), edits);
    }

    private Set<Member> findVerifiers() {
        Set<Member> members = new LinkedHashSet<>();
        context.table().states().forEach(state -> addSharers(members, state));
        return members;
    }

    /** Adds the other members of a slot in which this node is involved. Returns whether one of them is new. */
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
