package io.kadmos.cli.keys;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

import io.kadmos.cli.common.Failure;

/** The options that select a range of the keys with a prefix. */
final class KeyBounds {

    @Option(names = "--after", paramLabel = "KEY", description = "Begin after this key.")
    @Nullable String after;

    @Option(names = "--before", paramLabel = "KEY", description = "End before this key.")
    @Nullable String before;

    boolean areSet() {
        return after != null || before != null;
    }

    /** Any other bound selects all keys or none, so a typing mistake could make a script delete the whole prefix. */
    void requireInside(String prefix) {
        if (before != null && before.isEmpty()) {
            throw Failure.usage("--before must not be empty; omit it to include the last key");
        }
        requirePrefix("--after", after, prefix);
        requirePrefix("--before", before, prefix);
    }

    private static void requirePrefix(String option, @Nullable String bound, String prefix) {
        if (bound != null && !bound.isEmpty() && !bound.startsWith(prefix)) {
            throw Failure.usage(option + " must start with the prefix \"" + prefix + "\", but is \"" + bound + "\"");
        }
    }
}
