package io.kadmos.dht.slot;

import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.Response.Refusal;
import io.kadmos.dht.record.BootstrapFlags;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.ReplicaState;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.record.SlotState;
import io.kadmos.dht.record.SlotTransition;
import io.kadmos.dht.runtime.InvariantError;
import io.kadmos.dht.storage.Rows;
import io.kadmos.dht.storage.SlotStates;
import io.kadmos.dht.storage.SlotStates.Loaded;
import io.kadmos.dht.storage.StorageException;

/**
 * The newest known state of every slot, and the epoch check that every request about a row must pass (protocol.md C3,
 * C5, C8).
 *
 * <p>
 * Two configurations of one slot must never serve at the same time. So a request passes only if this replica is active
 * in exactly the request's epoch and its disk is trusted. A gateway with a stale configuration is therefore harmless:
 * the member rejects the request and returns the newer configuration.
 *
 * <p>
 * The state must also survive a crash, which makes the two directions asymmetric. A change that stops a replica from
 * serving takes effect at once, and becomes durable later. A change that lets it serve takes effect only when it is
 * durable. The disk writes in order, so the state after a crash never allows more than other nodes were told. Event
 * loop only.
 */
public final class SlotTable {

    private final Member self;
    private final SlotStates storage;
    private final Rows rows;
    private final DiskTrust trust;
    /** Never iterated. */
    private final Set<Slot> activating = new HashSet<>();
    private Consumer<Slot> listener = slot -> {};
    private @Nullable BootstrapFlags bootstrapFlags;
    private SlotSpace space = SlotSpace.DEFAULT;
    private SlotState[] states = new SlotState[0];
    /** Cached; cleared when a configuration may have changed. */
    private OptionalInt others = OptionalInt.empty();
    private @Nullable Roster roster;
    private @Nullable Map<Configuration, Integer> slotCounts;
    private @Nullable List<Slot> foreign;
    /** Cached; null after a state has changed. */
    private @Nullable List<Slot> moving;
    /** Cached; null after a state has changed. Valid for one revision of the disk's trust. */
    private @Nullable OpenSlots open;
    private long openAtRevision;
    private Map<Slot, SlotState> durable = Map.of();

    /** An empty table for the node that is this member. */
    public SlotTable(Member self, SlotStates storage, Rows rows, DiskTrust trust) {
        this.self = self;
        this.storage = storage;
        this.rows = rows;
        this.trust = trust;
    }

    /** Sets the listener; the table calls it with every slot whose state changed. */
    public void onChange(Consumer<Slot> changed) {
        listener = changed;
    }

    /**
     * Reads the durable states, and then reports the error, if there is one. The caller must call this before every
     * other method.
     */
    public void load(Consumer<Optional<StorageException>> loaded) {
        storage.load(found -> {
            switch (found) {
                case Loaded.Corrupt(var problem) -> loaded.accept(Optional.of(problem));
                case Loaded.Intact(var states) -> {
                    durable = states;
                    loaded.accept(Optional.empty());
                }
            }
        });
    }

    /** The flags of the bootstrap record, which this node must have. It does if it knows any configuration. */
    public BootstrapFlags bootstrapFlags() {
        return Objects.requireNonNull(bootstrapFlags, "no bootstrap record");
    }

    /** Uses the configurations of epoch 1 for all slots that have no newer durable state (protocol.md F8). */
    public void adopt(BootstrapRecord bootstrapRecord) {
        space = bootstrapRecord.slots();
        rows.segments().use(space);
        bootstrapFlags = bootstrapRecord.flags();
        states = IntStream.range(0, space.count()).mapToObj(Slot::new).map(slot -> durable.getOrDefault(slot,
                SlotState.first(bootstrapRecord.configuration(slot), self))).toArray(SlotState[]::new);
        durable = Map.of();
        configurationsChanged();
        IntStream.range(0, space.count()).mapToObj(Slot::new).forEach(listener);
    }

    /** This node with its disk (protocol.md C2). */
    public Member self() {
        return self;
    }

    /** Whether this node's disk is trusted. */
    public DiskTrust trust() {
        return trust;
    }

    /** How the key space is divided into slots. */
    public SlotSpace space() {
        return space;
    }

    /** The slot of a key. */
    public Slot slotOf(Key key) {
        return space.slotOf(key.id());
    }

    /** The state of a slot; empty while this node belongs to no cluster. */
    public Optional<SlotState> state(Slot slot) {
        return Optional.ofNullable(known(slot));
    }

    /** The newest configuration of a slot that this node knows. */
    public Optional<Configuration> configuration(Slot slot) {
        return state(slot).map(SlotState::current);
    }

    /** The newest configurations that this node knows, in the order of slots; empty while it belongs to no cluster. */
    public List<Configuration> configurations() {
        return Arrays.stream(states).map(SlotState::current).toList();
    }

    /** Counts the slots whose newest configuration matches. Each distinct configuration is tested once. */
    public int count(Predicate<Configuration> holds) {
        if (slotCounts == null) {
            slotCounts = Arrays.stream(states).collect(Collectors.toMap(SlotState::current, _ -> 1, Integer::sum));
        }
        return slotCounts.entrySet().stream().filter(each -> holds.test(each.getKey())).mapToInt(Map.Entry::getValue)
                .sum();
    }

    /** How many other nodes are members of a slot, as far as this node knows; empty while it belongs to no cluster. */
    public OptionalInt otherMembers() {
        if (others.isEmpty() && states.length > 0) {
            Set<Id> nodes = new HashSet<>();
            for (SlotState state : states) {
                state.current().members().forEach(member -> nodes.add(member.node()));
            }
            nodes.remove(self.node());
            others = OptionalInt.of(nodes.size());
        }
        return others;
    }

    /** Which member serves which slots, as far as this node knows. */
    public Roster roster() {
        if (roster == null) {
            roster = Roster.of(configurations());
        }
        return roster;
    }

    /** The states of all slots, in the order of slots; empty while this node belongs to no cluster. */
    public List<SlotState> states() {
        return List.of(states);
    }

    /** All slots whose replica on this node is active, ascending. */
    public List<Slot> served() {
        return which(SlotState::isActive);
    }

    /** All slots that pass the epoch check. The result is cached until something changes. */
    public OpenSlots open() {
        if (open == null || openAtRevision != trust.revision()) {
            open = passing(served().stream().map(slot -> new SlotEpoch(slot, states[slot.index()].current().epoch())));
            openAtRevision = trust.revision();
        }
        return open;
    }

    /** The slots of an earlier result that still pass the epoch check in the same epoch. */
    public OpenSlots stillOpen(OpenSlots before) {
        return before.equals(open()) ? before : passing(before.epochs().stream());
    }

    private OpenSlots passing(Stream<SlotEpoch> slots) {
        return new OpenSlots(slots.filter(where -> refusal(where).isEmpty()).toList());
    }

    /** All slots whose state matches, ascending. */
    public List<Slot> which(Predicate<SlotState> holds) {
        return IntStream.range(0, states.length).filter(index -> holds.test(states[index])).mapToObj(Slot::new)
                .toList();
    }

    /** All slots of which this node is not a member, ascending. */
    public List<Slot> foreign() {
        if (foreign == null) {
            foreign = which(state -> !state.current().contains(self));
        }
        return foreign;
    }

    /** All slots that this node is handing over or receiving, or has sealed without a known decision, ascending. */
    public List<Slot> moving() {
        if (moving == null) {
            moving = which(state -> state.isUndecided() || state.replica() == ReplicaState.SEALED
                    || (state.current().contains(self) && !state.isActive()));
        }
        return moving;
    }

    /** The reason to reject a request about a slot's rows in an epoch; empty if it may pass (protocol.md C3). */
    public Optional<Refusal> refusal(SlotEpoch where) {
        SlotState known = known(where.slot());
        if (known == null) {
            return Optional.of(new Response.NotActive());
        }
        if (Integer.compareUnsigned(known.current().epoch(), where.epoch()) > 0) {
            return Optional.of(new Response.WrongEpoch(known.transition()));
        }
        boolean mayPass = known.isActiveIn(where.epoch()) && trust.covers(known.current());
        return mayPass ? Optional.empty() : Optional.of(new Response.NotActive());
    }

    /**
     * Verifies, independently of {@link #refusal}, that a record may be accepted in an epoch.
     *
     * @throws InvariantError if the replica is sealed, inactive, or active in another epoch
     */
    public void checkWritable(Slot slot, int epoch) {
        SlotState state = states[slot.index()];
        if (!state.isActiveIn(epoch)) {
            throw new InvariantError(slot.index(), "a write of epoch " + epoch + " would reach a replica that is "
                    + state.replica() + " in epoch " + state.replicaEpoch());
        }
    }

    /** Applies a transition from another node if it is newer. The caller does not wait until it is durable. */
    public void learn(Slot slot, ConfigurationTransition newer) {
        learn(List.of(new SlotTransition(slot, newer)), () -> {});
    }

    /**
     * Applies the transitions that are newer than the known ones (protocol.md C8). Runs {@code whenDurable} when all of
     * them are durable (protocol.md C5).
     */
    public void learn(List<SlotTransition> reported, Runnable whenDurable) {
        Map<Slot, SlotState> news = new LinkedHashMap<>();
        for (SlotTransition each : reported) {
            SlotState known = news.getOrDefault(each.slot(), known(each.slot()));
            if (known != null && each.transition().isNewerThan(known.transition())) {
                news.put(each.slot(), known.learning(each.transition()));
            }
        }
        replace(news, whenDurable);
    }

    /**
     * Replaces states at once. The new states must not let more requests pass than the old ones. Runs
     * {@code whenDurable} when these and all earlier states are durable (protocol.md C5).
     *
     * @throws InvariantError if a new state cannot follow the old one (protocol.md §12.5)
     */
    public void replace(Map<Slot, SlotState> news, Runnable whenDurable) {
        news.forEach(this::checkSuccessor);
        if (!news.isEmpty()) {
            configurationsChanged();
        }
        news.forEach((slot, state) -> states[slot.index()] = state);
        storage.save(news, whenDurable);
        news.keySet().forEach(listener);
    }

    private void checkSuccessor(Slot slot, SlotState next) {
        SlotState state = states[slot.index()];
        int epoch = next.current().epoch();
        if (state.transition().isAfter(epoch)) {
            throw new InvariantError(slot.index(),
                    "the epoch would fall from " + state.current().epoch() + " to " + epoch);
        }
        if (next.replica() == ReplicaState.ACTIVE) {
            checkKeepsServing(slot, state, next);
        }
        if (state.current().epoch() == epoch) {
            checkWithinEpoch(slot, state, next);
        }
    }

    /**
     * Stops the node if a change of state would make a replica begin to serve, or serve an outdated epoch. Only
     * {@link #activate} lets a replica begin to serve (protocol.md C6, T7).
     */
    private static void checkKeepsServing(Slot slot, SlotState state, SlotState next) {
        int served = next.replicaEpoch();
        if (state.replica() == ReplicaState.SEALED && state.replicaEpoch() == served) {
            throw new InvariantError(slot.index(), "the sealed epoch " + served + " would serve again");
        }
        if (!state.isActiveIn(served)) {
            throw new InvariantError(slot.index(), "epoch " + served + " would serve without a state transfer");
        }
        if (next.transition().isNewerThan(state.transition())) {
            throw new InvariantError(slot.index(),
                    "epoch " + served + " would serve after epoch " + next.current().epoch() + " is known");
        }
    }

    private static void checkWithinEpoch(Slot slot, SlotState state, SlotState next) {
        int epoch = state.current().epoch();
        if (!next.current().equals(state.current())) {
            throw new InvariantError(slot.index(), "the members of epoch " + epoch + " would change");
        }
        if (next.replica() == ReplicaState.INACTIVE && (state.isActive() || state.isUndecided())) {
            throw new InvariantError(slot.index(),
                    "the replica of epoch " + epoch + " would retire before the next epoch is known");
        }
        // A retirement clears the promise.
        if (state.promised() != null && next.promised() != null && next.promised().isBelow(state.promised())) {
            throw new InvariantError(slot.index(),
                    "the reconfiguration ballot would fall from " + state.promised() + " to " + next.promised());
        }
    }

    /**
     * Activates a slot's replica in its current epoch. The same batch erases the rows that did not survive the state
     * transfer, so both happen or neither does (protocol.md T5). The replica starts serving, and {@code active} runs,
     * when the batch is durable.
     *
     * <p>
     * The activation waits for the disk twice, to load the rows and to write the batch. If the state of the slot
     * changes during either wait, the newer state wins, in memory and on the disk, and the replica stays inactive.
     *
     * @throws InvariantError if this node is not a member of the epoch, or already serves it
     */
    public void activate(Slot slot, ConfigurationTransition complete, Set<Key> obsolete, Runnable active) {
        SlotState state = states[slot.index()];
        if (!state.transition().equals(complete) || activating.contains(slot)) {
            return;
        }
        checkActivation(slot, state);
        activating.add(slot);
        Runnable finish = () -> finishActivation(slot, state, active);
        rows.loadAll(slot, obsolete, loaded -> {
            if (states[slot.index()].equals(state)) {
                rows.replaceState(slot, state.activated(), loaded, finish);
            } else {
                finish.run();
            }
        });
    }

    private void checkActivation(Slot slot, SlotState state) {
        int epoch = state.current().epoch();
        if (!state.current().contains(self)) {
            throw new InvariantError(slot.index(), "a node that is not a member would serve epoch " + epoch);
        }
        if (state.isActive()) {
            throw new InvariantError(slot.index(), "a state transfer would replace the rows that serve epoch " + epoch);
        }
    }

    private void finishActivation(Slot slot, SlotState before, Runnable active) {
        activating.remove(slot);
        if (states[slot.index()].equals(before)) {
            states[slot.index()] = before.activated();
            statesChanged();
            active.run();
        }
        listener.accept(slot);
    }

    /** Whether the activation of a slot is waiting for the disk. */
    public boolean isActivating(Slot slot) {
        return activating.contains(slot);
    }

    private void configurationsChanged() {
        others = OptionalInt.empty();
        roster = null;
        slotCounts = null;
        foreign = null;
        statesChanged();
    }

    private void statesChanged() {
        open = null;
        moving = null;
    }

    private @Nullable SlotState known(Slot slot) {
        return slot.index() < states.length ? states[slot.index()] : null;
    }
}
