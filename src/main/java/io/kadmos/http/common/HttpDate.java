package io.kadmos.http.common;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Formats and parses HTTP dates, which have a resolution of one second (RFC 9110 §5.6.7). It writes one form and reads
 * all three: {@code Sun, 06 Nov 1994 08:49:37 GMT}, {@code Sunday, 06-Nov-94 08:49:37 GMT} and the asctime form. The
 * weekday is redundant, so it is not checked against the date.
 */
public final class HttpDate {

    private static final DateTimeFormatter FORMAT = DateTimeFormatter
            .ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final List<String> MONTHS = List.of("Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep",
            "Oct", "Nov", "Dec");

    private static final String SHORT_DAY = "(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun)";
    private static final String LONG_DAY = "(?:Mon|Tues|Wednes|Thurs|Fri|Satur|Sun)day";
    private static final String MONTH = "(?<month>" + String.join("|", MONTHS) + ")";
    private static final String TIME = "(?<hour>[0-9]{2}):(?<minute>[0-9]{2}):(?<second>[0-9]{2})";
    private static final List<Pattern> FORMS = List.of(
            Pattern.compile(SHORT_DAY + ", (?<day>[0-9]{2}) " + MONTH + " (?<year>[0-9]{4}) " + TIME + " GMT"),
            Pattern.compile(LONG_DAY + ", (?<day>[0-9]{2})-" + MONTH + "-(?<year>[0-9]{2}) " + TIME + " GMT"),
            Pattern.compile(SHORT_DAY + " " + MONTH + " (?<day>[0-9]{2}| [0-9]) " + TIME + " (?<year>[0-9]{4})"));

    /** A two-digit year is at most this many years ahead, and otherwise in the past (RFC 9110 §5.6.7). */
    private static final int YEARS_AHEAD = 50;
    private static final int CENTURY = 100;
    /** A leap second, which {@code java.time} cannot represent. */
    private static final int LEAP_SECOND = 60;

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
        String date = header.strip();
        return FORMS.stream().map(form -> form.matcher(date)).filter(Matcher::matches).findFirst()
                .flatMap(parts -> time(parts, now));
    }

    /** Whether a change is later than the time of a header, in whole seconds. */
    static boolean isAfter(Instant changed, Instant header) {
        return changed.truncatedTo(ChronoUnit.SECONDS).isAfter(header);
    }

    private static Optional<Instant> time(Matcher parts, Instant now) {
        try {
            LocalDate day = LocalDate.of(year(parts.group("year"), now), MONTHS.indexOf(parts.group("month")) + 1,
                    Integer.parseInt(parts.group("day").strip(), 10));
            int second = number(parts, "second");
            return Optional.of(day.atTime(number(parts, "hour"), number(parts, "minute"),
                    second == LEAP_SECOND ? LEAP_SECOND - 1 : second).toInstant(ZoneOffset.UTC));
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    private static int year(String digits, Instant now) {
        int year = Integer.parseInt(digits, 10);
        if (digits.length() > 2) {
            return year;
        }
        int latest = now.atZone(ZoneOffset.UTC).getYear() + YEARS_AHEAD;
        return latest - Math.floorMod(latest - year, CENTURY);
    }

    private static int number(Matcher parts, String name) {
        return Integer.parseInt(parts.group(name), 10);
    }
}
