package io.kadmos.simulation.clients;

import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

import io.kadmos.dht.message.BodyInclusion;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.checkers.AccessChecker;
import io.kadmos.simulation.cluster.Cluster;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.runtime.World;

/** In a third of the runs, administrators change the access document while requests arrive at every node. */
public final class AccessClients {

    private static final long MAX_THOUGHT_NANOS = 3_000_000_000L;
    private static final long BETWEEN_REQUESTS_NANOS = 400_000_000L;
    /** The 17 copies of the document on one disk must fit into the small reserve of a simulated volume. */
    private static final int MAX_CHANGES = 10;

    private final World world;
    private final Cluster cluster;
    private final Workload workload;
    private final RandomGenerator random;
    private final AccessChecker checker;
    private boolean isActive;
    private boolean isStopped;
    private int changes;

    /** Must be created before the nodes start. */
    public AccessClients(World world, Cluster cluster, Workload workload, SimulationOptions options) {
        this.world = world;
        this.cluster = cluster;
        this.workload = workload;
        this.random = new SplittableRandom(options.seed() ^ 0x616363657373L);
        this.checker = new AccessChecker(world.findings()::add);
        if (random.nextInt(3) == 0) {
            insist();
        }
    }

    /** Makes the clients work whatever the seed is. */
    public void insist() {
        isActive = true;
        cluster.nodes().pollAccess();
    }

    public void start() {
        if (isActive) {
            change();
            request();
        }
    }

    /** Ends the changes. The requests continue while the cluster heals. */
    public void stop() {
        isStopped = true;
    }

    /** Whether even the changes with an unknown outcome have reached all nodes or none. */
    public boolean haveConverged() {
        return !isActive || AccessChecker.agree(cluster.present().stream().filter(Machine::isServing).toList());
    }

    private void change() {
        if (isStopped || changes >= MAX_CHANGES) {
            return;
        }
        List<Machine> able = cluster.machines().stream()
                .filter(Machine::isServing)
                .toList();
        for (int left = random.nextInt(1, 3); left > 0 && !able.isEmpty(); left--) {
            Machine through = able.get(random.nextInt(able.size()));
            changes++;
            // A few long words make the document too large to come with a header.
            count("access changes ", random.nextBoolean()
                    ? checker.revoke(through, random.nextInt(changes))
                    : checker.edit(through, changes + " ".repeat(changes <= 3 ? BodyInclusion.SMALL_BYTES / 2 : 0)));
        }
        world.scheduler().after(random.nextLong(MAX_THOUGHT_NANOS), this::change);
    }

    private void request() {
        cluster.machines().stream().filter(Machine::isServing)
                .forEach(machine -> count("access checks served ", checker.request(machine)));
        world.scheduler().after(random.nextLong(BETWEEN_REQUESTS_NANOS), this::request);
    }

    private void count(String what, CompletableFuture<?> operation) {
        var _ = operation.whenComplete((outcome, thrown) -> {
            if (thrown != null) {
                world.bug(what, thrown);
            }
            workload.history().count(what + outcome);
        });
    }
}
