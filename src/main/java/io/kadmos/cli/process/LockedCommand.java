package io.kadmos.cli.process;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.SavedVariables;
import io.kadmos.cli.common.Terminal;
import io.kadmos.client.internal.ClientFailure;
import io.kadmos.client.internal.Deadline;
import io.kadmos.client.internal.Lease;
import io.kadmos.client.internal.Nodes;

/**
 * Runs the command of {@code kadmos lock} until all its processes have ended. The lease counts as lost a third of its
 * TTL before it can expire. The command gets the first half of that time to end after SIGTERM, and SIGKILL has the
 * second half to take effect.
 */
final class LockedCommand {

    static final int CANNOT_RUN = 127;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final long MAX_COUNTED_NANOS = 250_000_000;

    private final Lease lease;
    private final Duration ttl;
    private final Watchdog watchdog;
    private final ProcessTree tree;
    private final Terminal terminal;
    private final Process command;
    private boolean isWatched = true;

    /** Starts a program with the standard streams and the environment of this process. */
    LockedCommand(List<String> program, Lease lease, Duration ttl, ProcessTree tree, Watchdog watchdog,
            Terminal terminal) {
        this.lease = lease;
        this.ttl = ttl;
        this.tree = tree;
        this.watchdog = watchdog;
        this.terminal = terminal;
        ProcessBuilder builder = new ProcessBuilder(program).inheritIO();
        SavedVariables.restore(builder.environment(), terminal);
        builder.environment().putAll(
                Map.of("KADMOS_LEASE", lease.id(), "KADMOS_FENCE", Long.toString(lease.fence()), tree.marker(), "1"));
        try {
            command = builder.start();
        } catch (IOException e) {
            throw new Failure(CANNOT_RUN, ClientFailure.describe(e));
        }
        tree.add(command.toHandle());
    }

    /** Returns the exit code of the command, which is 128 plus the number of the signal if one has ended it. */
    int supervise(Duration grace, BooleanSupplier isSignalled, SignalWitness witness, boolean keepsProcesses) {
        boolean isDetached = false;
        try {
            BooleanSupplier isUndisturbed = () -> reportAndCheckLease() && !isSignalled.getAsBoolean();
            while (isUndisturbed.getAsBoolean() && command.isAlive()) {
                tree.track();
                Nodes.pause(POLL_INTERVAL);
            }
            isDetached = keepsProcesses && !command.isAlive() && isUndisturbed.getAsBoolean();
            if (isDetached) {
                return command.exitValue();
            }
            awaitEnd(grace, isUndisturbed); // for example, a process substitution that still writes its file
            boolean hasCommandTheSignal = isSignalled.getAsBoolean() && witness.askWhetherSignalled();
            if (hasCommandTheSignal) {
                awaitEnd(grace, this::reportAndCheckLease); // many programs skip their cleanup at a second signal
            }
            boolean wereProcessesLeft = tree.terminate();
            if (!lease.isHeld()) {
                terminal.warn("stopping the command, because the lock is lost");
            } else if (wereProcessesLeft && !isSignalled.getAsBoolean()) {
                terminal.warn("stopping the processes that the command has left behind; --grace gives them more time,"
                        + " and --keep-processes lets them run");
            } else if (wereProcessesLeft && hasCommandTheSignal) {
                terminal.warn("stopping the command, which has not ended after the signal; --grace gives it more time");
            }
            awaitEnd(grace, () -> !reportKillTime().hasPassed());
            if (tree.isAlive()) {
                tree.kill(); // first, because a write to standard error can block
                terminal.warn("killed the processes that had not ended after SIGTERM");
            }
        } finally {
            if (!isDetached) {
                tree.kill();
            }
        }
        return command.onExit().join().exitValue();
    }

    /** Time in which the processes are paused with this one, as after Ctrl-Z, does not count. */
    private void awaitEnd(Duration limit, BooleanSupplier mayWait) {
        Duration left = limit;
        while (left.isPositive() && mayWait.getAsBoolean() && tree.isAlive()) {
            long began = System.nanoTime();
            Nodes.pause(POLL_INTERVAL);
            left = left.minusNanos(Math.min(System.nanoTime() - began, MAX_COUNTED_NANOS));
        }
    }

    private boolean reportAndCheckLease() {
        reportKillTime();
        return lease.isHeld();
    }

    /** Returns the last moment for SIGKILL, and passes it to the watchdog. */
    private Deadline reportKillTime() {
        Deadline killTime = lease.expiry().plus(ttl.dividedBy(6).negated());
        try {
            if (isWatched) {
                watchdog.killAt(killTime, command);
            }
        } catch (IOException _) {
            isWatched = false;
            terminal.warn("the watchdog has ended, so the command would outlive a crash of kadmos");
        }
        return killTime;
    }
}
