package io.kadmos.http.common;

import java.util.Locale;
import java.util.Set;

import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/** Decides which query parameters an operation must reject instead of ignoring them. Stateless. */
final class ParameterNames {

    /**
     * Parameters that change what an operation does. Names that clients also use for their own purposes ({@code id},
     * {@code key}, {@code from}) and names that are safe to ignore ({@code consistency}) are not listed.
     */
    private static final Set<String> EFFECTS = Set.of("ttl", "initialTtl", "add", "append", "touch", "wait", "follow",
            "values", "since", "prefix", "after", "delimiter", "limit", "existing", "partial", "confirm");
    /** Shorter names are one edit away from many unrelated words: "rtl" from "ttl", "mode" from "node". */
    private static final int DISTINCTIVE_LENGTH = 5;

    private ParameterNames() {}

    /** Checks one name. @throws Problem if ignoring it would mislead the client */
    static void check(String name, Set<String> supported) {
        if (supported.contains(name)) {
            return;
        }
        if (EFFECTS.contains(name)) {
            throw new Problem(Kind.BAD_REQUEST,
                    "the query parameter \"" + name + "\" is not supported on this request");
        }
        supported.stream().filter(each -> isNearMiss(normalized(name), normalized(each))).sorted().findFirst()
                .ifPresent(meant -> {
                    throw new Problem(Kind.BAD_REQUEST,
                            "unknown query parameter \"" + name + "\"; did you mean \"" + meant + "\"?");
                });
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
