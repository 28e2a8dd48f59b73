package io.kadmos.cli.sync;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.Terminal;
import io.kadmos.client.internal.ChangeStream;
import io.kadmos.client.internal.ClientFailure;
import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.Request;
import io.kadmos.client.internal.Response;
import io.kadmos.format.Json;

/**
 * Repeats a sync whenever its prefix changes. The events of a stream can show half of a transaction, so they only wake
 * the loop. One thread syncs and runs the program in turn, so the files never change under the program.
 */
final class FollowLoop implements ChangeStream.Listener {

    private static final int CANNOT_START = 127;
    private static final Duration MIN_PAUSE = Duration.ofMillis(100);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(5);
    /** After this time without an event, a sync undoes local edits. */
    private static final Duration MAX_PAUSE = Duration.ofMinutes(1);

    private final Nodes nodes;
    private final String prefix;
    private final List<String> program;
    private final Terminal terminal;
    private final Semaphore events = new Semaphore(0);
    private volatile @Nullable ClientFailure streamFailure;
    private boolean hasSynced;
    private boolean isProgramDue;
    private String lastWarning = "";

    FollowLoop(Nodes nodes, String prefix, List<String> program, Terminal terminal) {
        this.nodes = nodes;
        this.prefix = prefix;
        this.program = program;
        this.terminal = terminal;
    }

    /** Ends only with a failure. The sync calls its argument when it has changed files. */
    void run(Consumer<Runnable> sync) {
        Thread stream = Thread.ofPlatform().daemon().start(this::watch);
        try {
            events.acquire(); // a sync before the stream has begun could miss a change
            while (streamFailure == null) {
                events.drainPermits();
                boolean hasSucceeded = attempt(sync);
                if (hasSucceeded && isProgramDue && !program.isEmpty()) {
                    isProgramDue = false;
                    runProgram();
                }
                Nodes.pause(MIN_PAUSE);
                if (streamFailure == null) {
                    var _ = events.tryAcquire((hasSucceeded ? MAX_PAUSE : RETRY_PAUSE).toMillis(),
                            TimeUnit.MILLISECONDS);
                }
            }
            throw streamFailure;
        } catch (InterruptedException _) {
            throw ClientFailure.interrupted();
        } finally {
            stream.interrupt();
        }
    }

    /** Only a mistake at the start ends the command. An empty prefix or a concurrent write is no mistake. */
    private boolean attempt(Consumer<Runnable> sync) {
        try {
            sync.accept(() -> isProgramDue = true);
            hasSynced = true;
            lastWarning = "";
            return true;
        } catch (ClientFailure failure) {
            nodes.requireActive();
            int code = Failure.exitCode(failure);
            if (!hasSynced && code != Failure.NOT_FOUND && code != Failure.CONDITION_FAILED) {
                throw failure;
            }
            if (!failure.getMessage().equals(lastWarning)) {
                lastWarning = failure.getMessage();
                terminal.warn(lastWarning + "; retrying");
            }
            return false;
        }
    }

    private void runProgram() throws InterruptedException {
        try {
            Process process = new ProcessBuilder(program).inheritIO().redirectInput(ProcessBuilder.Redirect.PIPE)
                    .start();
            process.getOutputStream().close();
            if (process.waitFor() != 0) {
                terminal.warn(program.getFirst() + " has exited with " + process.exitValue()
                        + ", and runs again after the next change");
            }
        } catch (IOException e) {
            throw new Failure(CANNOT_START, "the files have changed, but the command did not run: " + e.getMessage());
        }
    }

    private void watch() {
        try {
            new ChangeStream(nodes,
                    () -> new Request("GET", "/kv/").prefix(prefix).parameter("follow", "").parameter("reset", ""),
                    this).follow();
        } catch (ClientFailure failure) {
            streamFailure = failure;
            events.release();
        }
    }

    @Override
    public boolean wantsCurrentKeys() {
        return false;
    }

    @Override
    public void opened(Response response) {
        events.release();
    }

    @Override
    public void received(String event, Json data) {
        events.release();
    }
}
