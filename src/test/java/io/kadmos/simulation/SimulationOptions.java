package io.kadmos.simulation;

import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import io.kadmos.dht.record.SlotSpace;
import io.kadmos.simulation.cluster.Topology;
import io.kadmos.simulation.faults.Fault;

/**
 * The parameters of a run, derived from its seed before the run starts and printed with every failure.
 *
 * @param spares the number of machines that may join later
 * @param copies the replication factor
 * @param slots the slot space; small in most runs, so that startup is fast and repair causes little traffic
 * @param bootstrapsWithoutFaults whether the cluster may bootstrap before the first fault
 * @param bigValues whether values of 64 KiB and 1 MiB occur
 * @param trouble the mean time between two faults
 * @param rowCacheBytes the size of each node's row cache
 * @param restartsAtTheEnd whether healing begins with a crash of all machines, after which no node caches rows that its
 *     disk has lost
 */
public record SimulationOptions(long seed, int machines, int spares, int copies, SlotSpace slots, Set<Fault> faults,
        boolean bootstrapsWithoutFaults, int clients, int attempts, boolean bigValues, Duration trouble,
        long rowCacheBytes,
        boolean restartsAtTheEnd, Topology topology) {

    public static final SlotSpace FEW_SLOTS = new SlotSpace(4);
    private static final int USUAL_MACHINES = 5;
    private static final int USUAL_COPIES = 3;
    private static final int MAX_MACHINES = 9;
    private static final int MAX_COPIES = 7;
    private static final int MAX_SPARES = 3;
    /** Holds only a few rows, so that rows are evicted often. */
    private static final long TINY_CACHE = 4_000;
    private static final long LARGE_CACHE = 4L << 20;

    public SimulationOptions {
        faults = Collections.unmodifiableSet(new TreeSet<>(faults));
        if (copies < 1 || copies > machines + spares) {
            throw new IllegalArgumentException(copies + " copies on " + (machines + spares) + " machines");
        }
    }

    /** The options of a seed: three machines most of the time, and any number of faults. */
    public static SimulationOptions of(long seed) {
        RandomGenerator random = new SplittableRandom(seed ^ 0x4b61646d6f73L);
        int machines = random.nextInt(3) > 0 ? USUAL_COPIES : random.nextInt(1, USUAL_MACHINES + 1);
        int copies = Math.min(machines, random.nextInt(8) > 0 ? USUAL_COPIES : random.nextInt(1, USUAL_COPIES + 1));
        RandomGenerator size = new SplittableRandom(seed ^ 0x73697a65L);
        if (Boolean.getBoolean("simulation.large") || size.nextInt(8) == 0) {
            machines = size.nextInt(USUAL_COPIES + 1, MAX_MACHINES + 1);
            copies = size.nextInt(USUAL_COPIES, Math.min(machines, MAX_COPIES) + 1);
        }
        return new SimulationOptions(seed, machines, spares(seed), copies, slots(size), faults(seed, random),
                random.nextInt(4) > 0,
                random.nextInt(2, 7), random.nextInt(200, 400), random.nextInt(8) == 0,
                Duration.ofMillis(random.nextInt(300, 3_000)), random.nextBoolean() ? TINY_CACHE : LARGE_CACHE,
                random.nextBoolean(), Topology.of(seed));
    }

    /** The faults of a seed in a cluster of five machines that all have a copy. */
    public static SimulationOptions withFiveCopies(long seed) {
        SimulationOptions any = of(seed);
        return new SimulationOptions(seed, USUAL_MACHINES, any.spares, USUAL_MACHINES, FEW_SLOTS, any.faults,
                any.bootstrapsWithoutFaults, any.clients, any.attempts, any.bigValues, any.trouble, any.rowCacheBytes,
                any.restartsAtTheEnd, any.topology);
    }

    /** A fault-free cluster for step-by-step scenarios. */
    public static SimulationOptions calm(long seed, int machines) {
        return new SimulationOptions(seed, machines, 0, Math.min(machines, USUAL_COPIES), FEW_SLOTS, Set.of(), true, 0,
                0, false,
                Duration.ofSeconds(1), LARGE_CACHE, false, Topology.NEAREST);
    }

    /**
     * Whether rollbacks may return to before the first start. This is excluded with a single initial member, which
     * would bootstrap a different cluster (protocol.md §12.4).
     */
    boolean snapshotsEmptyDisks() {
        return faults.contains(Fault.ROLLBACKS) && machines > 1 && seed % 3 == 0;
    }

    /** Whether an import announces a restore as the clients start, so that ordinary and timed chains meet. */
    boolean restoresBackup() {
        return seed % 4 == 1;
    }

    /** These options with a row cache that holds almost nothing. */
    public SimulationOptions withTinyCache() {
        return new SimulationOptions(seed, machines, spares, copies, slots, faults, bootstrapsWithoutFaults, clients,
                attempts,
                bigValues,
                trouble, 1, restartsAtTheEnd, topology);
    }

    /** These options with machines that may join later, and a different replication factor. */
    public SimulationOptions withSpares(int count, int copiesOfEach) {
        return new SimulationOptions(seed, machines, count, copiesOfEach, slots, faults, bootstrapsWithoutFaults,
                clients,
                attempts,
                bigValues, trouble, rowCacheBytes, restartsAtTheEnd, topology);
    }

    /** These options with another placement rule and other zones. */
    public SimulationOptions with(Topology other) {
        return new SimulationOptions(seed, machines, spares, copies, slots, faults, bootstrapsWithoutFaults, clients,
                attempts,
                bigValues, trouble, rowCacheBytes, restartsAtTheEnd, other);
    }

    /** Whether the run ends with links that stay broken, under which the slots must come to rest. */
    boolean endsWithBrokenLinks() {
        return seed % 5 == 2 && slots.equals(FEW_SLOTS);
    }

    /** These options with 2^{@code bits} slots. */
    public SimulationOptions withSlotBits(int bits) {
        return new SimulationOptions(seed, machines, spares, copies, new SlotSpace(bits), faults,
                bootstrapsWithoutFaults, clients,
                attempts, bigValues, trouble, rowCacheBytes, restartsAtTheEnd, topology);
    }

    /** Three machines that crash and restart continually, while datagrams are delayed and lost. */
    public static SimulationOptions restarting(long seed) {
        return new SimulationOptions(seed, USUAL_COPIES, 0, USUAL_COPIES, FEW_SLOTS,
                EnumSet.of(Fault.CRASHES, Fault.SLOW_DATAGRAMS, Fault.LOSS, Fault.SLOW_SYNCS), true, 8, 400, false,
                Duration.ofMillis(100), LARGE_CACHE, false, Topology.NEAREST);
    }

    /** Like {@link #restarting}, but another machine joins early, so that most slots are in a later epoch. */
    public static SimulationOptions joinedAndRestarting(long seed) {
        return new SimulationOptions(seed, USUAL_COPIES, 1, USUAL_COPIES, FEW_SLOTS,
                EnumSet.of(Fault.CRASHES, Fault.SLOW_DATAGRAMS, Fault.LOSS, Fault.SLOW_SYNCS, Fault.JOINS), true, 8,
                600, false, Duration.ofMillis(100), LARGE_CACHE, false, Topology.NEAREST);
    }

    /** Machines join and leave continually, while datagrams are delayed and lost and machines are partitioned. */
    public static SimulationOptions moving(long seed) {
        return new SimulationOptions(seed, USUAL_COPIES, 2, USUAL_COPIES, FEW_SLOTS,
                EnumSet.of(Fault.SLOW_DATAGRAMS, Fault.LOSS, Fault.PARTITIONS, Fault.JOINS, Fault.DRAINS), true, 8,
                300, false, Duration.ofMillis(400), LARGE_CACHE, false, Topology.NEAREST);
    }

    /** Processes crash and pause and are partitioned, while datagrams are delayed and lost. */
    public static SimulationOptions interrupted(long seed) {
        return new SimulationOptions(seed, USUAL_COPIES, 0, USUAL_COPIES, FEW_SLOTS,
                EnumSet.of(Fault.CRASHES, Fault.SLOW_DATAGRAMS, Fault.LOSS, Fault.PARTITIONS, Fault.PAUSES), true, 4,
                250, false, Duration.ofMillis(400), LARGE_CACHE, false, Topology.NEAREST);
    }

    /** Nodes of a second cluster keep taking addresses, while machines join and datagrams are lost. */
    public static SimulationOptions besideSecondCluster(long seed) {
        return new SimulationOptions(seed, USUAL_COPIES, 1, USUAL_COPIES, FEW_SLOTS,
                EnumSet.of(Fault.SECOND_CLUSTER, Fault.LOSS, Fault.JOINS), true, 4, 300, false, Duration.ofMillis(500),
                LARGE_CACHE, false, Topology.NEAREST);
    }

    public boolean has(Fault fault) {
        return faults.contains(fault);
    }

    /** How many copies must agree. */
    public int quorum() {
        return copies / 2 + 1;
    }

    private static SlotSpace slots(RandomGenerator random) {
        return random.nextInt(Integer.getInteger("simulation.manyslots", 400)) == 0 ? SlotSpace.DEFAULT : FEW_SLOTS;
    }

    private static SplittableRandom membership(long seed) {
        return new SplittableRandom(seed ^ 0x6d656d62657273L);
    }

    private static int spares(long seed) {
        return membership(seed).nextInt(MAX_SPARES + 1);
    }

    /** Whether machines join and leave permanently is chosen separately, so that seeds keep their other choices. */
    private static Set<Fault> faults(long seed, RandomGenerator random) {
        Set<Fault> faults = someFaults(random);
        RandomGenerator membership = membership(seed).split();
        Stream.of(Fault.JOINS, Fault.DRAINS, Fault.DISK_LOSSES, Fault.ROLLBACKS).filter(_ -> membership.nextBoolean())
                .forEach(faults::add);
        if (new SplittableRandom(seed ^ 0x76657273696f6eL).nextInt(3) == 0) {
            faults.add(Fault.OLD_BOOTSTRAP);
        }
        if (new SplittableRandom(seed ^ 0x68616e6773L).nextInt(4) == 0) {
            faults.add(Fault.HUNG_DISKS);
        }
        if (new SplittableRandom(seed ^ 0x6c6f6f7073L).nextInt(6) == 0) {
            faults.add(Fault.CRASH_LOOPS);
        }
        if (new SplittableRandom(seed ^ 0x676976657570L).nextInt(6) == 0) {
            faults.add(Fault.FORCE_REMOVALS);
        }
        if (new SplittableRandom(seed ^ 0x776f726eL).nextInt(6) == 0) {
            faults.add(Fault.PERSISTENT_READ_ERRORS);
        }
        if (new SplittableRandom(seed ^ 0x73706f696cL).nextInt(6) == 0) {
            faults.add(Fault.CORRUPTED_STARTS);
        }
        if (new SplittableRandom(seed ^ 0x636c6f636b73L).nextInt(6) == 0) {
            faults.add(Fault.CLOCK_JUMPS);
        }
        if (new SplittableRandom(seed ^ 0x636f70696573L).nextInt(4) == 0) {
            faults.add(Fault.DISK_COPIES);
        }
        if (new SplittableRandom(seed ^ 0x6e6172726f77L).nextInt(6) == 0) {
            faults.add(Fault.NARROW_LINKS);
        }
        if (new SplittableRandom(seed ^ 0x6c6f6e67L).nextInt(6) == 0) {
            faults.add(Fault.LONG_PARTITIONS);
        }
        if (new SplittableRandom(seed ^ 0x7365636f6e64L).nextInt(5) == 0) {
            faults.add(Fault.SECOND_CLUSTER);
        }
        if (new SplittableRandom(seed ^ 0x7468696eL).nextInt(4) == 0) {
            faults.add(Fault.THIN_LINKS);
        }
        return faults;
    }

    private static Set<Fault> someFaults(RandomGenerator random) {
        Set<Fault> faults = EnumSet.noneOf(Fault.class);
        double share = random.nextDouble();
        for (Fault fault : EnumSet.range(Fault.LOSS, Fault.NEW_ADDRESSES)) {
            boolean rare = fault == Fault.HOUR_STEPS || fault == Fault.FULL_DISKS;
            if (random.nextDouble() < (rare ? share / 8 : share)) {
                faults.add(fault);
            }
        }
        return faults;
    }
}
