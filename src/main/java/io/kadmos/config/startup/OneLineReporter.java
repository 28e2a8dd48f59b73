package io.kadmos.config.startup;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalysisReporter;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/** Reports a failed startup as one log line instead of Spring's multi-line report. */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class OneLineReporter implements FailureAnalysisReporter {

    private static final Logger LOG = LoggerFactory.getLogger("io.kadmos.Kadmos");
    /** Spring's own reporter. */
    private static final String PAGES = "org.springframework.boot.diagnostics.LoggingFailureAnalysisReporter";

    @Override
    public void report(FailureAnalysis analysis) {
        // application.yml disables this logger too, but startup may fail before that file is read.
        LoggingSystem.get(OneLineReporter.class.getClassLoader()).setLogLevel(PAGES, LogLevel.OFF);
        LOG.error("Kadmos does not start: {}", analysis.getDescription().replaceAll("\\s*\\n\\s*", " "));
    }
}
