package io.kadmos.platform.net;

import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandle;
import io.netty.channel.IoRegistration;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.internal.ContextInternal;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.runtime.EventLoop;
import io.kadmos.platform.process.FatalErrorHandler;

/**
 * A node's single thread: a Vert.x event loop with one context, captured at startup, on which everything runs.
 */
public final class VertxEventLoop implements EventLoop, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(VertxEventLoop.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);
    private static final long NANOS_PER_MILLI = TimeUnit.MILLISECONDS.toNanos(1);

    private final Vertx vertx;
    private final ContextInternal context;
    private final Consumer<Throwable> bugs;
    private final UnaryOperator<Duration> sleeps;
    private final long startedNanos = System.nanoTime();
    private final LongAdder busyNanos = new LongAdder();

    private VertxEventLoop(Vertx vertx, Consumer<Throwable> bugs, UnaryOperator<Duration> sleeps) {
        this.vertx = vertx;
        this.context = (ContextInternal) vertx.getOrCreateContext();
        this.bugs = bugs;
        this.sleeps = sleeps;
    }

    /**
     * Starts the thread.
     *
     * @param bugs receives, on the loop, whatever a task throws; the loop continues unless {@link FatalErrorHandler}
     *     halts the process
     */
    public static VertxEventLoop start(Consumer<Throwable> bugs) {
        return start(bugs, new SleepDetector()::confirm);
    }

    /** Like {@link #start(Consumer)}, but every forward jump of the wall clock counts as a sleep of the machine. */
    public static VertxEventLoop startTrustingJumps(Consumer<Throwable> bugs) {
        return start(bugs, UnaryOperator.identity());
    }

    private static VertxEventLoop start(Consumer<Throwable> bugs, UnaryOperator<Duration> sleeps) {
        // Otherwise Vert.x opens a UDP socket on all addresses for DNS queries, which the node never makes.
        System.setProperty("vertx.disableDnsResolver", "true");
        var options = new VertxOptions()
                .setEventLoopPoolSize(1)
                .setWorkerPoolSize(1)
                .setInternalBlockingPoolSize(1)
                .setFileSystemOptions(
                        new FileSystemOptions().setClassPathResolvingEnabled(false).setFileCachingEnabled(false));
        return new VertxEventLoop(Vertx.vertx(options), bugs, sleeps);
    }

    @Override
    public void execute(Runnable task) {
        context.runOnContext(_ -> run(task));
    }

    @Override
    public Timer schedule(Duration delay, Runnable task) {
        assert isCurrentThread() : "timers are set on the event loop";
        long millis = Math.max(1, Math.ceilDiv(delay.toNanos(), NANOS_PER_MILLI));
        long timer = context.setTimer(millis, _ -> run(task));
        return () -> vertx.cancelTimer(timer);
    }

    @Override
    public boolean isCurrentThread() {
        return context.nettyEventLoop().inEventLoop();
    }

    @Override
    public Instant wallTime() {
        return Instant.now();
    }

    @Override
    public Duration uptime() {
        return Duration.ofNanos(System.nanoTime() - startedNanos);
    }

    @Override
    public Duration confirmSleep(Duration jump) {
        return sleeps.apply(jump);
    }

    /** The time that the thread has spent in tasks, timers and socket handlers, including waits for a core. */
    public Duration busyTime() {
        return Duration.ofNanos(busyNanos.sum());
    }

    /** Stops the thread; tasks that did not run are dropped. */
    @Override
    public void close() {
        try {
            vertx.close().await(CLOSE_TIMEOUT);
        } catch (TimeoutException e) {
            LOG.warn("the event loop did not stop within {}", CLOSE_TIMEOUT);
        }
    }

    /** Runs a task that must not end the loop, on the loop. */
    private void run(Runnable task) {
        long beganNanos = System.nanoTime();
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            FatalErrorHandler.check(e);
            LOG.error("unexpected exception in an event loop task; its operation was aborted, the node continues", e);
            bugs.accept(e);
        } finally {
            busyNanos.add(System.nanoTime() - beganNanos);
        }
    }

    /** Registers a socket with the loop's selector and waits for that; not to be called on the loop. */
    IoRegistration register(IoHandle socket) {
        return ((IoEventLoop) context.nettyEventLoop()).register(socket).syncUninterruptibly().getNow();
    }

    /** Runs the handler of a registered socket as a task of this loop. Event loop only. */
    void dispatch(Runnable handler) {
        context.dispatch(_ -> run(handler));
    }

    /** Runs a task of the shutdown and waits for it, unless the loop is stuck; not to be called on the loop. */
    void runAndWait(Runnable task) {
        if (!context.nettyEventLoop().submit(task).awaitUninterruptibly(CLOSE_TIMEOUT.toMillis())) {
            LOG.warn("the event loop did not respond within {}", CLOSE_TIMEOUT);
        }
    }
}
