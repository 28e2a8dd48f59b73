package io.kadmos.cli.keys;

import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import io.kadmos.cli.common.CliAction;
import io.kadmos.cli.common.ClientOptions;
import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.NotEmpty;
import io.kadmos.cli.common.Terminal;
import io.kadmos.client.internal.KeyListing;
import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.SnapshotListing;
import io.kadmos.format.Json;

/** {@code kadmos list}. */
@Command(description = "Print the keys that start with a prefix, in byte order.", footer = {
        "%nWith --json, each line also has the key's size, ETag and content type.", "%nExamples:",
        "  kadmos list users/", "  kadmos list logs/ --before logs/2026-01 --limit 10",
        "  kadmos list config/ --snapshot --json --values"})
public final class ListCommand implements CliAction {

    @Parameters(arity = "0..1", paramLabel = "PREFIX", converter = NotEmpty.class,
            description = "Default: all keys.")
    @Nullable String prefixArgument;

    @Option(names = "--prefix", paramLabel = "PREFIX", converter = NotEmpty.class,
            description = "The same as the argument PREFIX.")
    @Nullable String prefixOption;

    @Mixin
    KeyBounds bounds = new KeyBounds();

    @Option(names = "--limit", paramLabel = "COUNT", description = "Print at most this many lines.")
    long limit = Long.MAX_VALUE;

    @Option(names = "--delimiter", paramLabel = "TEXT",
            description = "Print the keys that contain this text after the prefix as one line per folder.")
    @Nullable String delimiter;

    @Option(names = "--values", description = "With --json, include values of up to 64 KiB in Base64.")
    boolean withValues;

    @Option(names = "--snapshot", description = "List the keys as they were at one moment, or fail.")
    boolean wantsSnapshot;

    @Mixin
    ClientOptions options = new ClientOptions();

    @Override
    public void run(Terminal terminal) {
        if (withValues && !options.isJson) {
            throw Failure.usage("--values requires --json");
        }
        if (prefixArgument != null && prefixOption != null) {
            throw Failure.usage("the command must not have both PREFIX and --prefix");
        }
        String prefix = prefixOption == null ? Objects.requireNonNullElse(prefixArgument, "") : prefixOption;
        bounds.requireInside(prefix);
        if (limit < 1) {
            throw Failure.usage("--limit must be at least 1, not " + limit);
        }
        if (wantsSnapshot && (delimiter != null || limit != Long.MAX_VALUE)) {
            throw Failure.usage("--snapshot must not be combined with --limit or --delimiter");
        }
        Nodes nodes = options.connect(terminal);
        Consumer<Json> printer = entry -> terminal.print(options.isJson ? entry.toString() : KeyListing.nameOf(entry));
        if (wantsSnapshot) {
            nodes.send(SnapshotListing.request(prefix, withValues).parameter("after", bounds.after).parameter("before",
                    bounds.before), SnapshotListing::read).keys().forEach(printer);
        } else {
            KeyListing.forEach(nodes,
                    new KeyListing.Range(prefix, bounds.after, bounds.before, delimiter, limit, withValues), printer);
        }
    }
}
