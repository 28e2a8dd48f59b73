package io.kadmos.dht.slot.departure;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.message.Request;
import io.kadmos.dht.quorum.Votes;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.ReplicaState;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotState;
import io.kadmos.dht.record.SlotTransition;
import io.kadmos.dht.slot.SlotContext;
import io.kadmos.dht.slot.Successors;
import io.kadmos.dht.slot.transfer.PreCopies;
import io.kadmos.dht.storage.NodeMetadata;

/**
 * Retires the replicas of slots of which this node is no longer a member (protocol.md T10). A sealed replica keeps its
 * rows until all members of the current epoch are active, or a quorum is active and {@code retireAfter} has passed. It
 * then durably becomes inactive, and its rows are erased. A draining node first reads its values back, and keeps a slot
 * if it cannot find one of them (protocol.md T11).
 *
 * <p>
 * The slot's configuration is kept permanently, so that this node can reject a late request and return the newer
 * configuration. The request to the members carries the transition, so a member that has missed it learns it. Event
 * loop only.
 */
public final class Retirement {

    private static final Logger LOG = LoggerFactory.getLogger(Retirement.class);

    /** How many times per tick this node checks which replicas can be retired. */
    private static final int TICKS = 5;

    private final SlotContext context;
    private final PreCopies preCopies;
    private final IntConsumer retired;
    private final Map<Slot, Duration> since = new HashMap<>();
    private final Eraser eraser;
    /** Never iterated. */
    private final Set<Slot> readingBack = new HashSet<>();
    private final NodeMetadata metadata;
    private int toGo;
    private long valuesConfirmed;
    private long valuesMissing;

    /**
     * Retirement on this node.
     *
     * @param metadata records which slots' rows must be kept
     * @param preCopies this node's pre-copies, whose rows are kept
     * @param retired called for each retired slot, with the number of slots that remain
     */
    public Retirement(SlotContext context, NodeMetadata metadata, PreCopies preCopies, IntConsumer retired) {
        this.context = context;
        this.metadata = metadata;
        this.preCopies = preCopies;
        this.retired = retired;
        this.eraser = new Eraser(context, this::isKept);
    }

    /** Starts checking, until the loop ends. */
    public void start() {
        context.loop().schedule(context.settings().tick().dividedBy(TICKS), this::tick);
    }

    private void tick() {
        forgetKept();
        Map<List<Member>, List<Slot>> bySuccessors = new LinkedHashMap<>();
        List<Slot> retiring = context.table().moving().stream().filter(this::isRetiring).toList();
        since.keySet().removeIf(slot -> !isRetiring(slot));
        toGo = retiring.size();
        for (Slot slot : retiring) {
            since.putIfAbsent(slot, context.loop().uptime());
            bySuccessors.computeIfAbsent(context.table().configuration(slot).orElseThrow().members(),
                    _ -> new ArrayList<>()).add(slot);
        }
        bySuccessors.forEach((members, slots) -> {
            for (int from = 0; from < slots.size(); from += Request.MAX_BATCH) {
                ask(members, slots.subList(from, Math.min(slots.size(), from + Request.MAX_BATCH)));
            }
        });
        context.table().foreign().stream().filter(this::hasLeftovers).forEach(eraser::erase);
        start();
    }

    private boolean isRetiring(Slot slot) {
        return context.table().state(slot).filter(this::isRetiring).isPresent();
    }

    private boolean isRetiring(SlotState state) {
        return state.replica() == ReplicaState.SEALED && !state.isUndecided() && isNonMember(state);
    }

    private boolean isNonMember(SlotState state) {
        return !state.current().contains(context.self());
    }

    private boolean hasLeftovers(Slot slot) {
        return context.rows().digest(slot) != 0 && !isKept(slot)
                && context.table().state(slot).filter(state -> state.replica() == ReplicaState.INACTIVE).isPresent();
    }

    private boolean isKept(Slot slot) {
        return preCopies.isPreCopying(slot) || metadata.kept().contains(slot);
    }

    private void ask(List<Member> members, List<Slot> slots) {
        List<SlotTransition> reported = slots.stream().flatMap(slot -> context.table().state(slot).stream()
                .map(state -> new SlotTransition(slot, state.transition()))).toList();
        Successors.ask(context, members, reported,
                asked -> reported.forEach(each -> retire(each, asked.active(each.slot()))));
    }

    private void retire(SlotTransition reported, Votes active) {
        Slot slot = reported.slot();
        SlotState state = context.table().state(slot).orElseThrow();
        Duration waited = context.loop().uptime().minus(since.getOrDefault(slot, context.loop().uptime()));
        boolean isEnough = active.isUnanimous()
                || (active.isWon() && waited.compareTo(context.settings().retireAfter()) >= 0);
        if (!isEnough || !isRetiring(state) || !state.transition().equals(reported.transition())) {
            return;
        }
        if (preCopies.isDraining()) {
            readBack(slot, state);
        } else {
            release(slot, state);
        }
    }

    private void release(Slot slot, SlotState state) {
        retired.accept(--toGo);
        context.table().replace(Map.of(slot, state.retired()), () -> eraser.erase(slot));
    }

    /**
     * Records that the rows of a slot must be kept. The entry is durable before the slot is retired, because the disk
     * writes in order.
     */
    private void keep(Slot slot) {
        Set<Slot> kept = new HashSet<>(metadata.kept());
        kept.add(slot);
        metadata.rememberKept(kept, () -> {});
    }

    /**
     * Stops keeping the rows of slots that are active again. When this node is a member of a slot again, the state
     * transfer has decided about all its rows.
     */
    private void forgetKept() {
        Set<Slot> kept = new HashSet<>(metadata.kept());
        if (kept.removeIf(slot -> context.table().state(slot).filter(SlotState::isActive).isPresent())) {
            metadata.rememberKept(kept, () -> {});
        }
    }

    /** Retires a slot of a draining node after its values have been read back. */
    private void readBack(Slot slot, SlotState state) {
        if (!readingBack.add(slot)) {
            return;
        }
        new ReadBack(context, slot, state.current(), outcome -> {
            readingBack.remove(slot);
            boolean isStill = context.table().state(slot).filter(state::equals).isPresent();
            if (isStill && outcome instanceof ReadBack.Outcome.Counted(var confirmed, var missing)) {
                valuesConfirmed += confirmed;
                if (missing > 0) {
                    valuesMissing += missing;
                    keep(slot);
                    LOG.warn("values were not found on a quorum of the new replicas: count={} slot={}; they may be"
                            + " writes that were never acknowledged; they stay on this disk until the node is a member"
                            + " of the slot again", missing, slot.index());
                }
                release(slot, state);
            }
        }).start();
    }

    /** How many slots this node still has to retire. */
    public int toGo() {
        return toGo;
    }

    /** How many values the read-back found at a quorum of the new members. */
    long valuesConfirmed() {
        return valuesConfirmed;
    }

    /** How many values the read-back did not find there; they stay on the disk. */
    long valuesMissing() {
        return valuesMissing;
    }
}
