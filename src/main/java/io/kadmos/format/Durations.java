package io.kadmos.format;

import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/** Parses the durations of requests and sessions, in which a number without a unit means seconds. */
public final class Durations {

    private static final Pattern SECONDS = Pattern.compile("[0-9]{1,12}");

    private Durations() {}

    /** Takes whole seconds, or a {@link Quantities#duration}. Empty for anything else. */
    public static Optional<Duration> parse(String text) {
        return SECONDS.matcher(text).matches()
                ? Optional.of(Duration.ofSeconds(Long.parseLong(text)))
                : Quantities.duration(text);
    }
}
