package io.kadmos.lifecycle;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.platform.process.FatalErrorHandler;

/**
 * Inspects every logged exception, and halts the process if its cause is a {@link VirtualMachineError}. Libraries catch
 * everything in their top-level handlers, log it and continue, which is unsafe after such an error. Thread-safe.
 */
public final class LoggedErrors extends UnsynchronizedAppenderBase<ILoggingEvent> {

    private static final String NAME = "logged-errors";

    private LoggedErrors() {}

    /** Attaches the appender once per process, however many nodes it runs. Logging must already be set up. */
    public static void watch() {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            var root = context.getLogger(Logger.ROOT_LOGGER_NAME);
            if (root.getAppender(NAME) == null) {
                LoggedErrors watch = new LoggedErrors();
                watch.setName(NAME);
                watch.setContext(context);
                watch.start();
                root.addAppender(watch);
            }
        }
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (event.getThrowableProxy() instanceof ThrowableProxy logged) {
            FatalErrorHandler.check(logged.getThrowable());
        }
    }
}
