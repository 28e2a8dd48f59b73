package io.kadmos.cli.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

import io.kadmos.cli.common.Failure;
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
    private static final Duration KILL_LIMIT = Duration.ofSeconds(10);

    private final String marker;
    private final Instant startedAt = ProcessHandle.current().info().startInstant().orElse(Instant.MIN);
    /** Parents come first, so that a shell is stopped before it can go on to its next command. */
    private final Set<ProcessHandle> members = new LinkedHashSet<>();
    private Deadline nextTrack = Deadline.after(Duration.ZERO);

    /** The marker is unique, so that a nested {@code kadmos lock} does not replace it. */
    ProcessTree() {
        this("_KADMOS_LOCK_" + UUID.randomUUID().toString().replace("-", ""));
    }

    ProcessTree(String marker) {
        this.marker = marker;
    }

    /** The name of the variable that the command must get. */
    String marker() {
        return marker;
    }

    void add(ProcessHandle command) {
        members.add(command);
    }

    /** Remembers the current descendants, unless it has just done so. */
    void track() {
        if (nextTrack.hasPassed() && !members.isEmpty()) {
            members.removeIf(process -> !process.isAlive());
            members.stream().findFirst().ifPresent(oldest -> oldest.descendants().forEach(members::add));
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
    void kill() {
        Deadline deadline = Deadline.after(KILL_LIMIT);
        while (isAlive()) {
            members.forEach(ProcessHandle::destroyForcibly);
            if (deadline.hasPassed()) {
                throw new Failure("cannot stop the processes " + members + ", which continue without supervision");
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

    private boolean hasMarker(ProcessHandle process) {
        return procFile(process, "environ").contains(marker + "=");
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
