package io.kadmos.dht.slot.transfer;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Request.ListStateTransfer;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.ReplicaState;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.record.SlotTransition;
import io.kadmos.dht.slot.SlotContext;
import io.kadmos.dht.slot.transfer.SlotTransfer.Pace;

/**
 * Runs the state transfers that activate this node's replicas in every epoch that lists it as a member (protocol.md §6,
 * T7). A {@link SlotTransfer} collects the rows of the previous epoch, and then {@code SlotTable.activate} lets the
 * replica serve. The replica serves nothing until then, so transfers do not pause, and up to 32 run at once. A failed
 * transfer is retried after 100 ms, backing off to two seconds. A transfer waits until this node's disk is trusted,
 * because the node may already have been active in that epoch (protocol.md B1). Event loop only.
 */
public final class StateTransfers {

    private static final Logger LOG = LoggerFactory.getLogger(StateTransfers.class);
    private static final int MAX_RUNNING = 32;
    /** Long pages save round trips in a large slot, but only a few transfers have the memory for them. */
    private static final int MAX_RUNNING_LONG = 8;
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final int MAX_PAUSES = 20;
    /** Without disk space, each attempt fetches records in vain. */
    private static final Duration PAUSE_WITHOUT_SPACE = Duration.ofSeconds(1);

    private final SlotContext context;
    private final TransferProgress progress;
    private final Consumer<Slot> activated;
    private final Map<Slot, Integer> attempts = new LinkedHashMap<>();
    private final Queue<Slot> waiting = new ArrayDeque<>();
    /** The uptime at which each replica was sealed, for the slots that this node hands over or receives. */
    private final Map<Slot, Duration> sealed = new HashMap<>();
    /** The slots for which an attempt could not store a record. Never iterated. */
    private final Set<Slot> lackingSpace = new HashSet<>();
    private int running;

    /**
     * The state transfers to this node.
     *
     * @param progress counts the rows that arrive
     * @param activated called with every slot that becomes active
     */
    public StateTransfers(SlotContext context, TransferProgress progress, Consumer<Slot> activated) {
        this.context = context;
        this.progress = progress;
        this.activated = activated;
    }

    /** Handles a change of a slot's state, and starts a state transfer if this node needs one. */
    public void changed(Slot slot) {
        if (context.table().state(slot).filter(state -> state.replica() == ReplicaState.SEALED).isPresent()) {
            sealed.putIfAbsent(slot, context.loop().uptime());
        } else {
            sealed.remove(slot);
        }
        if (isNeeded(slot) && attempts.putIfAbsent(slot, 0) == null) {
            waiting.add(slot);
            next();
        }
    }

    /** How many slots this node is receiving or waiting to receive. */
    public int count() {
        return (int) attempts.keySet().stream().filter(slot -> isNeeded(slot) || context.table().isActivating(slot))
                .count();
    }

    /** How many slots this node cannot activate until it has more disk space (protocol.md S4). */
    public int waitingForSpace() {
        return lackingSpace.size();
    }

    private boolean isNeeded(Slot slot) {
        return !context.table().isActivating(slot) && context.table().state(slot)
                .filter(state -> state.current().contains(context.self()) && !state.isActive() && !state.isUndecided())
                .isPresent();
    }

    private boolean isStill(Slot slot, ConfigurationTransition transition) {
        return context.table().state(slot).filter(state -> state.transition().equals(transition)).isPresent();
    }

    private void next() {
        while (running < MAX_RUNNING && !waiting.isEmpty()) {
            running++;
            begin(waiting.remove());
        }
    }

    private void begin(Slot slot) {
        ConfigurationTransition transition = context.table().state(slot).orElseThrow().transition();
        Configuration previous = transition.previous();
        if (!isNeeded(slot) || previous == null || !context.table().trust().covers(transition.current())) {
            ended(slot);
            return;
        }
        List<Member> members = Stream.concat(previous.members().stream(), transition.current().members().stream())
                .distinct().toList();
        SlotTransition reported = new SlotTransition(slot, transition);
        int needed = transition.sourcesNeeded();
        TransferPlan plan = new TransferPlan(members, previous, needed,
                after -> new ListStateTransfer(reported, after, after != null && running <= MAX_RUNNING_LONG),
                () -> isNeeded(slot) && isStill(slot, transition));
        new Attempt(slot, transition, plan).transfer.start();
    }

    /** One transfer, and the activation that follows it. */
    private final class Attempt {

        private final Slot slot;
        private final ConfigurationTransition transition;
        private final SlotTransfer transfer;

        Attempt(Slot slot, ConfigurationTransition transition, TransferPlan plan) {
            this.slot = slot;
            this.transition = transition;
            this.transfer = new SlotTransfer(context, slot, plan, Pace.AT_ONCE, progress::moved, this::transferred);
        }

        private void transferred(Optional<Set<Key>> complete) {
            complete.ifPresent(obsolete -> context.table().activate(slot, transition, obsolete, this::active));
            if (transfer.lacksSpace()) {
                waitForSpace(slot);
            } else if (complete.isPresent() || context.rows().hasSpaceForAnyRecord()) {
                lackingSpace.remove(slot);
            }
            ended(slot);
            next();
        }

        private void active() {
            if (transfer.isFromSealedSources() && !transition.isOfRecovery()) {
                context.rows().completeSlots().merged(new SlotEpoch(slot, transition.current().epoch()));
            }
            activated(slot);
        }
    }

    private void waitForSpace(Slot slot) {
        if (lackingSpace.add(slot) && lackingSpace.size() == 1) {
            LOG.warn("slots are waiting for disk space, and their keys may be unavailable; free space on the volume of"
                    + " this node, and do not run a recovery: slot={}", slot.index());
        }
    }

    private void activated(Slot slot) {
        activated.accept(slot);
        context.events().accept(new NodeEvent.SlotActivated(slot.index()));
        Duration since = sealed.remove(slot);
        if (since != null) {
            context.events().accept(new NodeEvent.SlotPaused(context.loop().uptime().minus(since)));
        }
    }

    private void ended(Slot slot) {
        running--;
        int failed = attempts.merge(slot, 1, Integer::sum);
        if (failed == MAX_PAUSES && isNeeded(slot) && !lackingSpace.contains(slot)) {
            LOG.warn("a takeover does not end slot={}; start the nodes that are down, or if they are lost or rows are"
                    + " corrupt, preview a recovery with POST /cluster/recover", slot.index());
        }
        Duration pause = context.rows().hasSpaceForAnyRecord() ? PAUSE : PAUSE_WITHOUT_SPACE;
        context.loop().schedule(pause.multipliedBy(Math.min(failed, MAX_PAUSES)), () -> again(slot));
    }

    /** Whether a slot needs another transfer is known only when its activation is durable. */
    private void again(Slot slot) {
        if (isNeeded(slot)) {
            waiting.add(slot);
            next();
        } else {
            attempts.remove(slot);
            lackingSpace.remove(slot);
        }
    }
}
