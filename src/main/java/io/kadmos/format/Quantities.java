package io.kadmos.format;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses sizes and durations as people write them. Each result is empty for malformed or ambiguous text. */
public final class Quantities {

    /** Three decimals could be a group of thousands. */
    private static final String NUMBER = "([0-9]{1,18}(?:\\.[0-9]{1,2})?)\\h*";
    private static final Pattern SIZE = Pattern.compile(NUMBER + "(?i:(?:([KMGTP])i?)?(?:B|bytes?)?)");
    /** As Go prints and parses it, with any number of decimals. */
    private static final String GO_NUMBER = "([0-9]{1,18}\\.[0-9]{0,18}|\\.[0-9]{1,18})(?=(?:[nuµμm]?s|m|h)(?![a-z]))";
    /** A lone capital M could mean months. */
    private static final Pattern PART = Pattern.compile("\\G(?:" + GO_NUMBER + "|" + NUMBER + ")([nuµμm]s"
            + "|(?i:s(?:ec(?:ond)?s?)?|min(?:ute)?s?|h(?:(?:ou)?rs?)?|d(?:ays?)?|w(?:eeks?)?|y(?:ears?)?)|m)\\h*");

    private Quantities() {}

    /** Takes {@code 50GB}, {@code 50 GiB} and {@code 1.5Ti}. As in the settings, all units are powers of 1,024. */
    public static Optional<Long> bytes(String text) {
        Matcher size = SIZE.matcher(text.strip());
        if (!size.matches()) {
            return Optional.empty();
        }
        int power = size.group(2) == null ? 0 : 1 + "KMGTP".indexOf(size.group(2).toUpperCase(Locale.ROOT));
        return Optional.of((long) Math.scalb(Double.parseDouble(size.group(1)), 10 * power));
    }

    /**
     * Takes {@code 90d}, {@code 2 weeks}, {@code 1h30m}, {@code 1m0.125s} and {@code PT1H}, but no number without a
     * unit, and nothing less than 0. All but the last form are rounded to milliseconds.
     */
    public static Optional<Duration> duration(String text) {
        Matcher part = PART.matcher(text.strip());
        double millis = 0;
        int end = -1;
        while (part.find()) {
            millis += Double.parseDouble(Objects.requireNonNullElse(part.group(1), part.group(2)))
                    * millisOf(part.group(3).toLowerCase(Locale.ROOT));
            end = part.end();
        }
        return end == text.strip().length() ? Optional.of(Duration.ofMillis(Math.round(millis))) : iso(text);
    }

    private static double millisOf(String unit) {
        return switch (unit.charAt(0)) {
            case 'n' -> 1e-6;
            case 'u', 'µ', 'μ' -> 1e-3; // the micro sign and the Greek letter
            case 's' -> Duration.ofSeconds(1).toMillis();
            case 'm' -> unit.equals("ms") ? 1 : Duration.ofMinutes(1).toMillis();
            case 'h' -> Duration.ofHours(1).toMillis();
            case 'd' -> Duration.ofDays(1).toMillis();
            case 'w' -> Duration.ofDays(7).toMillis();
            default -> Duration.ofDays(365).toMillis();
        };
    }

    private static Optional<Duration> iso(String text) {
        try {
            return Optional.of(Duration.parse(text)).filter(duration -> !duration.isNegative());
        } catch (DateTimeParseException _) {
            return Optional.empty();
        }
    }
}
