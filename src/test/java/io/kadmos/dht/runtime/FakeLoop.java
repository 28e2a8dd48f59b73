package io.kadmos.dht.runtime;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The event loop of unit tests. Time is virtual and moves only when the test moves it. Tasks run in the order of their
 * due times, then in the order in which they were submitted.
 */
public class FakeLoop implements EventLoop {

    /** The wall-clock time at which a loop starts by default. */
    public static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

    private static final int MAX_TASKS_PER_RUN = 50_000_000;

    private final NavigableSet<Task> tasks = new TreeSet<>(
            Comparator.comparing(Task::due).thenComparingLong(Task::sequence));
    private final Instant start;
    private Duration uptime = Duration.ZERO;
    private long sequence;

    private record Task(Duration due, long sequence, Runnable action) {}

    public FakeLoop() {
        this(NOW);
    }

    public FakeLoop(Instant start) {
        this.start = start;
    }

    @Override
    public void execute(Runnable task) {
        schedule(Duration.ZERO, task);
    }

    @Override
    public Timer schedule(Duration delay, Runnable action) {
        Task task = new Task(uptime.plus(delay), sequence++, action);
        tasks.add(task);
        return () -> tasks.remove(task);
    }

    @Override
    public Instant wallTime() {
        return start.plus(uptime);
    }

    @Override
    public Duration uptime() {
        return uptime;
    }

    /** Runs the tasks that are due now, including those that they submit. */
    public void run() {
        run(Duration.ZERO);
    }

    /** Advances the time, and runs each task when it becomes due. */
    public void run(Duration time) {
        Duration end = uptime.plus(time);
        for (int count = 0; !tasks.isEmpty() && tasks.getFirst().due().compareTo(end) <= 0; count++) {
            if (count == MAX_TASKS_PER_RUN) {
                throw new AssertionError("the loop does not become idle at " + uptime);
            }
            Task next = tasks.removeFirst();
            uptime = uptime.compareTo(next.due()) < 0 ? next.due() : uptime;
            next.action().run();
        }
        uptime = end;
    }

    /** Fires every pending timer once, in the order of scheduling, without advancing the time. */
    public void fireTimers() {
        List<Task> timers = tasks.stream().filter(task -> task.due().compareTo(uptime) > 0)
                .sorted(Comparator.comparingLong(Task::sequence)).toList();
        timers.forEach(tasks::remove);
        timers.forEach(timer -> execute(timer.action()));
        run();
    }

    /** Advances the time without running a task, as when the process is paused. */
    public void pause(Duration time) {
        uptime = uptime.plus(time);
    }
}
