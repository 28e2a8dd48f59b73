package io.kadmos.observability;

import java.util.Locale;

/** Converts enum constants into metric label values. */
final class LabelValues {

    private LabelValues() {}

    static String of(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
