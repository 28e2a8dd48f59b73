package io.kadmos.cli.sync;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import picocli.CommandLine.Option;

import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.NotEmpty;

/** The options that {@code sync} and {@code revert --prefix} share. */
final class SyncOptions {

    private static final Pattern GLOB_TOKEN = Pattern.compile("(?s)\\*\\*/|\\*\\*|\\[[^]]+]|\\\\?.");

    @Option(names = "--delete", description = "Also remove the names that the source or the earlier state lacks.")
    boolean deletes;

    @Option(names = "--dry-run", description = "Print the changes, and apply none.")
    boolean isDryRun;

    @Option(names = "--no-atomic", description = "Write in batches, and read a prefix that is too large for a snapshot."
            + " Readers can then see a part of the changes.")
    boolean isInBatches;

    @Option(names = "--exclude", paramLabel = "PATTERN", converter = NotEmpty.class,
            description = "Leave out what matches a pattern as in .gitignore, such as '*.md' or /docs/. Repeatable.")
    List<String> excluded = new ArrayList<>();

    /** Whether {@code --exclude} matches a name, or a folder above it. The name of a folder ends with a slash. */
    Predicate<String> exclusion() {
        List<Pattern> patterns = excluded.stream().map(SyncOptions::compile).toList();
        return name -> patterns.stream().anyMatch(pattern -> pattern.matcher(name).matches());
    }

    /** The JDK's globs match only paths, and a key need not be a valid path. */
    private static Pattern compile(String glob) {
        if (glob.startsWith("!")) {
            throw Failure.usage("--exclude has no negation, so a pattern must not start with \"!\"");
        }
        String inner = glob.replaceFirst("/$", "");
        String regex = GLOB_TOKEN.matcher(inner.replaceFirst("^\\.?/", ""))
                .replaceAll(match -> Matcher.quoteReplacement(switch (match.group()) {
                    case "**/" -> "(.*/)?";
                    case "**" -> ".*";
                    case "*" -> "[^/]*";
                    case "?" -> "[^/]";
                    case String set when set.matches("\\[.+") -> set.replaceFirst("^\\[!", "[^/");
                    case String literal -> Pattern.quote(literal.replaceFirst("^\\\\(?=.)", ""));
                }));
        try {
            return Pattern.compile(
                    (inner.contains("/") ? "" : "(.*/)?") + regex + (glob.endsWith("/") ? "/.*" : "(/.*)?"),
                    Pattern.DOTALL);
        } catch (PatternSyntaxException e) {
            throw Failure.usage("--exclude must be a valid pattern, not \"" + glob + "\": " + e.getDescription());
        }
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
