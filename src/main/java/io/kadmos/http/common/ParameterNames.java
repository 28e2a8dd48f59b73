package io.kadmos.http.common;

import java.util.Locale;
import java.util.Optional;
import java.util.Set;

import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/** Recognizes misspelled query parameters. Stateless. */
final class ParameterNames {

    /** Shorter names are one edit away from many unrelated words: "rtl" from "ttl", "mode" from "node". */
    private static final int DISTINCTIVE_LENGTH = 5;

    private ParameterNames() {}

    /**
     * Checks one name.
     *
     * @throws Problem if it is almost one of the supported names
     */
    static void refuseNearMiss(String name, Set<String> supported) {
        meant(name, supported).ifPresent(meant -> {
            throw new Problem(Kind.BAD_REQUEST,
                    "unknown query parameter \"" + name + "\"; did you mean \"" + meant + "\"?");
        });
    }

    /** The supported name of which this one is a near miss. */
    static Optional<String> meant(String name, Set<String> supported) {
        return supported.contains(name)
                ? Optional.empty()
                : supported.stream().filter(each -> isNearMiss(normalized(name), normalized(each))).sorted()
                        .findFirst();
    }

    /** A name in lower case, without separators. */
    static String normalized(String name) {
        return name.toLowerCase(Locale.ROOT).replace("-", "").replace("_", "");
    }

    private static boolean isNearMiss(String given, String known) {
        if (known.endsWith("ttl") && given.startsWith(known)) {
            return true; // with a unit, as in ttl_seconds
        }
        if (known.length() >= DISTINCTIVE_LENGTH) {
            return isWithinOneEdit(given, known) || (given.length() >= DISTINCTIVE_LENGTH && known.startsWith(given));
        }
        return given.length() > 1 && isWithinOneEdit(given, known)
                && given.chars().allMatch(letter -> known.indexOf(letter) >= 0);
    }

    /** Whether at most one character is added, dropped, replaced, or swapped with its neighbour. */
    private static boolean isWithinOneEdit(String one, String other) {
        int start = 0;
        int oneEnd = one.length();
        int otherEnd = other.length();
        while (start < Math.min(oneEnd, otherEnd) && one.charAt(start) == other.charAt(start)) {
            start++;
        }
        while (start < Math.min(oneEnd, otherEnd) && one.charAt(oneEnd - 1) == other.charAt(otherEnd - 1)) {
            oneEnd--;
            otherEnd--;
        }
        return Math.max(oneEnd, otherEnd) - start <= 1 || (oneEnd == start + 2 && otherEnd == start + 2
                && one.charAt(start) == other.charAt(start + 1) && one.charAt(start + 1) == other.charAt(start));
    }
}
