package io.kadmos.http.common;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Formats and parses HTTP dates, which have a resolution of one second (RFC 9110 §5.6.7). It writes one form and reads
 * all three: {@code Sun, 06 Nov 1994 08:49:37 GMT}, {@code Sunday, 06-Nov-94 08:49:37 GMT} and the asctime form. The
 * weekday is redundant, so it is not checked against the date.
 */
public final class HttpDate {

    private static final DateTimeFormatter FORMAT = DateTimeFormatter
            .ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.ROOT).withZone(ZoneOffset.UTC);
    /** A two-digit year is at most 50 years ahead, and otherwise in the past (RFC 9110 §5.6.7). */
    private static final int YEARS_BACK = 49;

    /** A cache: every response with a value has two dates, and most of them repeat. */
    private static final AtomicReferenceArray<@Nullable Formatted> RECENT = new AtomicReferenceArray<>(256);

    private HttpDate() {}

    private record Formatted(long second, String text) {}

    /** The time as an IMF-fixdate. */
    public static String format(Instant time) {
        long second = time.getEpochSecond();
        int place = Math.floorMod(second, RECENT.length());
        Formatted recent = RECENT.get(place);
        if (recent == null || recent.second != second) {
            recent = new Formatted(second, FORMAT.format(time));
            RECENT.set(place, recent);
        }
        return recent.text;
    }

    /**
     * The time of a header; empty if it is malformed, which counts as absent.
     *
     * @param now decides the century of a year of two digits
     */
    static Optional<Instant> parse(String header, Instant now) {
        DateTimeFormatter forms = new DateTimeFormatterBuilder()
                .appendPattern("[EEE, dd MMM uuuu HH:mm:ss 'GMT'][EEE MMM ppd HH:mm:ss uuuu][EEEE, dd-MMM-")
                .appendValueReduced(ChronoField.YEAR, 2, 2, now.atZone(ZoneOffset.UTC).getYear() - YEARS_BACK)
                .appendLiteral(' ').appendPattern("HH:mm:ss 'GMT'").optionalEnd().toFormatter(Locale.US)
                .withResolverStyle(ResolverStyle.STRICT)
                .withResolverFields(Set.copyOf(EnumSet.complementOf(EnumSet.of(ChronoField.DAY_OF_WEEK))));
        try {
            String date = header.strip().replace(":60 ", ":59 "); // java.time cannot represent a leap second
            return Optional.of(LocalDateTime.parse(date, forms).toInstant(ZoneOffset.UTC));
        } catch (DateTimeException _) {
            return Optional.empty();
        }
    }

    /** Whether a change is later than the time of a header, in whole seconds. */
    static boolean isAfter(Instant changed, Instant header) {
        return changed.truncatedTo(ChronoUnit.SECONDS).isAfter(header);
    }
}
