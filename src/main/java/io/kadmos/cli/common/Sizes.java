package io.kadmos.cli.common;

import java.util.List;
import java.util.Locale;

/** Formats a number of bytes for people. */
public final class Sizes {

    private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB");
    private static final int BITS_PER_UNIT = 10;

    private Sizes() {}

    /** For example, 512B or 1.5MiB. */
    public static String format(long bytes) {
        int unit = (Long.SIZE - 1 - Long.numberOfLeadingZeros(Math.max(1, bytes))) / BITS_PER_UNIT;
        return String.format(Locale.ROOT, unit == 0 ? "%.0f%s" : "%.1f%s",
                bytes / (double) (1L << (BITS_PER_UNIT * unit)), UNITS.get(unit));
    }
}
