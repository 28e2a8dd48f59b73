package io.kadmos.simulation.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.ReplicaState;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotState;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.storage.DurableRows;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.checkers.ChunkInvariants;
import io.kadmos.simulation.checkers.ExpiryWindow;
import io.kadmos.simulation.checkers.IndexInvariants;
import io.kadmos.simulation.checkers.PlacementInvariants;
import io.kadmos.simulation.checkers.ReplicaInvariants;
import io.kadmos.simulation.checkers.SlotInvariants;
import io.kadmos.simulation.faults.CorruptionLedger;
import io.kadmos.simulation.faults.Fault;
import io.kadmos.simulation.runtime.RowName;
import io.kadmos.simulation.runtime.RowWrite;
import io.kadmos.simulation.runtime.World;

/** All machines of a run, with their addresses and the contents of their disks. */
public final class Cluster {

    public static final String NAME = "simulated";
    private static final int PORT = 4_000;
    /** There are more addresses than machines, so that a restarted machine can move. */
    private static final int SPARE_ADDRESSES = 2;
    /** A node whose clock skew exceeds this limit expires nothing; half of the limit is safe. */
    private static final long TOLERATED_SKEW_NANOS = 5_000_000_000L;

    private final World world;
    private final int subnet;
    private final SimulationOptions options;
    private final RandomGenerator random;
    private final SimulatedNodes nodes;
    private final List<Machine> machines;
    private final CorruptionLedger ledger;
    private final ReplicaInvariants invariants;
    private final ChunkInvariants chunks;
    private final IndexInvariants index;
    private final SlotInvariants slotInvariants;
    private final PlacementInvariants placement;
    private final RandomGenerator disks;
    private final BootstrapRecord bootstrapRecord;
    /** How long replicas were unavailable because their slots were reconfigured. */
    private final List<Duration> pauses = new ArrayList<>();
    /** The smallest number of machines that were to remain at any time in the run. */
    private int fewest;

    public Cluster(World world, SimulationOptions options) {
        this(world, options, 0);
    }

    /** A cluster whose addresses differ from those of the clusters in other subnets. */
    public Cluster(World world, SimulationOptions options, int subnet) {
        this.subnet = subnet;
        this.world = world;
        this.options = options;
        this.fewest = options.machines();
        this.random = world.fork();
        this.ledger = new CorruptionLedger(this::isWhole);
        this.chunks = new ChunkInvariants(world, this);
        this.invariants = new ReplicaInvariants(world.findings(), this::hasVote, chunks);
        this.index = new IndexInvariants(world.findings(), this);
        this.slotInvariants = new SlotInvariants(world.findings(), new DiskStates());
        this.placement = new PlacementInvariants(world, this, options);
        SplittableRandom ids = world.fork();
        this.disks = ids;
        this.nodes = new SimulatedNodes(world, this, options);
        this.machines = IntStream.range(0, options.machines() + options.spares())
                .mapToObj(i -> new Machine(world, new Machine.Identity(i, "node-" + i), newDisk(), address(i), nodes,
                        new Machine.Watch(ledger, this::written)))
                .toList();
        machines.stream().skip(options.machines()).forEach(spare -> spare.depart());
        this.bootstrapRecord = new BootstrapRecord(initial().map(Machine::member).toList(), options.copies(),
                options.slots());
        if (options.has(Fault.OLD_BOOTSTRAP)) {
            nodes.releases().bootstrapWithFirstVersion();
        }
    }

    private void written(RowWrite write) {
        index.accept(write);
        if (write.row().isSlotState()) {
            slotInvariants.accept(write);
        } else if (write.row().isRecord()) {
            invariants.accept(write);
            if (write.after() != null && !Releases.hasCurrentFormat(machine(write.machine()))) {
                world.findings().add("node-" + write.machine() + " has stored a row before the format step");
            }
        }
    }

    /** The slot states stored on the disks. */
    private final class DiskStates implements SlotInvariants.States {

        @Override
        public SlotState first(int machine, Slot slot) {
            return SlotState.first(bootstrapRecord.configuration(slot), machine(machine).member());
        }

        @Override
        public Optional<SlotState> durable(Member member, Slot slot) {
            return machines.stream().filter(machine -> machine.member().equals(member)).findFirst()
                    .map(machine -> state(machine, slot)
                            .orElseGet(() -> SlotState.first(bootstrapRecord.configuration(slot), member)));
        }
    }

    void paused(Duration elapsed) {
        pauses.add(elapsed);
    }

    /** How long replicas were unavailable because their slots were reconfigured, shortest first. */
    public List<Duration> pauses() {
        return pauses.stream().sorted().toList();
    }

    public static Id idOf(Machine.Identity identity) {
        return Id.ofNode(NAME, identity.name());
    }

    public List<Machine> machines() {
        return machines;
    }

    public Machine machine(int index) {
        return machines.get(index);
    }

    public IndexInvariants index() {
        return index;
    }

    public ChunkInvariants chunks() {
        return chunks;
    }

    public ReplicaInvariants invariants() {
        return invariants;
    }

    public PlacementInvariants placement() {
        return placement;
    }

    /** The names of the initial members. */
    public List<String> names() {
        return initial().map(machine -> machine.identity().name()).toList();
    }

    /** The bootstrap record: all machines that are present at the start are initial members. */
    public BootstrapRecord bootstrapRecord() {
        return bootstrapRecord;
    }

    /** The addresses that the name service returns. */
    public List<Endpoint> addresses() {
        return machines.stream().map(Machine::endpoint).toList();
    }

    private Stream<Machine> initial() {
        return machines.stream().limit(options.machines());
    }

    /** The machines that currently belong to the cluster. */
    public List<Machine> present() {
        return machines.stream().filter(machine -> !machine.hasDeparted()).toList();
    }

    public void bootAll() {
        present().stream().filter(machine -> !machine.isUp()).forEach(this::boot);
    }

    public SimulatedNodes nodes() {
        return nodes;
    }

    public DiskId newDisk() {
        return new DiskId(disks.nextLong(), disks.nextLong());
    }

    /** Starts a machine, possibly at an address that another machine had before. */
    public void boot(Machine machine) {
        if (machine.isUp()) {
            return;
        }
        boolean moves = options.has(Fault.NEW_ADDRESSES) && random.nextBoolean();
        machine.boot(moves ? freeAddress() : ownOrFree(machine));
    }

    /**
     * Creates a machine outside the cluster whose disk is a copy of the disk of {@code original}. In a partition, the
     * copy is on the same side as machine {@code beside}.
     */
    public Machine copy(Machine original, int beside) {
        Machine copy = new Machine(world, new Machine.Identity(beside, original.identity().name()), original.label(),
                address(machines.size() + SPARE_ADDRESSES), nodes,
                new Machine.Watch(new CorruptionLedger(() -> false), _ -> {}));
        copy.disk().copy(original.disk());
        return copy;
    }

    /**
     * For every configuration of the key's slot that is known to any disk, returns the rows on its members' disks that
     * would survive a crash of all machines. Corrupt rows are omitted.
     */
    public List<ReplicaInvariants.Durable> durable(Key key) {
        return configurations(options.slots().slotOf(key.id())).stream()
                .map(configuration -> new ReplicaInvariants.Durable(
                        machines(configuration).stream().flatMap(machine -> durable(machine, key).stream()).toList(),
                        configuration.quorum() - corruptCopies(key) - lostCopies(configuration)))
                .toList();
    }

    /** The number of corrupt copies of a key's row; they were durable but cannot be read. */
    int corruptCopies(Key key) {
        return ledger.count(nameOf(key));
    }

    /** The row of a key on one disk. */
    public Optional<StoredRecord> durable(Machine machine, Key key) {
        return nameOf(key).recordIn(machine.disk().durable());
    }

    /** Whether the row of a key on one disk is unreadable. */
    public boolean isCorrupt(Machine machine, Key key) {
        return machine.disk().durable().containsKey(nameOf(key)) && durable(machine, key).isEmpty();
    }

    public RowName nameOf(Key key) {
        return new RowName(DurableRows.nameOf(bootstrapRecord.slots().slotOf(key.id()), key));
    }

    /** The machines that replicate a key. */
    public List<Machine> members(Key key) {
        return machines(configurations(options.slots().slotOf(key.id())).getFirst());
    }

    /** How many members of a configuration have lost their disks. */
    private int lostCopies(Configuration configuration) {
        return configuration.members().size() - machines(configuration).size();
    }

    private List<Machine> machines(Configuration configuration) {
        return machines.stream().filter(machine -> configuration.contains(machine.member())).toList();
    }

    /** The configurations of a slot that are known to any disk, newest first. */
    public List<Configuration> configurations(Slot slot) {
        Stream<Configuration> known = machines.stream().flatMap(machine -> state(machine, slot).stream())
                .map(SlotState::transition)
                .flatMap(transition -> Stream.of(transition.previous(), transition.current()))
                .filter(Objects::nonNull);
        return Stream.concat(known, Stream.of(bootstrapRecord.configuration(slot))).distinct()
                .sorted(Comparator.comparingInt(Configuration::epoch).reversed()).toList();
    }

    /** The state of a slot on one disk, if the slot was ever reconfigured. */
    public Optional<SlotState> state(Machine machine, Slot slot) {
        return Optional.ofNullable(machine.disk().durable().get(new RowName(DurableRows.nameOf(slot))))
                .map(DurableRows::readState);
    }

    /** Whether the replica that writes a row serves it or hands it over; otherwise the row is only cached. */
    private boolean hasVote(RowWrite write) {
        Machine machine = machine(write.machine());
        Slot slot = options.slots().slotOf(DurableRows.keyOf(write.row().bytes()).id());
        byte[] state = machine.disk().visible().get(new RowName(DurableRows.nameOf(slot)));
        return state == null
                ? bootstrapRecord.configuration(slot).contains(machine.member())
                : DurableRows.readState(state).replica() != ReplicaState.INACTIVE;
    }

    /**
     * Whether every slot is held by the machines that should hold it, all of them active. A member that disappeared
     * without draining remains a member as long as no node can replace it.
     */
    public boolean isSettled() {
        Function<Slot, List<Member>> expected = placement.expected();
        return IntStream.range(0, options.slots().count()).mapToObj(Slot::new)
                .allMatch(slot -> isSettled(slot, expected.apply(slot)));
    }

    /** Describes the slots that are not on the machines where they belong, for a failure message. */
    public List<String> unsettled() {
        Function<Slot, List<Member>> expected = placement.expected();
        return IntStream.range(0, options.slots().count()).mapToObj(Slot::new)
                .filter(slot -> !isSettled(slot, expected.apply(slot)))
                .map(slot -> slot.index() + ": " + configurations(slot).stream().map(each -> each.epoch() + " "
                        + machines(each).stream().map(Machine::index).toList() + " and " + lostCopies(each)
                        + " lost").toList() + " "
                        + machines.stream().map(machine -> state(machine, slot).map(state -> "node-" + machine.index()
                                + " " + state.replica() + " " + state.replicaEpoch()).orElse("-")).toList())
                .toList();
    }

    private boolean isSettled(Slot slot, List<Member> expected) {
        Configuration newest = configurations(slot).getFirst();
        List<Member> alive = newest.members().stream()
                .filter(member -> present().stream().anyMatch(machine -> machine.member().equals(member))).toList();
        return alive.equals(expected) && (newest.epoch() == BootstrapRecord.EPOCH
                || machines(newest).stream().filter(machine -> !machine.hasDeparted())
                        .allMatch(machine -> state(machine,
                                slot).filter(state -> state.isActiveIn(newest.epoch())).isPresent()));
    }

    /** Whether a disk may be lost now, which requires that nothing else is lost or corrupt. */
    public boolean mayLoseDisk() {
        return hasBootstrapped() && ledger.isClean() && isWhole();
    }

    /** Whether no machine of the cluster is blank. */
    public boolean hasBootstrapped() {
        RowName beginning = new RowName(DurableRows.nameOfBootstrapRecord());
        return present().stream().allMatch(machine -> machine.disk().durable().containsKey(beginning));
    }

    /**
     * Whether a disk may be rolled back to its snapshot. All of these conditions must hold:
     *
     * <ol>
     * <li>A disk may be lost.
     * <li>At least one configuration includes the disk.
     * <li>In every configuration that includes the disk, the members whose durable watermarks show no write after the
     * snapshot are too few to verify the disk. The configurations in the snapshot count too, because the machine will
     * trust them: no member can detect a rollback to a time when the disk was the only member of a slot.
     * <li>At least one machine that knows of a later write is still present.
     * </ol>
     */
    public boolean mayRollBack(Machine machine) {
        List<Configuration> shared = IntStream.range(0, options.slots().count()).mapToObj(Slot::new)
                .flatMap(slot -> Stream.concat(configurations(slot).stream(), snapshotConfiguration(machine, slot)))
                .filter(configuration -> configuration.contains(machine.member())).distinct().toList();
        OptionalLong snapshot = machine.disk().snapshotChanges();
        return snapshot.isPresent() && !shared.isEmpty() && mayLoseDisk()
                && present().stream().anyMatch(other -> seenChanges(other, machine) > snapshot.getAsLong())
                && shared.stream().noneMatch(each -> mayBeConfirmed(machine, snapshot.getAsLong(), each));
    }

    /**
     * The members that can detect a rollback of a machine to its snapshot: they know of a later write, and share a slot
     * with the machine in the snapshot, so that the machine asks them. If none shares a slot, all that know count.
     */
    public List<Member> verifiersOfRollback(Machine machine) {
        long snapshot = machine.disk().snapshotChanges().orElseThrow();
        List<Member> knowing = present().stream().filter(other -> seenChanges(other, machine) > snapshot)
                .map(Machine::member).toList();
        List<Member> asked = IntStream.range(0, options.slots().count()).mapToObj(Slot::new)
                .map(slot -> snapshotConfiguration(machine, slot).findAny().orElse(bootstrapRecord.configuration(slot)))
                .filter(configuration -> configuration.contains(machine.member()))
                .flatMap(configuration -> configuration.members().stream()).filter(knowing::contains).toList();
        return asked.isEmpty() ? knowing : asked;
    }

    private Stream<Configuration> snapshotConfiguration(Machine machine, Slot slot) {
        return Stream.ofNullable(machine.disk().snapshotRows().get(new RowName(DurableRows.nameOf(slot))))
                .map(DurableRows::readState).map(SlotState::current);
    }

    private boolean mayBeConfirmed(Machine machine, long changes, Configuration configuration) {
        long unaware = machines(configuration).stream()
                .filter(other -> other != machine && seenChanges(other, machine) <= changes).count();
        return 1 + unaware >= configuration.quorum();
    }

    /** The write watermark that the disk of {@code verifier} stores for the disk of {@code machine}. */
    private static long seenChanges(Machine verifier, Machine machine) {
        byte[] mark = verifier.disk().durable().get(new RowName(DurableRows.nameOfMark(machine.member())));
        return mark == null ? 0 : DurableRows.readNumber(mark);
    }

    /** Whether every slot has at least three members, all of which are active and still have their disks. */
    private boolean isWhole() {
        return IntStream.range(0, options.slots().count()).mapToObj(Slot::new).allMatch(slot -> {
            Configuration newest = configurations(slot).getFirst();
            boolean isChanging = machines.stream().anyMatch(machine -> state(machine, slot)
                    .filter(state -> state.promised() != null).isPresent());
            return !isChanging && newest.members().size() >= 3
                    && machines(newest).size() == newest.members().size()
                    && (newest.epoch() == BootstrapRecord.EPOCH || machines(newest).stream().allMatch(machine -> state(
                            machine, slot).filter(state -> state.isActiveIn(newest.epoch())).isPresent()));
        });
    }

    /**
     * The largest difference there has been between two clocks that their nodes may trust, which excludes clocks that
     * have jumped. A node that starts after a jump trusts its clock if another node confirms it, or if there is no
     * other node.
     *
     * @param certainFrom the time from which all nodes had a trusted clock
     */
    public ExpiryWindow expiryWindow(long certainFrom) {
        long least = machines.stream().mapToLong(machine -> machine.clock().leastErrorNanos()).min().orElse(0);
        long greatest = machines.stream().mapToLong(machine -> machine.clock().greatestErrorNanos()).max().orElse(0);
        List<Long> starts = machines.stream().flatMap(machine -> machine.clock().starts().stream()
                .filter(offset -> mayBeTrusted(machine, offset))).toList();
        long steps = greatest - least;
        long starting = starts.stream().reduce(greatest, Math::max) - starts.stream().reduce(least, Math::min);
        long spread = starting == steps ? steps : starting + steps;
        boolean isAlwaysCertain = spread < TOLERATED_SKEW_NANOS
                && machines.stream().noneMatch(machine -> machine.clock().hasJumped());
        return new ExpiryWindow(spread, isAlwaysCertain ? 0 : certainFrom);
    }

    /** With two nodes, a node whose clock has jumped confirms the other if that one starts with the same time. */
    private boolean mayBeTrusted(Machine machine, long offset) {
        return fewest < 2 || machines.stream().filter(other -> other != machine)
                .anyMatch(other -> fewest == 2 ? other.clock().wasAt(offset) : other.clock().hasStartedAt(offset));
    }

    /** Records that a machine has begun or finished draining. A machine that drained earlier may have no slot yet. */
    public void drains() {
        fewest = Math.min(fewest, (int) present().stream().filter(machine -> !machine.isDraining()).count());
        fewest = Math.min(fewest, (int) IntStream.range(0, options.slots().count()).mapToObj(Slot::new)
                .flatMap(slot -> machines(configurations(slot).getFirst()).stream()).distinct().count());
    }

    private Endpoint ownOrFree(Machine machine) {
        boolean taken = machines.stream()
                .anyMatch(other -> other.isUp() && other.endpoint().equals(machine.endpoint()));
        return taken ? freeAddress() : machine.endpoint();
    }

    private Endpoint freeAddress() {
        List<Endpoint> used = machines.stream().filter(Machine::isUp).map(Machine::endpoint).toList();
        List<Endpoint> free = IntStream.range(0, machines.size() + SPARE_ADDRESSES).mapToObj(this::address)
                .filter(address -> !used.contains(address)).toList();
        return free.get(random.nextInt(free.size()));
    }

    public Endpoint address(int index) {
        return Endpoint.of(new byte[]{10, 0, (byte) subnet, (byte) (1 + index)}, PORT);
    }
}
