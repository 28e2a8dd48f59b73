package io.kadmos.service.value;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses sizes and durations in files, as people write them. Each result is empty for malformed or ambiguous text. */
public final class Quantities {

    /** Three decimals could be a group of thousands. */
    private static final String NUMBER = "([0-9]{1,18}(?:\\.[0-9]{1,2})?)\\h*";
    private static final Pattern SIZE = Pattern.compile(NUMBER + "(?i:(?:([KMGTP])i?)?(?:B|bytes?)?)");
    /** A lone capital M could mean months. */
    private static final Pattern PART = Pattern.compile("\\G" + NUMBER + "(ms|(?i:s(?:ec(?:ond)?s?)?|min(?:ute)?s?"
            + "|h(?:(?:ou)?rs?)?|d(?:ays?)?|w(?:eeks?)?|y(?:ears?)?)|m)\\h*");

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

    /** Takes {@code 90d}, {@code 2 weeks}, {@code 1h30m} and {@code PT1H}, but no number without a unit. */
    public static Optional<Duration> duration(String text) {
        if (text.startsWith("P")) {
            return Durations.parse(text);
        }
        Matcher part = PART.matcher(text.strip());
        double millis = 0;
        int end = -1;
        while (part.find()) {
            millis += Double.parseDouble(part.group(1)) * unit(part.group(2).toLowerCase(Locale.ROOT)).toMillis();
            end = part.end();
        }
        return end == text.strip().length() ? Optional.of(Duration.ofMillis(Math.round(millis))) : Optional.empty();
    }

    private static Duration unit(String name) {
        return switch (name.charAt(0)) {
            case 's' -> Duration.ofSeconds(1);
            case 'm' -> name.equals("ms") ? Duration.ofMillis(1) : Duration.ofMinutes(1);
            case 'h' -> Duration.ofHours(1);
            case 'd' -> Duration.ofDays(1);
            case 'w' -> Duration.ofDays(7);
            default -> Duration.ofDays(365);
        };
    }
}
