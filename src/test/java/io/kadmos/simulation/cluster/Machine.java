package io.kadmos.simulation.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.node.Readiness;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.status.DrainStatus;
import io.kadmos.simulation.faults.CorruptionLedger;
import io.kadmos.simulation.runtime.RowWrite;
import io.kadmos.simulation.runtime.SimulatedClock;
import io.kadmos.simulation.runtime.SimulatedCpu;
import io.kadmos.simulation.runtime.SimulatedDisk;
import io.kadmos.simulation.runtime.SimulatedLoop;
import io.kadmos.simulation.runtime.World;

/**
 * A simulated machine: a persistent disk and clock, and a process that starts and stops. Only one process runs at a
 * time, and only the disk contents survive from one process to the next.
 */
public final class Machine {

    /** The index and name of a machine. */
    public record Identity(int index, String name) {}

    private static final double MAX_DRIFT = 500e-6;
    private static final long MAX_OFFSET_MILLIS = 2_000;
    private static final long DRAIN_CHECK_NANOS = 200_000_000L;
    private static final long ROLLBACK_CHECK_NANOS = 200_000_000L;
    private static final long MAX_CLOSE_NANOS = 15_000_000_000L;

    private final World world;
    private final Identity identity;
    private final Id nodeId;
    private final SimulatedNodes nodes;
    private final SimulatedClock clock;
    private final SimulatedDisk disk;
    private final SimulatedCpu cpu = new SimulatedCpu();
    private final RandomGenerator random;
    /** The ID of the machine's disk or, after a rollback, of the disk that will replace it. */
    private DiskId diskId;
    /** The ID that the disk itself reports. */
    private DiskId label;
    private Endpoint endpoint;
    private boolean departed;
    private @Nullable RunningProcess process;
    private long awakeSinceNanos;
    private boolean isCorrupted;

    Machine(World world, Identity identity, DiskId diskId, Endpoint endpoint, SimulatedNodes nodes, Watch watch) {
        this.diskId = diskId;
        this.label = diskId;
        this.world = world;
        this.identity = identity;
        this.nodeId = Cluster.idOf(identity);
        this.endpoint = endpoint;
        this.nodes = nodes;
        this.random = world.fork();
        this.clock = new SimulatedClock(world.scheduler(), 1 + random.nextDouble(-MAX_DRIFT, MAX_DRIFT),
                Duration.ofMillis(random.nextLong(-MAX_OFFSET_MILLIS, MAX_OFFSET_MILLIS)));
        this.disk = new SimulatedDisk(identity.index(), world.scheduler(), world.fork(), watch.ledger(),
                watch.writes());
    }

    /** The observers of all machines' disks. */
    record Watch(CorruptionLedger ledger, Consumer<RowWrite> writes) {}

    /** A node and its single thread. */
    private static final class RunningProcess {

        private final SimulatedLoop loop;
        private final Node node;
        /** Callbacks that notify clients when the process exits. */
        private final List<Runnable> connections = new ArrayList<>();
        private boolean started;
        private @Nullable Readiness readiness;
        private boolean closing;
        private boolean draining;
        private boolean hasKnownTime;

        private RunningProcess(SimulatedLoop loop, Node node) {
            this.loop = loop;
            this.node = node;
        }

        /** Whether the node has had a trusted clock, or reported clock skew, at any check since its start. */
        private boolean hasKnownTime() {
            loop.inspect(() -> {
                var _ = node.time().thenAccept(time -> hasKnownTime |= time.instant().isPresent());
                var _ = node.readiness()
                        .thenAccept(said -> hasKnownTime |= said.reason() == Readiness.Reason.CLOCK_SKEW);
            });
            return hasKnownTime;
        }
    }

    public Identity identity() {
        return identity;
    }

    public int index() {
        return identity.index();
    }

    /** The machine's node with its current disk. */
    public Member member() {
        return new Member(nodeId, diskId);
    }

    /** Whether the machine is outside the cluster: it has not joined yet, or has left. */
    public boolean hasDeparted() {
        return departed;
    }

    /** Marks the machine as outside the cluster. */
    public void depart() {
        departed = true;
    }

    /** Kills the process and replaces the disk with an empty one. */
    public void loseDisk(DiskId replacement) {
        crash();
        disk.wipe();
        diskId = replacement;
        label = replacement;
    }

    /**
     * Kills the process and corrupts a disk entry that is not a row. The next start determines whether the disk is lost
     * as a result.
     */
    public void spoilDisk(DiskId replacement) {
        crash();
        isCorrupted = disk.spoil();
        diskId = isCorrupted ? replacement : diskId;
    }

    private void startedOnCorruptedDisk(@Nullable Throwable problem) {
        isCorrupted = false;
        if (problem == null) {
            diskId = label;
            return;
        }
        world.timeline().add("node-" + index() + " does not start, and gets another disk: " + problem.getMessage());
        world.scheduler().after(0, () -> {
            loseDisk(diskId);
            boot(endpoint);
        });
    }

    /**
     * Kills the process and rolls the disk back to an earlier state. This amounts to losing the disk, because none of
     * its contents can be trusted; the disk is replaced as soon as the node reports the rollback.
     */
    public void rollBack(DiskId replacement) {
        crash();
        disk.rollBack();
        diskId = replacement;
        replaceWhenNoticed();
    }

    private void replaceWhenNoticed() {
        world.scheduler().after(ROLLBACK_CHECK_NANOS, () -> {
            if (label.equals(diskId)) {
                return;
            }
            askReadiness();
            if (!saysRolledBack()) {
                replaceWhenNoticed();
                return;
            }
            world.timeline().add("node-" + index() + " has noticed that its disk was put back, and gets another");
            loseDisk(diskId);
            boot(endpoint);
        });
    }

    /** Whether the running node reported a rollback at the last readiness check. */
    public boolean saysRolledBack() {
        return says(Readiness.Reason.ROLLED_BACK);
    }

    /** Whether the running node reported this reason at the last readiness check. */
    public boolean says(Readiness.Reason reason) {
        return isServing() && process != null && process.readiness != null && process.readiness.reason() == reason;
    }

    /** The disk ID that a process finds at startup. */
    public DiskId label() {
        return label;
    }

    /** Whether the disk was rolled back and has not been replaced yet. */
    public boolean isRolledBack() {
        return !label.equals(diskId);
    }

    public Endpoint endpoint() {
        return endpoint;
    }

    public SimulatedClock clock() {
        return clock;
    }

    /**
     * Steps the wall clock. A node that has had no trusted clock since its start has no earlier time to keep: it can
     * report only the new time to its peers (protocol.md G6), as if it had started with that time.
     */
    public void stepClock(Duration by) {
        RunningProcess running = process;
        boolean hasTimeToKeep = running == null || running.hasKnownTime();
        clock.step(by);
        if (!hasTimeToKeep) {
            clock.started();
        }
    }

    public SimulatedCpu cpu() {
        return cpu;
    }

    public SimulatedDisk disk() {
        return disk;
    }

    /** Starts a process at an address, which may differ from the previous one. */
    public void boot(Endpoint at) {
        endpoint = at;
        departed = false;
        clock.started();
        SimulatedLoop loop = new SimulatedLoop(world.scheduler(), clock, cpu,
                thrown -> world.bug(identity.name(), thrown));
        Node node = nodes.node(this, loop, world.network().open(at, index(), loop), disk.open(loop));
        RunningProcess booted = new RunningProcess(loop, node);
        process = booted;
        awakeSinceNanos = world.scheduler().nowNanos();
        var _ = node.start().whenComplete((nothing, problem) -> {
            booted.started = problem == null;
            if (isCorrupted) {
                startedOnCorruptedDisk(problem);
            } else if (problem != null) {
                world.bug(identity.name() + " cannot start:", problem);
            }
        });
    }

    /** Kills the process, losing everything that is not durable. */
    public void crash() {
        if (process != null) {
            end(process);
            disk.crash();
        }
    }

    /** Asks the process to shut down, and runs the callback after a graceful exit. */
    public void terminate(Runnable ended) {
        RunningProcess ending = process;
        if (ending == null || ending.closing) {
            return;
        }
        ending.closing = true;
        expectEnd(ending);
        var _ = ending.node.close().whenComplete((nothing, problem) -> {
            world.scheduler().after(0, () -> {
                if (process == ending) {
                    closed(ending, ended);
                }
            });
        });
    }

    /** Checks that a process exits within a time limit after a shutdown request, excluding time spent paused. */
    private void expectEnd(RunningProcess ending) {
        long awakeSince = Math.max(awakeSinceNanos, world.scheduler().nowNanos());
        world.scheduler().after(awakeSince + MAX_CLOSE_NANOS - world.scheduler().nowNanos(), () -> {
            if (process == ending && awakeSinceNanos > awakeSince) {
                expectEnd(ending);
            } else if (process == ending) {
                world.findings().add(identity.name() + " does not end");
            }
        });
    }

    /** Pauses the process for a while without its noticing. */
    public void freeze(Duration duration) {
        if (process != null) {
            process.loop.freeze(duration.toNanos());
            awakeSinceNanos = Math.max(awakeSinceNanos, world.scheduler().nowNanos() + duration.toNanos());
        }
    }

    public boolean isFrozen() {
        return awakeSinceNanos > world.scheduler().nowNanos();
    }

    public void wake() {
        if (process != null) {
            process.loop.wake();
            awakeSinceNanos = world.scheduler().nowNanos();
        }
    }

    public boolean isUp() {
        return process != null;
    }

    /** Whether a process is running and accepts requests. */
    public boolean isServing() {
        return process != null && process.started && !process.closing;
    }

    /** Checks the readiness of the running node; {@link #isReady} returns the result. */
    public void askReadiness() {
        RunningProcess asked = process;
        if (asked != null && asked.started) {
            var _ = asked.node.readiness().whenComplete((readiness, thrown) -> asked.readiness = readiness);
        }
    }

    /** Whether the running node was ready at the last readiness check. */
    public boolean isReady() {
        return isServing() && process != null && process.readiness != null && process.readiness.isReady();
    }

    /** Whether the running node reported a wrong clock, with this advice, at the last readiness check. */
    boolean advisesAboutItsClock(String advice) {
        return says(Readiness.Reason.CLOCK_SKEW) && toString().contains(advice);
    }

    /** The result of the running node's last readiness check. */
    @Override
    public String toString() {
        return identity.name() + ": " + (process == null ? "down" : process.readiness);
    }

    /** The running node. */
    public Optional<Node> node() {
        return Optional.ofNullable(process).map(running -> running.node);
    }

    /** Drains the running node, and runs the callback when the node may be stopped. */
    public void drain(Runnable drained) {
        RunningProcess leaving = process;
        if (leaving != null && !leaving.draining) {
            leaving.draining = true;
            var _ = leaving.node.drain().whenComplete((status, thrown) -> watchDrain(leaving, drained));
        }
    }

    private void watchDrain(RunningProcess leaving, Runnable drained) {
        world.scheduler().after(DRAIN_CHECK_NANOS, () -> {
            if (process != leaving || leaving.closing || !leaving.draining) {
                return;
            }
            var _ = leaving.node.drainStatus().whenComplete((status, thrown) -> {
                boolean isDone = thrown == null && status.state() == DrainStatus.State.DRAINED;
                world.scheduler().after(0, () -> {
                    if (isDone && process == leaving && leaving.draining) {
                        drained.run();
                    } else {
                        watchDrain(leaving, drained);
                    }
                });
            });
        });
    }

    /** Whether the running node is draining. */
    public boolean isDraining() {
        return process != null && process.draining;
    }

    /** When the process last resumed from a pause; in the future while it is paused. */
    public long awakeSinceNanos() {
        return awakeSinceNanos;
    }

    /** Registers a client callback that runs when the running process exits. */
    public void connect(Runnable broken) {
        if (process != null) {
            process.connections.add(broken);
        }
    }

    private void closed(RunningProcess ending, Runnable ended) {
        end(ending);
        disk.closed();
        ended.run();
    }

    private void end(RunningProcess ending) {
        ending.loop.kill();
        process = null;
        List.copyOf(ending.connections).forEach(Runnable::run);
    }
}
