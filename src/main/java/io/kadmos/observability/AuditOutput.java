package io.kadmos.observability;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sets up the logger {@code kadmos.audit}. */
public final class AuditOutput {

    private AuditOutput() {}

    /** The logger. Unless a logging configuration gives it an appender, it writes bare lines to standard output. */
    public static synchronized Logger logger() {
        Logger logger = LoggerFactory.getLogger("kadmos.audit");
        if (logger instanceof ch.qos.logback.classic.Logger logback) {
            logback.setLevel(Level.INFO);
            if (!logback.iteratorForAppenders().hasNext()) {
                PatternLayoutEncoder encoder = new PatternLayoutEncoder();
                encoder.setContext(logback.getLoggerContext());
                encoder.setPattern("%msg%n");
                encoder.start();
                ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
                appender.setContext(logback.getLoggerContext());
                appender.setEncoder(encoder);
                appender.start();
                logback.addAppender(appender);
                logback.setAdditive(false);
            }
        }
        return logger;
    }
}
