package io.kadmos.service.value;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.regex.Pattern;
import org.springframework.format.annotation.DurationFormat.Style;
import org.springframework.format.annotation.DurationFormat.Unit;
import org.springframework.format.datetime.standard.DurationFormatterUtils;

/** Parses durations: {@code 500ms}, {@code 30s}, {@code 5m}, {@code 24h}, {@code 7d}. */
public final class Durations {

    /** Stricter than Spring, which allows signs and more units. 12 digits hold ten years of milliseconds. */
    private static final Pattern SHORT_FORM = Pattern.compile("[0-9]{1,12}(?:ms|s|m|h|d)?");

    private Durations() {}

    /** Also takes whole seconds without a unit, and ISO-8601 durations. Empty for anything else, or less than 0. */
    public static Optional<Duration> parse(String text) {
        return SHORT_FORM.matcher(text).matches()
                ? Optional.of(DurationFormatterUtils.parse(text, Style.SIMPLE, Unit.SECONDS))
                : iso(text);
    }

    private static Optional<Duration> iso(String text) {
        try {
            return Optional.of(Duration.parse(text)).filter(duration -> !duration.isNegative());
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }
}
