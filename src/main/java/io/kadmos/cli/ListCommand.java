package io.kadmos.cli;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import io.kadmos.client.internal.KeyListing;

/** {@code kadmos list}. */
@Command(description = "Print the keys that start with a prefix, in byte order.", footer = {
        "%nWith --json, each line also has the key's size, ETag and content type.", "%nExamples:",
        "  kadmos list users/", "  kadmos list logs/ --before logs/2026-01 --limit 10"})
final class ListCommand implements Action {

    @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "Default: all keys.")
    String prefix = "";

    @Option(names = "--after", paramLabel = "KEY", description = "Begin after this key or folder.")
    @Nullable String after;

    @Option(names = "--before", paramLabel = "KEY", description = "End before this key.")
    @Nullable String before;

    @Option(names = "--limit", paramLabel = "COUNT", description = "Print at most this many lines.")
    long limit = Long.MAX_VALUE;

    @Option(names = "--delimiter", paramLabel = "TEXT",
            description = "Print the keys that contain this text after the prefix as one line per folder.")
    @Nullable String delimiter;

    @Option(names = "--values", description = "With --json, include values of up to 64 KiB in Base64.")
    boolean withValues;

    @Mixin
    ClientOptions options = new ClientOptions();

    @Override
    public void run(Terminal terminal) {
        if (withValues && !options.isJson) {
            throw Failure.usage("--values requires --json");
        }
        if (before != null && before.isEmpty()) {
            throw Failure.usage("--before must not be empty; omit it to list to the last key");
        }
        requireInsidePrefix("--after", after);
        requireInsidePrefix("--before", before);
        if (limit < 1) {
            throw Failure.usage("--limit must be at least 1, not " + limit);
        }
        KeyListing.forEach(options.connect(terminal),
                new KeyListing.Range(prefix, after, before, delimiter, limit, withValues),
                entry -> terminal.print(options.isJson ? entry.toString() : KeyListing.nameOf(entry)));
    }

    /** Any other bound selects all keys or none, so a typing mistake could make a script delete the whole prefix. */
    private void requireInsidePrefix(String option, @Nullable String bound) {
        if (bound != null && !bound.isEmpty() && !bound.startsWith(prefix)) {
            throw Failure.usage(option + " must start with the prefix \"" + prefix + "\", but is \"" + bound + "\"");
        }
    }
}
