package io.kadmos.cli.sync;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import picocli.CommandLine.Option;

import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.NotEmpty;

/** The options that {@code sync} and {@code revert --prefix} share. */
final class SyncOptions {

    @Option(names = "--delete", description = "Also remove the names that the source or the earlier state lacks.")
    boolean deletes;

    @Option(names = "--dry-run", description = "Print the changes, and apply none.")
    boolean isDryRun;

    @Option(names = "--no-atomic", description = "If the changes exceed one transaction, write them folder by folder."
            + " Also read a prefix that is too large for a snapshot.")
    boolean isInBatches;

    @Option(names = "--exclude", paramLabel = "PATTERN", converter = NotEmpty.class,
            description = "Leave out what matches a pattern as in .gitignore, such as '*.md' or /docs/. Repeatable.")
    List<String> excluded = new ArrayList<>();

    Predicate<String> exclusion() {
        return new Exclusion(excluded);
    }

    /**
     * Checks a prefix. An empty segment is what an unset variable leaves behind.
     *
     * @throws Failure if it is not a folder
     */
    static String checkedPrefix(String prefix) {
        if (!prefix.endsWith("/") || prefix.equals("/") || prefix.contains("//")) {
            throw Failure.usage("a prefix must end with a slash, and have a name before each slash, unlike \"" + prefix
                    + "\"");
        }
        return prefix;
    }
}
