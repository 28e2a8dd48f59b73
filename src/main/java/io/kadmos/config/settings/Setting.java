package io.kadmos.config.settings;

import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.util.NumberUtils;
import org.springframework.util.unit.DataSize;

import io.kadmos.dht.record.NodeProfile;
import io.kadmos.http.access.BrowserRules;
import io.kadmos.platform.net.SeedAddress;

/** Validates single settings. Each error names the setting, shows the value and states the requirement. */
public final class Setting {

    /** Safe in a file, a log line, a host name and JSON. The length limit is that of a host name. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,252}");

    private Setting() {}

    /** A setting that is left blank is not set. */
    static @Nullable String optional(@Nullable String value) {
        return value == null || value.isBlank() ? null : value;
    }

    /** Requires a valid node or cluster name. */
    public static void name(String key, String value) {
        if (!NAME.matcher(value).matches()) {
            throw refusal(key, value, "1 to 253 letters, digits, dots, hyphens and underscores,"
                    + " beginning with a letter or digit");
        }
    }

    /** Requires a valid zone name. The value of any Kubernetes label is one. */
    static void zone(String key, String value) {
        if (!NAME.matcher(value).matches() || value.length() > NodeProfile.MAX_ZONE_BYTES) {
            throw refusal(key, value, "1 to " + NodeProfile.MAX_ZONE_BYTES
                    + " letters, digits, dots, hyphens and underscores, beginning with a letter or digit");
        }
    }

    /** Requires a number between two inclusive limits. */
    public static void range(String key, long value, long min, long max) {
        if (value < min || value > max) {
            throw new OutOfRangeException(key, String.valueOf(value), String.valueOf(min), String.valueOf(max));
        }
    }

    /** Requires a duration between two inclusive limits. */
    public static void range(String key, Duration value, Duration min, Duration max) {
        if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
            throw new OutOfRangeException(key, format(value), format(min), format(max));
        }
    }

    /** Requires a size of at least one byte. */
    static void range(String key, DataSize value, long maxBytes) {
        if (value.toBytes() < 1 || value.toBytes() > maxBytes) {
            throw new OutOfRangeException(key, value.toString(), "1B", format(DataSize.ofBytes(maxBytes)));
        }
    }

    /** Formats a duration in the largest unit that represents it exactly. */
    private static String format(Duration duration) {
        ChronoUnit unit = Stream.of(ChronoUnit.DAYS, ChronoUnit.HOURS, ChronoUnit.MINUTES, ChronoUnit.SECONDS)
                .filter(each -> duration.truncatedTo(each).equals(duration))
                .findFirst().orElse(ChronoUnit.MILLIS);
        return DurationStyle.SIMPLE.print(duration, duration.isZero() ? ChronoUnit.SECONDS : unit);
    }

    /** Formats a limit, which is a whole number of mebibytes. */
    private static String format(DataSize limit) {
        return limit.toGigabytes() > 0 ? limit.toGigabytes() + "GB" : limit.toMegabytes() + "MB";
    }

    /** Parses a size of at most {@code maxBytes}; empty for the word {@code auto}. */
    static OptionalLong sizeOrAuto(String key, String value, long maxBytes) {
        if (value.strip().equalsIgnoreCase("auto")) {
            return OptionalLong.empty();
        }
        DataSize size;
        try {
            size = DataSize.parse(value);
        } catch (IllegalArgumentException e) {
            throw refusal(key, value, "a size such as 512B, 64KB or 1MB, or auto");
        }
        range(key, size, maxBytes);
        return OptionalLong.of(size.toBytes());
    }

    /** Parses a number between two inclusive limits; empty for the word {@code auto}. */
    static OptionalInt numberOrAuto(String key, String value, int min, int max) {
        if (value.strip().equalsIgnoreCase("auto")) {
            return OptionalInt.empty();
        }
        int number;
        try {
            number = NumberUtils.parseNumber(value, Integer.class);
        } catch (IllegalArgumentException e) {
            throw refusal(key, value, "a whole number between " + min + " and " + max + ", or auto");
        }
        range(key, number, min, max);
        return OptionalInt.of(number);
    }

    static void seed(String value) {
        try {
            SeedAddress.parse(value);
        } catch (IllegalArgumentException e) {
            throw refusal("kadmos.peer.seeds", value, "host:port with a port between 1 and 65535");
        }
    }

    /** Accepts an origin. Accepts the wildcard only with tokens, which a browser does not send automatically. */
    static void origin(String value, boolean tokensNeeded) {
        boolean allowed = BrowserRules.ANY.equals(value) ? tokensNeeded : BrowserRules.isOrigin(value);
        if (!allowed) {
            throw refusal("kadmos.http.allowed-origins", value, "an origin without a path, such as"
                    + " https://app.example.com, or * with kadmos.http.auth.mode=token");
        }
    }

    static void host(String value) {
        if (!BrowserRules.ANY.equals(value) && !BrowserRules.isHost(value)) {
            throw refusal("kadmos.http.allowed-hosts", value, "a host such as kadmos.example.com, *.example.com or"
                    + " 192.0.2.7:8080, or *");
        }
    }

    /** Requires a URL with a path, because a collector would return 404 for every export to a bare host. */
    static void webAddress(String key, String value) {
        if (!isWebAddress(value)) {
            throw refusal(key, value, "a URL with a path and without credentials, such as"
                    + " http://collector:4318/v1/traces");
        }
    }

    private static boolean isWebAddress(String value) {
        try {
            URI address = new URI(value);
            return ("http".equals(address.getScheme()) || "https".equals(address.getScheme()))
                    && address.getHost() != null && address.getUserInfo() == null && !address.getPath().isEmpty();
        } catch (URISyntaxException e) {
            return false;
        }
    }

    public static SettingException refusal(String key, String value, String requirement) {
        return new SettingException(invalid(key, value, requirement));
    }

    /** The message for an invalid value. The requirement completes the words "must be". */
    public static String invalid(String key, String value, String requirement) {
        return "invalid value \"" + value + "\" for " + key + ": must be " + requirement;
    }
}
