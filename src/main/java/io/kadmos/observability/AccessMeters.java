package io.kadmos.observability;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.springframework.stereotype.Component;

import io.kadmos.access.AuditLog;

/** The metrics of authentication and of the audit log. */
@Component
public record AccessMeters(MeterRegistry registry) {

    /** Registers the series of a node with a tokens file. */
    public void tokens(Supplier<Optional<Instant>> nextExpiry, Supplier<Number> failingIssuers,
            BooleanSupplier isFileInvalid, IntSupplier fileHash) {
        Gauge.builder("kadmos.auth.next.token.expiry.timestamp.seconds",
                () -> nextExpiry.get().map(time -> (double) time.getEpochSecond()).orElse(Double.POSITIVE_INFINITY))
                .description("When the next static token expires, or infinity if none will").register(registry);
        Gauge.builder("kadmos.auth.failing.issuers", failingIssuers)
                .description("Issuers whose signing keys this node failed to fetch last time").register(registry);
        Gauge.builder("kadmos.auth.file.invalid", () -> isFileInvalid.getAsBoolean() ? 1 : 0)
                .description("1 while the tokens file is invalid and an earlier version is in force")
                .register(registry);
        Gauge.builder("kadmos.auth.file.hash", () -> Integer.toUnsignedLong(fileHash.getAsInt()))
                .description("A hash of the tokens file in force, which should be the same on all nodes")
                .register(registry);
    }

    /** Registers the counters of a log, which the caller keeps alive. */
    public void audit(AuditLog log) {
        FunctionCounter.builder("kadmos.audit.dropped", log, each -> (double) each.dropped())
                .description("Audit lines that were lost because the output failed or was slow").register(registry);
        FunctionCounter.builder("kadmos.audit.suppressed", log, each -> (double) each.suppressed())
                .description("Rejected requests without a valid token that exceeded their share of the audit log")
                .register(registry);
    }
}
