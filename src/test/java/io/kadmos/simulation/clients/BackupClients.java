package io.kadmos.simulation.clients;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.BackupSnapshot;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Slot;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.checkers.BackupChecker;
import io.kadmos.simulation.cluster.Cluster;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.runtime.World;

/**
 * Clients that take backups through arbitrary nodes while the other clients work. Some read their snapshot only seconds
 * later, and some abandon it. {@link BackupChecker} judges every backup that was read whole from its snapshot.
 */
public final class BackupClients {

    private static final Call CALL = Call.within(Duration.ofSeconds(2));
    private static final long MAX_DELAY_NANOS = 8_000_000_000L;

    private final World world;
    private final Cluster cluster;
    private final Workload workload;
    private final TransactionHistory transactions;
    private final RandomGenerator random;
    private final List<Slot> slots;
    private final List<BackupChecker.Backup> backups = new ArrayList<>();
    private long longestThoughtNanos = 3_000_000_000L;
    private int left;

    public BackupClients(World world, Cluster cluster, Workload workload, TransactionHistory transactions,
            SimulationOptions options) {
        this.world = world;
        this.cluster = cluster;
        this.workload = workload;
        this.transactions = transactions;
        this.random = new SplittableRandom(options.seed() ^ 0x6261636b7570L);
        this.slots = Stream.concat(workload.keys().stream(), transactions.accounts().stream())
                .map(key -> options.slots().slotOf(key.id())).distinct().toList();
        this.left = random.nextInt(3) == 0 ? 12 : 0;
    }

    /** Makes the clients run whatever the seed is, and hardly pause. */
    public void insist() {
        left = 150;
        longestThoughtNanos = 200_000_000L;
    }

    public void start() {
        if (left > 0) {
            world.scheduler().after(random.nextLong(longestThoughtNanos), () -> {
                if (left-- > 0) {
                    take();
                    start();
                }
            });
        }
    }

    public void stop() {
        left = 0;
    }

    private void take() {
        List<Machine> serving = cluster.machines().stream().filter(Machine::isServing).toList();
        if (serving.isEmpty()) {
            return;
        }
        long beganAt = world.scheduler().nowNanos();
        var _ = serving.get(random.nextInt(serving.size())).node().orElseThrow().snapshot(CALL).thenAccept(taken -> {
            workload.history().count(taken.isPresent() ? "Snapshots" : "Snapshots refused");
            long takenAt = world.scheduler().nowNanos();
            if (taken.isPresent() && random.nextInt(200) > 0) {
                world.scheduler().after(random.nextInt(16) == 0 ? random.nextLong(MAX_DELAY_NANOS) : 0,
                        () -> read(taken.get(), new BackupChecker.Backup(beganAt, takenAt, new TreeMap<>())));
            }
        }).exceptionally(this::bug);
    }

    private void read(BackupSnapshot snapshot, BackupChecker.Backup backup) {
        var _ = new SnapshotReader(snapshot, "", CALL).read(slots).thenAccept(read -> {
            snapshot.close();
            workload.history().count(read.isPresent() ? "Backups" : "Backups lost");
            read.ifPresent(values -> {
                values.forEach((key, body) -> add(key, body, backup));
                backups.add(backup);
            });
        }).exceptionally(this::bug);
    }

    private void add(Key key, Body body, BackupChecker.Backup backup) {
        if (workload.keys().contains(key) || transactions.accounts().contains(key)) {
            workload.values().writerOf(body).ifPresentOrElse(writer -> backup.values().put(key, writer),
                    () -> world.findings().add(key, "a backup has a value that no attempt wrote: " + body));
        }
    }

    /** Reports the violations. The open requests must have been ended. */
    public void judge() {
        if (backups.isEmpty()) {
            return;
        }
        List<BackupChecker.Write> writes = new ArrayList<>(transactions.writesOfAccounts());
        workload.keys().forEach(key -> writes.addAll(BackupChecker.writesOf(key, workload.history().of(key))));
        Map<Key, List<Integer>> orders = new HashMap<>();
        BackupChecker checker = new BackupChecker(writes,
                key -> orders.computeIfAbsent(key, _ -> cluster.invariants().traces(key).values()));
        backups.stream().flatMap(backup -> checker.check(backup).stream()).findFirst().ifPresent(world.findings()::add);
    }

    private Void bug(Throwable thrown) {
        world.bug("a backup", thrown);
        return null;
    }
}
