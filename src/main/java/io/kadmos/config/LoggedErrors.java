package io.kadmos.config;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.platform.FatalErrorHandler;

/**
 * Sees every exception that is logged, and ends the process if a {@link VirtualMachineError} is behind it. Libraries
 * catch everything at the edges of their threads, log it and go on; after such an error nothing may go on. Callable
 * from any thread.
 */
final class LoggedErrors extends UnsynchronizedAppenderBase<ILoggingEvent> {

    private static final String NAME = "logged-errors";

    private LoggedErrors() {}

    /** Listens to the log of this process, once however many nodes it runs. The logging system must be set up. */
    static void watch() {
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
