package io.kadmos.platform.process;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.runtime.InvariantError;

/**
 * Halts the process after a {@link VirtualMachineError} on any thread. Any part of the node may then have stopped
 * halfway, and a process that continued would look alive without serving clients. The handler needs no JVM options,
 * writes one line to standard error, and exits with {@value #EXIT_STATUS}.
 *
 * <p>The exit thread and its messages are allocated at startup. The failing thread only wakes the exit thread, which
 * needs no memory. Thread-safe.
 *
 * <p>An {@link InvariantError} halts the process too, with its stack trace and {@value #INVARIANT_EXIT_STATUS}.
 */
public final class FatalErrorHandler implements Thread.UncaughtExceptionHandler {

    /** The JVM's own exit status under {@code -XX:+ExitOnOutOfMemoryError}. */
    public static final int EXIT_STATUS = 3;
    /** EX_SOFTWARE of sysexits.h. */
    public static final int INVARIANT_EXIT_STATUS = 70;

    private static final Logger LOG = LoggerFactory.getLogger(FatalErrorHandler.class);
    /** Limits the search through causes, which may form a cycle. */
    private static final int MAX_CAUSES = 32;
    /** A placeholder message for the dry run, which neither writes nor exits. */
    private static final byte[] REHEARSAL = {};

    private final byte[] noMemory = line("the JVM is out of memory, exiting immediately; increase the heap"
            + " (-Xmx) or the available memory, see docs/deploying.md#memory");
    private final byte[] noStack = line("stack overflow in a JVM thread, exiting immediately");
    private final byte[] broken = line("internal JVM error, exiting immediately");
    private final FileOutputStream out = new FileOutputStream(FileDescriptor.err);
    private final Thread end = Thread.ofPlatform().name("last-resort").daemon().unstarted(this::end);
    private volatile byte @Nullable [] last;

    private FatalErrorHandler() {}

    /** Installs the default uncaught exception handler. Call it once, as early as possible. */
    public static void install() {
        FatalErrorHandler handler = new FatalErrorHandler();
        handler.end.start();
        handler.rehearse();
        Thread.setDefaultUncaughtExceptionHandler(handler);
    }

    /**
     * Halts the process, without returning, if the throwable or one of its causes is a {@link VirtualMachineError}, or
     * if it is an {@link InvariantError}. For top-level handlers that catch everything. Does nothing before
     * {@link #install}.
     */
    public static void check(@Nullable Throwable thrown) {
        if (Thread.getDefaultUncaughtExceptionHandler() instanceof FatalErrorHandler handler) {
            byte[] line = handler.lineOf(thrown);
            if (line != null) {
                handler.endWith(line);
            } else if (thrown instanceof InvariantError) {
                // Not passed as the event's exception: logged exceptions are checked here again.
                LOG.error("a safety invariant failed, exiting immediately; report this bug: {} at {}",
                        thrown.getMessage(), List.of(thrown.getStackTrace()));
                Runtime.getRuntime().halt(INVARIANT_EXIT_STATUS);
            }
        }
    }

    /** Logs an uncaught exception, unless it is fatal and halts the process. */
    @Override
    public void uncaughtException(Thread thread, Throwable thrown) {
        check(thrown);
        LOG.error("uncaught exception in thread {}", thread.getName(), thrown);
    }

    /** Runs the exit path except for the halt, because Java cannot load or link classes once the heap is exhausted. */
    private void rehearse() {
        for (Error each : List.of(new OutOfMemoryError(), new StackOverflowError(), new InternalError())) {
            lineOf(each);
        }
        Thread hook = Thread.ofPlatform().unstarted(() -> {});
        Runtime.getRuntime().addShutdownHook(hook); // loads what halt uses
        Runtime.getRuntime().removeShutdownHook(hook);
        endWith(REHEARSAL);
    }

    /** The exit message, or null if nothing is fatal. Avoids a type switch, which Java links at run time. */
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
            Thread.onSpinWait(); // parking may allocate, and the process exits within a millisecond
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

    /** Writes the message. A closed standard error must not prevent the exit. */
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
