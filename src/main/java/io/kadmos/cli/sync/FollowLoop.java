package io.kadmos.cli.sync;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.Terminal;
import io.kadmos.cli.sync.SyncSide.State;
import io.kadmos.client.internal.ChangeStream;
import io.kadmos.client.internal.ClientFailure;
import io.kadmos.client.internal.Deadline;
import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.Request;
import io.kadmos.client.internal.Response;
import io.kadmos.format.Json;

/**
 * Repeats a sync whenever its prefix changes. The events of a stream can show half of a transaction, so they only wake
 * the loop. One thread syncs and runs the program in turn, so the files never change under the program.
 */
final class FollowLoop implements ChangeStream.Listener {

    private static final Duration MIN_PAUSE = Duration.ofMillis(100);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(5);
    /** After this time without an event, a sync undoes local edits. */
    private static final Duration MAX_PAUSE = Duration.ofMinutes(1);

    private final Nodes nodes;
    private final String prefix;
    private final ReloadCommand command;
    private final Terminal terminal;
    private final Settling settling = new Settling();
    private final Semaphore events = new Semaphore(0);
    private volatile @Nullable ClientFailure streamFailure;
    private boolean hasSynced;
    private String lastWarning = "";

    /** Gives the directory a state. */
    interface Sync {

        /** Calls {@code afterWriting} as soon as all files have changed. */
        void apply(State wanted, Runnable afterWriting);
    }

    FollowLoop(Nodes nodes, String prefix, List<String> program, Terminal terminal) {
        this.nodes = nodes;
        this.prefix = prefix;
        this.command = new ReloadCommand(program, terminal);
        this.terminal = terminal;
    }

    /** Ends only with a failure. */
    void run(Supplier<State> source, Sync sync) {
        Thread stream = Thread.ofPlatform().daemon().start(this::watch);
        Runtime.getRuntime().addShutdownHook(new Thread(command::stop));
        try {
            events.acquire(); // a sync before the stream has begun could miss a change
            Deadline nextRead = Deadline.after(Duration.ZERO);
            while (streamFailure == null) {
                if (nextRead.hasPassed()) {
                    events.drainPermits();
                    nextRead = Deadline.after(attempt(source, sync));
                }
                command.runIfDue();
                Nodes.pause(MIN_PAUSE);
                if (streamFailure == null && events.tryAcquire(nextRead.orEarlier(command.due()).remaining().toNanos(),
                        TimeUnit.NANOSECONDS)) {
                    nextRead = Deadline.after(Duration.ZERO);
                }
            }
            throw streamFailure;
        } catch (InterruptedException _) {
            throw ClientFailure.interrupted();
        } finally {
            stream.interrupt();
        }
    }

    /**
     * Reads the prefix, applies its state if that has settled, and returns the time until the next read. Only a mistake
     * at the start ends the command. An empty prefix or a concurrent write is no mistake.
     */
    private Duration attempt(Supplier<State> source, Sync sync) {
        try {
            Duration began = Duration.ofNanos(System.nanoTime());
            State state = source.get();
            Duration wait = settling.waitAfter(state, began, Duration.ofNanos(System.nanoTime()));
            if (wait.isPositive()) {
                return wait;
            }
            sync.apply(state, () -> synced(true));
            synced(false);
            lastWarning = "";
            return MAX_PAUSE;
        } catch (ClientFailure failure) {
            nodes.requireActive();
            int code = Failure.exitCode(failure);
            if (!hasSynced && code != Failure.NOT_FOUND && code != Failure.CONDITION_FAILED) {
                throw failure;
            }
            if (failure instanceof MixedDirectory) {
                command.mixed();
            }
            if (!failure.getMessage().equals(lastWarning)) {
                lastWarning = failure.getMessage();
                terminal.warn(lastWarning.replaceFirst("\\.$", "") + "; retrying");
            }
            return RETRY_PAUSE;
        }
    }

    private void synced(boolean hasChanged) {
        hasSynced = true;
        settling.applied();
        command.synced(hasChanged);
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
