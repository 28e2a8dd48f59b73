package io.kadmos.dht.slot.departure;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.membership.Membership;
import io.kadmos.dht.quorum.Votes;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.NodeState;
import io.kadmos.dht.record.ReplicaState;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotState;
import io.kadmos.dht.slot.SlotContext;
import io.kadmos.dht.slot.transfer.PreCopies;
import io.kadmos.dht.status.DrainStatus;
import io.kadmos.dht.status.DrainStatus.State;
import io.kadmos.dht.text.Counts;

/**
 * Drains this node. It announces that the node is leaving permanently, so that the other members of its slots replace
 * it, and waits until the node holds no slot and has been released (protocol.md T11, T12). A drain is not durable, so a
 * restart cancels it. It never aborts: it reports {@code FAILED} while no slot moves, and keeps trying. Event loop
 * only.
 */
public final class Drain {

    private static final Logger LOG = LoggerFactory.getLogger(Drain.class);

    /** How many times per tick the progress is checked. */
    private static final int CHECKS = 5;
    /** A drain reports failure after this many checks without progress, which is 12 ticks. */
    private static final int MAX_CHECKS = 12 * CHECKS;
    /** The drain ends after this many checks without a slot. By then the other nodes know that it is draining. */
    private static final int EMPTY = 3;
    /** The maximum number of slots that the status lists. */
    private static final int MAX_NAMED = 20;

    private final SlotContext context;
    private final Membership membership;
    private final PreCopies preCopies;
    private final Retirement retirement;
    private final DrainRelease releases;
    private final Runnable begun;
    private State state = State.IDLE;
    private int total;
    private int moved;
    private int idleChecks;
    private int emptyChecks;

    /**
     * A drain that has not started.
     *
     * @param begun called when the drain starts, after the other nodes have been notified
     */
    public Drain(SlotContext context, Membership membership, Steps steps, Runnable begun) {
        this.begun = begun;
        this.context = context;
        this.membership = membership;
        this.preCopies = steps.preCopies();
        this.retirement = steps.retirement();
        this.releases = steps.releases();
    }

    /** What a drain waits for: its pre-copies expire, its rows are read back, and the other members release it. */
    public record Steps(PreCopies preCopies, Retirement retirement, DrainRelease releases) {}

    /** Starts the drain. Further calls have no effect. */
    public void begin() {
        if (state == State.IDLE) {
            preCopies.drain();
            total = held();
            enter(State.DRAINING);
            membership.enter(NodeState.DRAINING);
            begun.run();
            watch();
        }
    }

    /** The progress of the drain. */
    public DrainStatus status() {
        int incomplete = context.table().which(known -> isHandedOver(known) && known.replica() == ReplicaState.SEALED)
                .size();
        return new DrainStatus(state, total, moved, endangered().size(), incomplete, unreleasedBy().size(),
                new DrainStatus.ReadBack(retirement.valuesConfirmed(),
                        retirement.valuesMissing()),
                detail());
    }

    private void watch() {
        int before = moved;
        int held = held();
        moved = Math.max(0, total - held);
        idleChecks = moved > before ? 0 : idleChecks + 1;
        emptyChecks = held == 0 && membership.bootstrapRecord().isPresent() ? emptyChecks + 1 : 0;
        if (emptyChecks > 0) {
            releases.ask();
        }
        if (emptyChecks >= EMPTY && releases.awaited().isEmpty()) {
            enter(State.DRAINED);
            membership.enter(NodeState.GONE);
            return;
        }
        boolean isWaiting = held > 0 || !unreleasedBy().isEmpty();
        enter(isWaiting && idleChecks > MAX_CHECKS ? State.FAILED : State.DRAINING);
        context.loop().schedule(context.settings().tick().dividedBy(CHECKS), this::watch);
    }

    private void enter(State next) {
        if (state != next) {
            state = next;
            LOG.info("drain state={} {}", next, detail());
        }
    }

    /**
     * The number of slots that list this node or may soon do so, or whose new members may still need this node's rows.
     */
    private int held() {
        return preCopies.expected() + context.table().which(known -> known.current().contains(context.self())
                || known.replica() != ReplicaState.INACTIVE).size();
    }

    private boolean isHandedOver(SlotState known) {
        return !known.current().contains(context.self());
    }

    private String detail() {
        return switch (state) {
            case IDLE -> "this node is not draining";
            case DRAINING -> progress();
            case DRAINED -> "all " + total + " slots are handed over, "
                    + Counts.of(retirement.valuesConfirmed(), "value was", "values were")
                    + " read back" + missing() + ": stopping this node loses nothing";
            case FAILED -> emptyChecks > 0
                    ? progress()
                    : String.join("; ", waiting()) + "; other nodes that are ready: " + ready() + danger();
        };
    }

    private String progress() {
        return moved + " of " + total + " slots are handed over" + danger() + release();
    }

    /** What the slots that still list this node are waiting for, with the number of slots for each cause. */
    private List<String> waiting() {
        Map<String, Integer> silent = new TreeMap<>();
        int others = total - moved;
        for (Slot slot : context.table().which(known -> known.current().contains(context.self()))) {
            String names = context.table().configuration(slot).orElseThrow().members().stream()
                    .filter(member -> !member.equals(context.self()) && !isReachable(member)).map(this::name)
                    .collect(Collectors.joining(" and "));
            if (!names.isEmpty()) {
                silent.merge(names, 1, Integer::sum);
                others--;
            }
        }
        List<String> waiting = new ArrayList<>();
        silent.forEach((names, slots) -> waiting.add(Counts.of(slots, "slot waits", "slots wait") + " for " + names
                + " to return, to be force-removed or to be replaced"));
        if (others > 0) {
            waiting.add(Counts.of(others, "slot waits", "slots wait") + " for a node that can take over");
        }
        return waiting;
    }

    /** The members whose release is the only thing that the drain still waits for. */
    private List<Member> unreleasedBy() {
        return emptyChecks >= EMPTY && state != State.DRAINED ? releases.awaited() : List.of();
    }

    private String release() {
        String names = unreleasedBy().stream().map(this::name).collect(Collectors.joining(" and "));
        return names.isEmpty()
                ? ""
                : "; waiting for " + names + " to confirm that no slot with one or two members needs this node: start"
                        + " any node that is down, or recover if it is lost (POST /cluster/recover)";
    }

    /** This node's slots that would have no serving majority without the draining nodes. */
    private List<Slot> endangered() {
        return state == State.IDLE
                ? List.of()
                : context.table().which(known -> known.current().contains(context.self())
                        && !Votes.cast(known.current(), this::stays).isWon());
    }

    private String danger() {
        List<Slot> slots = endangered();
        String first = slots.stream().limit(MAX_NAMED).map(slot -> String.valueOf(slot.index()))
                .collect(Collectors.joining(", "));
        return slots.isEmpty()
                ? ""
                : "; " + Counts.of(slots.size(), "slot would lose its", "slots would lose their")
                        + " majority if all draining nodes stopped now: " + first
                        + (slots.size() > MAX_NAMED ? ", …" : "");
    }

    private boolean stays(Member member) {
        return !member.equals(context.self()) && isReachable(member)
                && membership.peer(member.node()).filter(peer -> peer.state() == NodeState.ACTIVE).isPresent();
    }

    private boolean isReachable(Member member) {
        return membership.peer(member.node())
                .filter(peer -> !peer.isSuspect() && peer.asMember().equals(member)).isPresent();
    }

    private String name(Member member) {
        return membership.nameOf(member.node()).orElseGet(() -> member.node().shortHex());
    }

    private String missing() {
        return retirement.valuesMissing() == 0
                ? ""
                : ", " + retirement.valuesMissing() + " were not found on the new replicas and stay on this disk"
                        + " (they may be writes that were never acknowledged)";
    }

    private long ready() {
        return membership.peers().stream().filter(peer -> peer.state() == NodeState.ACTIVE).count();
    }
}
