package io.kadmos.observability;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** Timers for client operations on keys. Callable from any thread. */
final class OperationTimers {

    private static final List<String> WRITE_OUTCOMES = List.of("written", "precondition-failed", "not-applied",
            "unknown");
    private static final List<String> REFUSABLE_OUTCOMES = List.of("written", "refused", "precondition-failed",
            "not-applied", "unknown");
    private static final Map<String, List<String>> OUTCOMES = Map.of("list", List.of("listed", "not-applied"),
            "get", List.of("found", "absent", "not-applied"), "put", WRITE_OUTCOMES, "delete", WRITE_OUTCOMES,
            "update", REFUSABLE_OUTCOMES, "transaction", REFUSABLE_OUTCOMES);

    private final Map<String, Map<String, Timer>> timers;

    OperationTimers(MeterRegistry registry) {
        timers = OUTCOMES.entrySet().stream().collect(Collectors.toUnmodifiableMap(Map.Entry::getKey,
                each -> each.getValue().stream().collect(Collectors.toUnmodifiableMap(outcome -> outcome,
                        outcome -> register(registry, each.getKey(), outcome)))));
    }

    /** The timer of an operation with an outcome; both are words of fixed sets. */
    Timer of(String operation, String outcome) {
        Map<String, Timer> outcomes = Objects.requireNonNull(timers.get(operation), operation);
        return Objects.requireNonNull(outcomes.get(outcome), outcome);
    }

    private static Timer register(MeterRegistry registry, String operation, String outcome) {
        return Timer.builder("kadmos.kv.operations").description("Duration of client operations on keys")
                .tags("operation", operation, "outcome", outcome)
                .serviceLevelObjectives(HistogramBounds.OPERATIONS).register(registry);
    }
}
