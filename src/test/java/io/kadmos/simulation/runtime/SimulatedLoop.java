package io.kadmos.simulation.runtime;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.runtime.EventLoop;

/**
 * The single thread of one process. Tasks run in submission order, and timers run when they are due. While the process
 * is frozen, everything waits; once it is killed, nothing runs again.
 *
 * <p>
 * If the {@link SimulatedCpu} has a cost, the thread does one thing at a time, in the order of the real loop: it reads
 * a few datagrams from the socket, runs the due timers, runs tasks until none is left, and starts again.
 */
public final class SimulatedLoop implements EventLoop {

    /** Waking up a thread takes about this long. */
    private static final long WAKE_UP_NANOS = 2_000;

    /** How many datagrams the kernel buffers for a process that does not read them. */
    private static final int SOCKET_BUFFER = 512;
    /** As in {@code UdpTransport}. */
    private static final int DATAGRAMS_PER_TURN = 32;

    private final Scheduler scheduler;
    private final SimulatedCpu cpu;
    private final SimulatedClock clock;
    private final Consumer<Throwable> bugs;
    private final long bornNanos;
    private Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<Runnable> overslept = new ArrayList<>();
    /** These two queues are used only while the CPU has a cost. */
    private final Queue<Runnable> socketBuffer = new ArrayDeque<>();
    private final Queue<Runnable> dueTimers = new ArrayDeque<>();
    private int datagramsLeftInTurn;
    private boolean isRunningTasks;
    private boolean turnScheduled;
    private boolean dead;
    private boolean isInspected;
    private long frozenUntilNanos;

    /** Creates a loop that reports every exception from its tasks as a bug. */
    public SimulatedLoop(Scheduler scheduler, SimulatedClock clock, Consumer<Throwable> bugs) {
        this(scheduler, clock, new SimulatedCpu(), bugs);
    }

    /** Creates a loop whose work is charged to a CPU. */
    public SimulatedLoop(Scheduler scheduler, SimulatedClock clock, SimulatedCpu cpu, Consumer<Throwable> bugs) {
        this.scheduler = scheduler;
        this.cpu = cpu;
        this.clock = clock;
        this.bugs = bugs;
        this.bornNanos = clock.elapsedNanos();
    }

    @Override
    public void execute(Runnable task) {
        if (dead) {
            return;
        }
        if (isInspected) {
            task.run();
            return;
        }
        tasks.add(task);
        scheduleTurn();
    }

    /** Queues the handling of a datagram, and returns false if the socket's buffer is full. */
    boolean receive(Runnable handler) {
        if ((cpu.hasCost() ? socketBuffer : tasks).size() >= SOCKET_BUFFER) {
            return false;
        }
        if (cpu.hasCost() && !dead) {
            socketBuffer.add(handler);
            scheduleTurn();
        } else {
            execute(handler);
        }
        return true;
    }

    /** Charges the running task for a datagram that it sends. */
    void chargeDatagram() {
        cpu.chargeDatagram();
    }

    private void scheduleTurn() {
        if (!turnScheduled) {
            turnScheduled = true;
            scheduler.after(WAKE_UP_NANOS, () -> whenAwake(this::turn));
        }
    }

    @Override
    public Timer schedule(Duration delay, Runnable task) {
        Alarm alarm = new Alarm(task);
        if (!dead) {
            alarm.event = scheduler.after(clock.worldNanos(delay), () -> whenAwake(alarm::due));
        }
        return alarm;
    }

    @Override
    public Instant wallTime() {
        return clock.wallTime();
    }

    @Override
    public Duration uptime() {
        return Duration.ofNanos(clock.elapsedNanos() - bornNanos);
    }

    /** Runs a query on the process immediately, even while it is frozen; no simulated time passes. */
    public void inspect(Runnable request) {
        isInspected = true;
        request.run();
        isInspected = false;
    }

    /** Pauses the thread for a while, as the kernel or a garbage collector may. */
    public void freeze(long nanos) {
        frozenUntilNanos = Math.max(frozenUntilNanos, scheduler.nowNanos() + nanos);
        scheduler.after(frozenUntilNanos - scheduler.nowNanos(), this::thaw);
    }

    /** Ends a freeze early. */
    public void wake() {
        frozenUntilNanos = scheduler.nowNanos();
        thaw();
    }

    /** Stops this loop permanently. */
    public void kill() {
        dead = true;
        tasks.clear();
        socketBuffer.clear();
        overslept.clear();
    }

    public boolean isDead() {
        return dead;
    }

    private void thaw() {
        if (isFrozen() || dead) {
            return;
        }
        List<Runnable> due = List.copyOf(overslept);
        overslept.clear();
        due.forEach(this::whenAwake);
    }

    public boolean isFrozen() {
        return scheduler.nowNanos() < frozenUntilNanos;
    }

    private void whenAwake(Runnable action) {
        if (dead) {
            return;
        }
        if (isFrozen()) {
            overslept.add(action);
        } else {
            action.run();
        }
    }

    private void turn() {
        if (cpu.hasCost() || !socketBuffer.isEmpty() || !dueTimers.isEmpty()) {
            step();
            return;
        }
        Queue<Runnable> now = tasks;
        tasks = new ArrayDeque<>();
        turnScheduled = false;
        for (Runnable task = now.poll(); task != null && !dead; task = now.poll()) {
            run(task);
        }
    }

    /** Handles one datagram or task, and continues after the time that it has cost. */
    private void step() {
        if (socketBuffer.isEmpty() && tasks.isEmpty() && dueTimers.isEmpty()) {
            turnScheduled = false;
            return;
        }
        if (isRunningTasks && tasks.isEmpty()) {
            isRunningTasks = false;
            datagramsLeftInTurn = DATAGRAMS_PER_TURN;
        }
        if (!isRunningTasks && (datagramsLeftInTurn == 0 || socketBuffer.isEmpty())) {
            isRunningTasks = true;
            tasks.addAll(dueTimers);
            dueTimers.clear();
        }
        long before = cpu.chargedNanos();
        if (!isRunningTasks) {
            datagramsLeftInTurn--;
            cpu.chargeDatagram();
            run(socketBuffer.remove());
        } else if (!tasks.isEmpty()) {
            cpu.chargeTask();
            run(tasks.remove());
        }
        scheduler.after(cpu.chargedNanos() - before, () -> whenAwake(this::turn));
    }

    /** Anything that a task throws is a finding, including errors such as a failed assertion. */
    private void run(Runnable task) {
        try {
            task.run();
        } catch (Throwable bug) {
            bugs.accept(bug);
        }
    }

    private final class Alarm implements Timer {

        private final Runnable task;
        private Scheduler.@Nullable Event event;
        private boolean cancelled;

        private Alarm(Runnable task) {
            this.task = task;
        }

        @Override
        public void cancel() {
            cancelled = true;
            if (event != null) {
                event.cancel();
            }
        }

        private void due() {
            if (cpu.hasCost()) {
                dueTimers.add(this::ring);
                scheduleTurn();
            } else {
                ring();
            }
        }

        private void ring() {
            if (!cancelled) {
                run(task);
            }
        }
    }
}
