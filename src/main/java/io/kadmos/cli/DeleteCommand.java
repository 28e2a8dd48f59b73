package io.kadmos.cli;

import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import io.kadmos.service.value.Json;

/** {@code kadmos delete}. */
@Command(description = "Delete a key. Succeeds also if the key does not exist.", footer = {"%nExample:",
        "  kadmos delete color"})
final class DeleteCommand implements Action {

    @Parameters(paramLabel = "KEY", description = "The key.")
    String key = "";

    @Option(names = "--if-match", paramLabel = "ETAG", description = "Delete only if the key has this ETag.")
    @Nullable String ifMatch;

    @Mixin
    ClientOptions options = new ClientOptions();

    @Override
    public void run(Terminal terminal) {
        Request request = Request.ofKey("DELETE", key).idempotent().header("If-Match", ifMatch);
        Json result = options.connect(terminal).send(request,
                response -> new Json().put("key", key)
                        .put("fence", response.confirmedBy("Kadmos-Replicas").header("Kadmos-Fence")));
        if (options.isJson) {
            terminal.print(result.toString());
        }
    }
}
