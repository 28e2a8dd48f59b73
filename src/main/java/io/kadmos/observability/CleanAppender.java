package io.kadmos.observability;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.util.ArrayList;
import java.util.List;

/** Passes sanitized events to another appender. Thread-safe if that appender is. */
final class CleanAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {

    private final Appender<ILoggingEvent> target;

    private CleanAppender(Appender<ILoggingEvent> target) {
        this.target = target;
    }

    /** Wraps every appender of every logger, unless it is already wrapped. */
    static void install(LoggerContext context) {
        context.getLoggerList().forEach(CleanAppender::install);
    }

    private static void install(Logger logger) {
        List<Appender<ILoggingEvent>> all = new ArrayList<>();
        logger.iteratorForAppenders().forEachRemaining(all::add);
        all.stream().filter(each -> !(each instanceof CleanAppender)).forEach(each -> {
            if (JournalEncoder.IS_ON && each instanceof ConsoleAppender<ILoggingEvent> console
                    && !(console.getEncoder() instanceof JournalEncoder)) {
                console.setEncoder(new JournalEncoder(console.getEncoder()));
            }
            CleanAppender clean = new CleanAppender(each);
            clean.setName(each.getName());
            clean.setContext(each.getContext());
            clean.start();
            logger.detachAppender(each);
            logger.addAppender(clean);
        });
    }

    @Override
    protected void append(ILoggingEvent event) {
        target.doAppend(new CleanEvent(event));
    }

    @Override
    public void stop() {
        super.stop();
        target.stop();
    }
}
