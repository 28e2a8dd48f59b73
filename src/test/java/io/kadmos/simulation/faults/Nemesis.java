package io.kadmos.simulation.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import io.kadmos.dht.node.Node;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.RecoveryOrder;
import io.kadmos.dht.record.RecoveryOrder.Intent;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Cluster;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.cluster.SimulatedNodes;
import io.kadmos.simulation.runtime.DiskHealth;
import io.kadmos.simulation.runtime.NetworkConditions;
import io.kadmos.simulation.runtime.Partition;
import io.kadmos.simulation.runtime.RowName;
import io.kadmos.simulation.runtime.SimulatedNetwork;
import io.kadmos.simulation.runtime.SimulatedVolume;
import io.kadmos.simulation.runtime.World;

/** Injects the faults that the seed's options enable until it is stopped, and then heals them. */
public final class Nemesis {

    /** Each change of the weather widens or narrows all paths, also during transfers. */
    private static final List<Integer> PATH_BYTES = List.of(65_507, SimulatedNetwork.MAX_DATAGRAM_BYTES, 8_972, 1_472);
    private static final Set<Fault> REMOVING_A_DISK = Set.of(Fault.DRAINS, Fault.DISK_LOSSES, Fault.ROLLBACKS,
            Fault.FORCE_REMOVALS, Fault.CORRUPTED_STARTS);
    /** A process may restart before another node notices; the longest downtime is a thousand times as long. */
    private static final long MIN_ABSENCE_NANOS = 4_000_000L;
    /** About ten years. */
    private static final double MAX_HOURS = 100_000;

    /** Long enough for the node to notice. */
    private static final long MAX_HANG_NANOS = 15_000_000_000L;

    private static final int MAX_CRASHES_OF_A_LOOP = 12;
    private static final long MAX_LIFE_NANOS = 3_000_000_000L;
    /** Long enough for the other nodes to notice the loss. */
    private static final long UNTIL_FORCE_REMOVED_NANOS = 8_000_000_000L;

    private final World world;
    private final Cluster cluster;
    private final SimulationOptions options;
    private final RandomGenerator random;
    private final Map<Fault, Integer> injected = new TreeMap<>();
    private final DiskCopies copies;
    private final Optional<SecondCluster> second;
    private final List<Rollback> rollbacks = new ArrayList<>();
    private boolean active;
    private long longPartitionEndsNanos;
    private int conditionsChanges;

    /** A disk that was rolled back, and the disks that can detect it. */
    private record Rollback(Machine machine, DiskId disk, List<Member> verifiers) {}

    public Nemesis(World world, Cluster cluster, SimulationOptions options) {
        this.world = world;
        this.cluster = cluster;
        this.options = options;
        this.random = world.fork();
        this.copies = new DiskCopies(world, cluster, what -> inject(Fault.DISK_COPIES, what));
        this.second = Optional.of(options).filter(each -> each.has(Fault.SECOND_CLUSTER))
                .map(each -> new SecondCluster(world, cluster, each));
    }

    public Optional<SecondCluster> secondCluster() {
        return second;
    }

    /** How often each fault was injected, excluding faults skipped because the cluster could not have survived them. */
    public Map<Fault, Integer> injected() {
        return injected;
    }

    public void start() {
        active = true;
        changeConditions();
        changeDisks();
        if (options.has(Fault.NARROW_LINKS)) {
            inject(Fault.NARROW_LINKS, SlowLinks.narrowAll(world, random));
        }
        second.ifPresent(SecondCluster::start);
        wait(this::strike);
    }

    /** Heals all faults: the network and disks are healthy, clocks are correct, and no machine is down or paused. */
    public void heal() {
        active = false;
        world.timeline().add("healed");
        copies.end();
        second.ifPresent(SecondCluster::end);
        world.network().calm();
        for (Machine machine : cluster.machines()) {
            machine.disk().health(DiskHealth.GOOD);
            machine.disk().volume().enlarge();
            machine.disk().hang(false);
            machine.disk().wear(null);
            machine.clock().correct();
            machine.wake();
            if (options.restartsAtTheEnd() || machine.isDraining()) {
                machine.crash();
            }
        }
        cluster.bootAll();
    }

    private void wait(Runnable then) {
        long mean = options.trouble().toNanos();
        world.scheduler().after((long) (-Math.log(1 - random.nextDouble()) * mean), () -> {
            if (active) {
                then.run();
                wait(then);
            }
        });
    }

    private void strike() {
        List<Fault> faults = new ArrayList<>(options.faults());
        faults.remove(Fault.OLD_BOOTSTRAP); // it precedes the run
        faults.remove(Fault.NARROW_LINKS); // links are narrow from the start of the run
        if (faults.isEmpty() || copies.isOneRunning()) {
            return;
        }
        Fault fault = faults.get(random.nextInt(faults.size()));
        Machine victim = cluster.present().get(random.nextInt(cluster.present().size()));
        if (REMOVING_A_DISK.contains(fault) && isLastVerifier(victim)) {
            return; // a rollback is detected only while disks with its watermarks remain (protocol.md B1)
        }
        switch (fault) {
            case LOSS, DUPLICATION, BIT_FLIPS, SLOW_DATAGRAMS -> inject(fault, "the network has " + changeConditions());
            case SLOW_SYNCS, READ_ERRORS -> inject(fault, "the disk of node-" + changeDisks().index() + " changes");
            case PARTITIONS -> partition(fault, Duration.ofMillis(random.nextLong(100, 6_000)));
            case LONG_PARTITIONS -> longPartition();
            case CRASHES -> crash(victim);
            case SHUTDOWNS, NEW_ADDRESSES -> shutDown(fault, victim);
            case PAUSES -> pause(victim);
            case CLOCK_STEPS -> step(fault, victim, Duration.ofMillis(random.nextLong(-10_000, 10_001)));
            case HOUR_STEPS -> step(fault, victim, Duration.ofHours(random.nextBoolean() ? 1 : -1));
            case BIT_ROT -> rot(victim);
            case FULL_DISKS -> fill(victim);
            case JOINS -> join();
            case DRAINS -> drain(victim);
            case DISK_LOSSES -> loseDisk(victim);
            case ROLLBACKS -> rollBack(victim);
            case HUNG_DISKS -> hang(victim);
            case CLOCK_JUMPS -> jump(victim);
            case DISK_COPIES -> copies.start(victim);
            case CRASH_LOOPS -> crashAgain(victim, random.nextInt(3, MAX_CRASHES_OF_A_LOOP));
            case FORCE_REMOVALS -> forceRemove(victim);
            case PERSISTENT_READ_ERRORS -> wear(victim);
            case CORRUPTED_STARTS -> spoil(victim);
            case SECOND_CLUSTER -> second.flatMap(other -> other.displace(this::bootLater)).ifPresent(
                    displaced -> inject(fault, "another cluster takes the address of node-" + displaced.index()));
            case THIN_LINKS -> inject(fault, SlowLinks.thinOne(world, victim, random));
            case OLD_BOOTSTRAP, NARROW_LINKS -> throw new IllegalStateException("nothing that strikes");
        }
    }

    /** Whether a rollback is undetected, and no other machine that will stay can detect it. */
    private boolean isLastVerifier(Machine victim) {
        rollbacks.removeIf(rollback -> !rollback.machine().label().equals(rollback.disk()));
        List<Member> staying = cluster.present().stream().filter(other -> other != victim && !other.isDraining())
                .map(Machine::member).toList();
        return rollbacks.stream().map(Rollback::verifiers).anyMatch(
                verifiers -> verifiers.contains(victim.member()) && staying.stream().noneMatch(verifiers::contains));
    }

    private void inject(Fault fault, String what) {
        injected.merge(fault, 1, Integer::sum);
        world.timeline().add(what);
    }

    private NetworkConditions changeConditions() {
        double severity = random.nextDouble();
        NetworkConditions conditions = new NetworkConditions(Duration.ofNanos(random.nextLong(100_000, 20_000_000)),
                rate(Fault.SLOW_DATAGRAMS, 0.005), rate(Fault.LOSS, 0.3 * severity),
                rate(Fault.DUPLICATION, 0.2 * severity), rate(Fault.BIT_FLIPS, 0.001));
        world.network().conditions(conditions);
        world.network().pathBytes(PATH_BYTES.get(conditionsChanges++ % PATH_BYTES.size()));
        return conditions;
    }

    private Machine changeDisks() {
        Machine machine = cluster.present().get(random.nextInt(cluster.present().size()));
        machine.disk().health(new DiskHealth(Duration.ofNanos(random.nextLong(50_000, 5_000_000)),
                rate(Fault.SLOW_SYNCS, 0.02), rate(Fault.READ_ERRORS, 0.05)));
        return machine;
    }

    private double rate(Fault fault, double rate) {
        return options.has(fault) ? rate : 0;
    }

    /** One at a time, because several would soon cut every link. */
    private void longPartition() {
        if (world.scheduler().nowNanos() >= longPartitionEndsNanos) {
            long replaceAfterMillis = SimulatedNodes.SLOTS.replaceAfter().toMillis();
            Duration duration = Duration.ofMillis(random.nextLong(replaceAfterMillis, 3 * replaceAfterMillis));
            longPartitionEndsNanos = world.scheduler().nowNanos() + duration.toNanos();
            partition(Fault.LONG_PARTITIONS, duration);
        }
    }

    /** Cuts some links permanently. */
    public void breakLinks() {
        List<Partition.Shape> stable = Stream.of(Partition.Shape.values())
                .filter(each -> each != Partition.Shape.FLAPPING).toList();
        Partition.Shape shape = stable.get(random.nextInt(stable.size()));
        inject(Fault.LONG_PARTITIONS, "partition " + shape + " until the end");
        world.network().cut(Partition.draw(shape, cluster.machines().size(), world.scheduler(), random));
    }

    private void partition(Fault fault, Duration duration) {
        Partition.Shape[] shapes = Partition.Shape.values();
        Partition.Shape shape = shapes[random.nextInt(shapes.length)];
        Partition partition = Partition.draw(shape, cluster.machines().size(), world.scheduler(), random);
        inject(fault, "partition " + shape + " for " + duration);
        world.network().cut(partition);
        world.scheduler().after(duration.toNanos(), () -> world.network().heal(partition));
    }

    private void crash(Machine victim) {
        boolean isOfAll = random.nextInt(6) == 0;
        List<Machine> victims = isOfAll ? cluster.present() : List.of(victim);
        for (Machine each : victims) {
            inject(Fault.CRASHES, "node-" + each.index() + " crashes");
            each.crash();
            bootLater(each);
        }
    }

    private void shutDown(Fault fault, Machine victim) {
        inject(fault, "node-" + victim.index() + " is shut down");
        victim.terminate(() -> bootLater(victim));
    }

    private void bootLater(Machine machine) {
        world.scheduler().after((long) (MIN_ABSENCE_NANOS * Math.pow(1_000, random.nextDouble())), () -> {
            if (!machine.isUp() && !machine.hasDeparted()) {
                cluster.boot(machine);
                world.timeline().add("node-" + machine.index() + " starts at " + machine.endpoint());
            }
        });
    }

    /** A machine joins, for the first time or again. */
    private void join() {
        List<Machine> absent = cluster.machines().stream().filter(Machine::hasDeparted)
                .filter(machine -> !machine.isUp()).toList();
        if (!absent.isEmpty()) {
            Machine joiner = absent.get(random.nextInt(absent.size()));
            cluster.boot(joiner);
            inject(Fault.JOINS, "node-" + joiner.index() + " joins at " + joiner.endpoint());
        }
    }

    /** Drains a machine, which leaves permanently once its node reports that it has handed over everything. */
    private void drain(Machine victim) {
        if (cluster.present().size() > 2 && victim.isServing()) {
            inject(Fault.DRAINS, "node-" + victim.index() + " drains");
            victim.drain(() -> {
                world.timeline().add("node-" + victim.index() + " has drained and goes");
                cluster.drains();
                victim.depart();
                victim.crash();
            });
            cluster.drains();
        }
    }

    /** Loses at most one disk per slot until the slot is fully replicated again; the protocol tolerates no more. */
    private void loseDisk(Machine victim) {
        if (cluster.mayLoseDisk()) {
            inject(Fault.DISK_LOSSES, "node-" + victim.index() + " loses its disk");
            victim.loseDisk(cluster.newDisk());
            bootLater(victim);
        }
    }

    /** A node that no longer trusts its disk does not start, and gets a new disk. This counts as one lost disk. */
    private void spoil(Machine victim) {
        if (cluster.mayLoseDisk()) {
            inject(Fault.CORRUPTED_STARTS, "node-" + victim.index() + " crashes, and its disk has lost a bit");
            victim.spoilDisk(cluster.newDisk());
            bootLater(victim);
        }
    }

    /**
     * Crashes the process the given number of times, each time soon after it starts. Like every fault, a crash is not
     * injected while a disk copy has not yet detected that it is a copy ({@link DiskCopies#start}).
     */
    private void crashAgain(Machine victim, int times) {
        if (!active || times == 0 || victim.hasDeparted()) {
            return;
        }
        if (!copies.isOneRunning()) {
            inject(Fault.CRASH_LOOPS, "node-" + victim.index() + " crashes, and will " + times + " times");
            victim.crash();
            bootLater(victim);
        }
        world.scheduler().after(random.nextLong(MAX_LIFE_NANOS), () -> crashAgain(victim, times - 1));
    }

    /**
     * Destroys a machine. Once the other nodes have noticed, an operator force-removes it through an arbitrary node. In
     * every second run the operator uses a recovery instead, which must lose no more than a force-removal.
     */
    private void forceRemove(Machine victim) {
        if (cluster.present().size() > 2 && cluster.mayLoseDisk()) {
            inject(Fault.FORCE_REMOVALS, "node-" + victim.index() + " is gone for good");
            Intent intent = options.seed() % 2 == 0 ? Intent.FORCE_REMOVE : Intent.ACT;
            RecoveryOrder order = new RecoveryOrder(Set.of(victim.member()), intent);
            victim.loseDisk(cluster.newDisk());
            victim.depart();
            world.scheduler().after(UNTIL_FORCE_REMOVED_NANOS, () -> {
                List<Machine> serving = cluster.present().stream().filter(Machine::isServing).toList();
                if (active && !serving.isEmpty()) {
                    Machine through = serving.get(random.nextInt(serving.size()));
                    world.timeline().add("node-" + victim.index() + " is given up through node-" + through.index());
                    through.node().ifPresent(node -> forceRemove(node, order));
                }
            });
        }
    }

    private void forceRemove(Node through, RecoveryOrder order) {
        var _ = through.recover(order).whenComplete((outcome, thrown) -> {
            if (thrown != null) {
                world.bug("giving up a node", thrown);
            } else {
                world.timeline().add("giving it up ends with " + outcome);
            }
        });
    }

    /** Takes a snapshot, and rolls back to it once enough other disks know of later writes. */
    private void rollBack(Machine victim) {
        if (victim.disk().snapshotChanges().isEmpty()) {
            world.timeline().add("a snapshot of node-" + victim.index() + "'s disk is taken");
            victim.disk().takeSnapshot();
        } else if (cluster.mayRollBack(victim)) {
            inject(Fault.ROLLBACKS, "node-" + victim.index() + "'s disk is put back to its snapshot");
            rollbacks.add(new Rollback(victim, victim.label(), cluster.verifiersOfRollback(victim)));
            victim.rollBack(cluster.newDisk());
            bootLater(victim);
        }
    }

    /** Does not extend an existing pause: no attempt may outlast its deduplication window. */
    private void pause(Machine victim) {
        long millis = (long) (100 * Math.pow(300, random.nextDouble()));
        if (victim.isFrozen()) {
            return;
        }
        inject(Fault.PAUSES, "node-" + victim.index() + " pauses for " + millis + " ms");
        victim.freeze(Duration.ofMillis(millis));
    }

    private void step(Fault fault, Machine victim, Duration by) {
        inject(fault, "node-" + victim.index() + "'s clock steps by " + by);
        victim.stepClock(by);
    }

    /** Makes all clocks jump together, or the clock of one machine, whose process may have to start with that time. */
    private void jump(Machine victim) {
        long hours = (long) Math.pow(MAX_HOURS, random.nextDouble());
        Duration by = Duration.ofHours(random.nextBoolean() ? hours : -hours).plusMillis(random.nextLong(3_600_000));
        boolean isOfAll = random.nextInt(3) == 0;
        (isOfAll ? cluster.machines() : List.of(victim)).forEach(machine -> step(Fault.CLOCK_JUMPS, machine, by));
        if (random.nextInt(3) == 0) {
            crash(victim);
        }
    }

    private void rot(Machine victim) {
        if (victim.disk().rot()) {
            inject(Fault.BIT_ROT, "a row of node-" + victim.index() + " rots");
        }
    }

    private void hang(Machine victim) {
        inject(Fault.HUNG_DISKS, "node-" + victim.index() + "'s disk hangs");
        victim.disk().hang(true);
        world.scheduler().after(random.nextLong(MAX_HANG_NANOS), () -> victim.disk().hang(false));
    }

    /** Affects one disk at a time: a third member cannot transfer the state from two members that cannot be listed. */
    private void wear(Machine victim) {
        List<RowName> records = victim.disk().durable().keySet().stream().filter(RowName::isRecord).toList();
        if (!records.isEmpty()) {
            inject(Fault.PERSISTENT_READ_ERRORS, "a part of node-" + victim.index() + "'s disk becomes unreadable");
            cluster.machines().forEach(machine -> machine.disk().wear(null));
            victim.disk().wear(records.get(random.nextInt(records.size())));
        }
    }

    private void fill(Machine victim) {
        inject(Fault.FULL_DISKS, "node-" + victim.index() + "'s disk is full");
        long takenBytes = random.nextBoolean() ? SimulatedVolume.MARGIN_BYTES : 2 * SimulatedVolume.RESERVE_BYTES;
        victim.disk().volume().leaveFree(random.nextLong(-takenBytes, SimulatedVolume.MARGIN_BYTES));
        world.scheduler().after(random.nextLong(5_000_000_000L), victim.disk().volume()::enlarge);
    }
}
