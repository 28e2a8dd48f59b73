package io.kadmos.cli.keys;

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
import io.kadmos.client.internal.Request;
import io.kadmos.dht.text.Counts;
import io.kadmos.format.Json;

/** {@code kadmos delete}. */
@Command(description = "Delete a key, which need not exist, or all keys with a prefix.", footer = {"%nExample:",
        "  kadmos delete color", "  kadmos delete --prefix gradle/"})
public final class DeleteCommand implements CliAction {

    @Parameters(arity = "0..1", paramLabel = "KEY", description = "The key.")
    @Nullable String key;

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "Delete all keys with this prefix, after a preview"
            + " and a confirmation.")
    @Nullable String prefix;

    @Mixin
    KeyBounds bounds = new KeyBounds();

    @Option(names = "--yes", description = "With --prefix, do not ask for confirmation.")
    boolean isConfirmed;

    @Option(names = "--dry-run", description = "With --prefix, only show the preview.")
    boolean isDryRun;

    @Option(names = "--if-match", paramLabel = "ETAG", converter = NotEmpty.class,
            description = "Delete only if the key has this ETag.")
    @Nullable String ifMatch;

    @Mixin
    ClientOptions options = new ClientOptions();

    @Override
    public void run(Terminal terminal) {
        if (prefix != null && !prefix.isEmpty() && key == null && ifMatch == null) {
            bounds.requireInside(prefix);
            if ("".equals(bounds.after)) { // as from a variable that is not set
                throw Failure.usage("--after must not be empty; omit it to include the first key");
            }
            Json result = new PrefixDelete(options.connect(terminal), terminal, prefix, bounds)
                    .run(isConfirmed, isDryRun);
            terminal.print(
                    options.isJson ? result.toString() : "Deleted " + Counts.of(result.number("deleted"), "key"));
            return;
        }
        if (key == null || prefix != null || isDryRun || bounds.areSet()) {
            throw Failure.usage("the command must have either a KEY, optionally with --if-match, or a --prefix that is"
                    + " not empty, optionally with --dry-run, --after and --before");
        }
        Request request = Request.ofKey("DELETE", key).quick().idempotent().header("If-Match", ifMatch);
        Json result = options.connect(terminal).send(request,
                response -> new Json().put("key", key)
                        .put("fence", response.confirmedBy("Kadmos-Replicas").header("Kadmos-Fence")));
        if (options.isJson) {
            terminal.print(result.toString());
        }
    }
}
