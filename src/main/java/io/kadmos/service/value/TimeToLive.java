package io.kadmos.service.value;

import java.time.Duration;

import io.kadmos.format.Durations;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/** Parses how long a value lives, as a {@link Durations}: 1 ms to 10 years. */
public final class TimeToLive {

    /** What a put sends instead of a duration to keep the expiry of the value that it replaces. */
    public static final String KEEP = "keep";
    /** Ten years, leap days included. */
    public static final Duration MAX = Duration.ofDays(3653);
    /** The resolution of expiry. */
    private static final Duration MIN = Duration.ofMillis(1);

    private TimeToLive() {}

    /**
     * Parses a TTL.
     *
     * @throws Problem if it is malformed or out of range
     */
    public static Duration parse(String text) {
        if (text.equals(KEEP)) {
            throw Problem.invalid(Kind.BAD_TTL, "ttl", text, "a duration here, because only a put can keep the expiry"
                    + " this way; an update keeps it when you omit ttl");
        }
        Duration duration = Durations.parse(text).orElseThrow(() -> Problem.invalid(Kind.BAD_TTL, "ttl", text,
                "a duration such as 500ms, 30s, 1h30m, 7d or PT30S, or a number of seconds"));
        if (duration.compareTo(MIN) < 0 || duration.compareTo(MAX) > 0) {
            throw Problem.invalid(Kind.BAD_TTL, "ttl", text, "between 1 ms and 10 years");
        }
        return duration;
    }
}
