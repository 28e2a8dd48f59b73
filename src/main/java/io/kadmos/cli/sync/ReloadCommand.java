package io.kadmos.cli.sync;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.SavedVariables;
import io.kadmos.cli.common.Terminal;
import io.kadmos.client.internal.ClientFailure;
import io.kadmos.client.internal.Deadline;

/**
 * The command of {@code sync --follow}. It is due after the first sync and after each change of the files, and stays
 * due until it succeeds. It never runs while the directory is mixed.
 */
final class ReloadCommand {

    private static final int CANNOT_START = 127;
    private static final long MAX_BACKOFF_SECONDS = 60;
    private static final long GRACE_SECONDS = 5;

    private final List<String> program;
    private final Terminal terminal;
    private boolean isWhole;
    private Deadline due = Deadline.never();
    private long backoffSeconds;
    private @Nullable Process latest;
    private boolean isStopped;

    /** An empty program is never due. */
    ReloadCommand(List<String> program, Terminal terminal) {
        this.program = program;
        this.terminal = terminal;
    }

    /** The directory has one state of the prefix. */
    void synced(boolean hasChanged) {
        if ((hasChanged || !isWhole) && !program.isEmpty()) {
            due = Deadline.after(Duration.ZERO);
            backoffSeconds = 1;
        }
        isWhole = true;
    }

    /** The directory has files of two states. */
    void mixed() {
        isWhole = false;
        due = Deadline.never();
    }

    Deadline due() {
        return due;
    }

    /**
     * Runs the command to its end if its time has come.
     *
     * @throws Failure if it cannot be started
     */
    void runIfDue() throws InterruptedException {
        if (!due.hasPassed()) {
            return;
        }
        due = Deadline.never();
        try {
            Process process = start();
            process.getOutputStream().close();
            if (process.waitFor() != 0) {
                terminal.warn(program.getFirst() + " has exited with " + process.exitValue() + ", and runs again in "
                        + backoffSeconds + " s");
                due = Deadline.after(Duration.ofSeconds(backoffSeconds));
                backoffSeconds = Math.min(2 * backoffSeconds, MAX_BACKOFF_SECONDS);
            }
        } catch (IOException e) {
            throw new Failure(CANNOT_START, "the files are current, but the command did not run: " + e.getMessage());
        }
    }

    private synchronized Process start() throws IOException {
        if (isStopped) {
            throw ClientFailure.interrupted();
        }
        ProcessBuilder builder = new ProcessBuilder(program).inheritIO().redirectInput(ProcessBuilder.Redirect.PIPE);
        SavedVariables.restore(builder.environment(), terminal);
        latest = builder.start();
        return latest;
    }

    /** Ends a running command, under which the next follower would change the files. Callable from any thread. */
    synchronized void stop() {
        isStopped = true;
        if (latest != null && latest.isAlive()) {
            List<ProcessHandle> descendants = latest.descendants().toList();
            latest.destroy();
            descendants.forEach(ProcessHandle::destroy);
            latest.onExit().completeOnTimeout(latest, GRACE_SECONDS, TimeUnit.SECONDS).join().destroyForcibly();
        }
    }
}
