package io.kadmos.simulation.faults;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.node.Readiness;
import io.kadmos.simulation.cluster.Cluster;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.runtime.World;

/** Starts copies of running machines, one at a time. A copy that does not detect that it is a copy is a finding. */
final class DiskCopies {

    private static final long NOTICE_CHECK_NANOS = 200_000_000L;
    private static final long MAX_UNNOTICED_NANOS = 15_000_000_000L;

    private final World world;
    private final Cluster cluster;
    private final Consumer<String> reported;
    private boolean hasEnded;
    /** A copy of a running machine that no node has reported yet. */
    private @Nullable Machine copy;

    /** Creates the injector for a cluster; {@code reported} receives a description of each copy that starts. */
    DiskCopies(World world, Cluster cluster, Consumer<String> reported) {
        this.world = world;
        this.cluster = cluster;
        this.reported = reported;
    }

    boolean isOneRunning() {
        return copy != null;
    }

    /** Stops the running copy and starts no further copies. */
    void end() {
        hasEnded = true;
        endCopy();
    }

    /**
     * Starts a copy of a running machine, once every other machine has completed a handshake with the original. No
     * other fault is injected until the copy reports that it is a copy, because the copy of an unresponsive node is
     * indistinguishable from that node after a restart. For the same reason no node drains: a drained node exits.
     */
    void start(Machine victim) {
        List<Machine> present = List.copyOf(cluster.present());
        if (present.size() > 1 && isCalm(present)) {
            List<CompletableFuture<Boolean>> meetings = present.stream().map(machine -> hasMet(machine, victim))
                    .toList();
            var _ = CompletableFuture.allOf(meetings.toArray(CompletableFuture[]::new)).thenRun(() -> {
                boolean haveMet = meetings.stream().allMatch(CompletableFuture::join);
                if (!hasEnded && copy == null && isCalm(present) && haveMet) {
                    startCopy(victim);
                }
            });
        }
        present.forEach(Machine::askReadiness);
    }

    private boolean isCalm(List<Machine> present) {
        return world.network().isWhole() && present.stream()
                .allMatch(machine -> machine.isReady() && !machine.isFrozen() && !machine.isDraining());
    }

    /** Whether a machine's node knows the other machine's node at its current address. */
    private static CompletableFuture<Boolean> hasMet(Machine machine, Machine other) {
        return machine.node().orElseThrow().status().thenApply(status -> status.nodes().stream()
                .anyMatch(peer -> peer.name().equals(other.identity().name())
                        && peer.endpoint().equals(other.endpoint())));
    }

    private void startCopy(Machine victim) {
        reported.accept("a copy of node-" + victim.index() + "'s disk is started");
        Machine started = cluster.copy(victim, victim.index());
        copy = started;
        started.boot(started.endpoint());
        expectNotice(started, world.scheduler().nowNanos() + MAX_UNNOTICED_NANOS);
    }

    private void expectNotice(Machine started, long deadlineNanos) {
        world.scheduler().after(NOTICE_CHECK_NANOS, () -> {
            if (copy != started) {
                return;
            }
            started.askReadiness();
            if (started.says(Readiness.Reason.DUPLICATE_DISK)) {
                world.timeline().add("the copy has noticed that it is one");
                endCopy();
            } else if (world.scheduler().nowNanos() < deadlineNanos) {
                expectNotice(started, deadlineNanos);
            } else {
                world.findings().add("a running copy of " + started.identity().name() + " goes unnoticed: " + started);
            }
        });
    }

    private void endCopy() {
        if (copy != null) {
            copy.crash();
            copy = null;
        }
    }
}
