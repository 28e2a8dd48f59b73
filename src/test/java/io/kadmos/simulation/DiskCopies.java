package io.kadmos.simulation;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.node.Readiness;

/** Starts copies of running machines, one at a time. A copy that does not notice what it is, is a finding. */
final class DiskCopies {

    private static final long NOTICE_CHECK_NANOS = 200_000_000L;
    private static final long LONGEST_UNNOTICED_NANOS = 15_000_000_000L;

    private final World world;
    private final Cluster cluster;
    private final Consumer<String> told;
    private boolean hasEnded;
    /** A copy of a running machine, of which no node has told yet. */
    private @Nullable Machine copy;

    /** Copies of machines of a cluster; each one that starts is told in a sentence. */
    DiskCopies(World world, Cluster cluster, Consumer<String> told) {
        this.world = world;
        this.cluster = cluster;
        this.told = told;
    }

    boolean isOneRunning() {
        return copy != null;
    }

    /** Ends the copy that runs, and starts no more. */
    void end() {
        hasEnded = true;
        endCopy();
    }

    /**
     * Starts a copy of a running machine, when every other one has met it. As long as the copy has not said that it is
     * one, nothing else goes wrong: nobody could tell the copy of a node that does not answer from that node after a
     * restart. For the same reason nobody drains, for who has drained goes.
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

    /** Whether a machine's node knows the other machine's where it is now. */
    private static CompletableFuture<Boolean> hasMet(Machine machine, Machine other) {
        return machine.node().orElseThrow().status().thenApply(status -> status.nodes().stream()
                .anyMatch(peer -> peer.name().equals(other.identity().name())
                        && peer.endpoint().equals(other.endpoint())));
    }

    private void startCopy(Machine victim) {
        told.accept("a copy of node-" + victim.index() + "'s disk is started");
        Machine started = cluster.copy(victim, victim.index());
        copy = started;
        started.boot(started.endpoint());
        expectNotice(started, world.scheduler().nowNanos() + LONGEST_UNNOTICED_NANOS);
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
