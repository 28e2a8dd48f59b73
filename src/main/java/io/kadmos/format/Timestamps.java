package io.kadmos.format;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Optional;

/** Parses points in time as people and their tools write them. Each result is empty for malformed or ambiguous text. */
public final class Timestamps {

    private Timestamps() {}

    /** Takes {@code 2027-01-15T09:00:00Z}, and the ISO forms of {@code date} and Git. The zone is required. */
    public static Optional<Instant> parse(String text) {
        try {
            return Optional.of(OffsetDateTime.parse(text.replaceFirst(" ", "T").replace(',', '.')
                    .replaceFirst(" ?([+-]\\d\\d):?(\\d\\d)$", "$1:$2")).toInstant());
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }

    /** Like {@link #parse}, but also takes a date, which means the start of that day in UTC. */
    public static Optional<Instant> parseTimeOrDate(String text) {
        return parse(text).or(() -> parse(text + "T00:00Z"));
    }
}
