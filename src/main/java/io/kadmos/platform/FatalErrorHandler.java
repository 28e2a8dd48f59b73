package io.kadmos.platform;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the process after a {@link VirtualMachineError}, whichever thread it meets: Java has no memory or no stack left
 * then, any part of the node may have stopped half-way, and a process that goes on looks alive and serves no client. It
 * works however Java was started, writes one line to the standard error, and exits with {@value #EXIT_STATUS}.
 *
 * <p>Everything that the end needs is made at the start: the thread that ends the process, and its lines. The thread
 * that meets the error only wakes it up, which takes no memory, and does nothing more. Callable from any thread.
 */
public final class FatalErrorHandler implements Thread.UncaughtExceptionHandler {

    /** The status with which Java itself exits under {@code -XX:+ExitOnOutOfMemoryError}. */
    public static final int EXIT_STATUS = 3;

    private static final Logger LOG = LoggerFactory.getLogger(FatalErrorHandler.class);
    /** Bounds the search through causes, which may form a circle. */
    private static final int MAX_CAUSES = 32;
    /** Instead of a line: nothing is written, and nothing ends. */
    private static final byte[] REHEARSAL = {};

    private final byte[] noMemory = line("Java has no memory left, this process ends at once: give it a larger heap"
            + " (-Xmx) or more memory, see \"How much memory\" in operations.md");
    private final byte[] noStack = line("Java has no stack left in a thread, this process ends at once");
    private final byte[] broken = line("Java itself failed, this process ends at once");
    private final FileOutputStream out = new FileOutputStream(FileDescriptor.err);
    private final Thread end = Thread.ofPlatform().name("last-resort").daemon().unstarted(this::end);
    private volatile byte @Nullable [] last;

    private FatalErrorHandler() {}

    /** Makes a last resort that every thread without a handler of its own uses. Called once, as early as possible. */
    public static void install() {
        FatalErrorHandler lastResort = new FatalErrorHandler();
        lastResort.end.start();
        lastResort.rehearse();
        Thread.setDefaultUncaughtExceptionHandler(lastResort);
    }

    /**
     * Ends the process if a {@link VirtualMachineError} was thrown, or is behind what was thrown; then it does not
     * return. For the edges that catch everything: a thread that catches no error needs no call. Does nothing before
     * {@link #install}.
     */
    public static void check(@Nullable Throwable thrown) {
        if (Thread.getDefaultUncaughtExceptionHandler() instanceof FatalErrorHandler lastResort) {
            byte[] line = lastResort.lineOf(thrown);
            if (line != null) {
                lastResort.endWith(line);
            }
        }
    }

    /** The end of a thread: what it threw is logged, unless it ends the process. */
    @Override
    public void uncaughtException(Thread thread, Throwable thrown) {
        check(thrown);
        LOG.error("the thread {} ended by an exception", thread.getName(), thrown);
    }

    /**
     * Goes all the way but the last step: Java loads and links a class when it is used first, and in an exhausted heap
     * it cannot.
     */
    private void rehearse() {
        for (Error each : List.of(new OutOfMemoryError(), new StackOverflowError(), new InternalError())) {
            lineOf(each);
        }
        Thread hook = Thread.ofPlatform().unstarted(() -> {});
        Runtime.getRuntime().addShutdownHook(hook); // loads what halt uses
        Runtime.getRuntime().removeShutdownHook(hook);
        endWith(REHEARSAL);
    }

    /** The line with which to end, null without a reason. Plain tests: Java links a switch over types at run time. */
    private byte @Nullable [] lineOf(@Nullable Throwable thrown) {
        Throwable each = thrown;
        for (int i = 0; i < MAX_CAUSES && each != null; i++) {
            if (each instanceof OutOfMemoryError) {
                return noMemory;
            }
            if (each instanceof StackOverflowError) {
                return noStack;
            }
            if (each instanceof VirtualMachineError) {
                return broken;
            }
            each = each.getCause();
        }
        return null;
    }

    private void endWith(byte[] line) {
        last = line;
        LockSupport.unpark(end);
        while (last != null) {
            Thread.onSpinWait(); // to park may take memory, and the process lives for less than a millisecond
        }
    }

    private void end() {
        while (true) {
            byte[] line = last;
            if (line == null) {
                LockSupport.park(this);
            } else {
                write(line);
                if (line.length > 0) {
                    Runtime.getRuntime().halt(EXIT_STATUS);
                }
                last = null;
            }
        }
    }

    /** A standard error that is closed keeps the process from saying why it ends, not from ending. */
    private void write(byte[] line) {
        try {
            out.write(line);
        } catch (IOException e) {
            Runtime.getRuntime().halt(EXIT_STATUS);
        }
    }

    private static byte[] line(String text) {
        return (text + System.lineSeparator()).getBytes(StandardCharsets.UTF_8);
    }
}
