package io.kadmos.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

import io.kadmos.client.internal.ClientFailure;
import io.kadmos.client.internal.Deadline;
import io.kadmos.client.internal.Nodes;

/**
 * A command and all processes that it starts. A process whose parent has ended is no longer a descendant, so this class
 * remembers the descendants that it has seen. On Linux it also finds them by a variable that they inherit. A process
 * group would be simpler, but Java cannot create one, and it would take the command away from the terminal.
 */
final class ProcessTree {

    /** Finding descendants reads the state of every process on the machine. */
    private static final Duration TRACK_INTERVAL = Duration.ofSeconds(1);
    private static final Duration KILL_INTERVAL = Duration.ofMillis(10);

    private final Process command;
    private final String marker;
    private final Instant startedAt;
    /** Parents come first, so that a shell is stopped before it can go on to its next command. */
    private final Set<ProcessHandle> members = new LinkedHashSet<>();
    private Deadline nextTrack = Deadline.after(Duration.ZERO);

    private ProcessTree(Process command, String marker) {
        this.command = command;
        this.marker = marker;
        this.startedAt = ProcessHandle.current().info().startInstant().orElse(Instant.MIN);
        members.add(command.toHandle());
    }

    /** Starts a program with the standard streams and the environment of this process, and further variables. */
    static ProcessTree start(List<String> program, Map<String, String> variables) throws IOException {
        // The name is unique, so that a nested kadmos lock does not replace it.
        String marker = "_KADMOS_LOCK_" + UUID.randomUUID().toString().replace("-", "");
        ProcessBuilder builder = new ProcessBuilder(program).inheritIO();
        builder.environment().putAll(variables);
        builder.environment().put(marker, "1");
        return new ProcessTree(builder.start(), marker + "=");
    }

    /** Returns whether the command itself has ended within the time. */
    boolean awaitCommand(Duration time) {
        try {
            return command.waitFor(time);
        } catch (InterruptedException _) {
            throw ClientFailure.interrupted();
        }
    }

    /** Remembers the current descendants, unless it has just done so. */
    void track() {
        if (nextTrack.hasPassed()) {
            members.removeIf(process -> !process.isAlive());
            command.descendants().forEach(members::add);
            nextTrack = Deadline.after(TRACK_INTERVAL);
        }
    }

    /** Sends SIGTERM to all processes, and returns whether there were any. */
    boolean terminate() {
        boolean isAlive = isAlive();
        members.forEach(ProcessHandle::destroy);
        return isAlive;
    }

    /** Sends SIGKILL until no process is left, since one may just be starting another. */
    void kill(Duration limit) {
        Deadline deadline = Deadline.after(limit);
        while (isAlive()) {
            members.forEach(ProcessHandle::destroyForcibly);
            if (deadline.hasPassed()) {
                throw new Failure("cannot stop the processes " + members + ", so the lock no longer protects them");
            }
            Nodes.pause(KILL_INTERVAL);
        }
    }

    /** Finds all processes of the tree, and returns whether any is running. */
    boolean isAlive() {
        members.removeIf(process -> !isRunning(process));
        List<ProcessHandle> recent = ProcessHandle.allProcesses()
                .filter(process -> !process.info().startInstant().orElse(Instant.MAX).isBefore(startedAt))
                .filter(ProcessTree::isRunning).toList();
        for (boolean hasGrown = true; hasGrown;) {
            hasGrown = members.addAll(recent.stream().filter(process -> !members.contains(process)
                    && process.parent().filter(members::contains).isPresent()).toList())
                    || members.addAll(recent.stream().filter(this::hasMarker).toList());
        }
        return !members.isEmpty();
    }

    /** The exit code of the command, which has ended; 128 plus the number of the signal if one has ended it. */
    int exitCode() {
        return command.onExit().join().exitValue();
    }

    private boolean hasMarker(ProcessHandle process) {
        return procFile(process, "environ").contains(marker);
    }

    /** Java counts a zombie as alive, and the first process of a container may never collect it. */
    private static boolean isRunning(ProcessHandle process) {
        return process.isAlive() && !procFile(process, "stat").matches("(?s).*\\) Z [^)]*");
    }

    private static String procFile(ProcessHandle process, String name) {
        try {
            return Files.readString(Path.of("/proc", Long.toString(process.pid()), name), StandardCharsets.ISO_8859_1);
        } catch (IOException _) { // the process has ended or belongs to another user, or this is not Linux
            return "";
        }
    }
}
