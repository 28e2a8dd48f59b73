package io.kadmos.cli;

import java.io.BufferedReader;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import io.kadmos.service.value.Json;

/** {@code kadmos list}. A broken listing continues after the last key, on any node. */
@Command(description = "Print all keys that start with a prefix, in byte order.", footer = {
        "%nWith --json, each line also has the key's size, ETag and content type.", "%nExample:",
        "  kadmos list users/"})
final class ListCommand implements Action {

    @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "Default: all keys.")
    String prefix = "";

    @Mixin
    ClientOptions options = new ClientOptions();

    private @Nullable String last;

    @Override
    public void run(Terminal terminal) {
        Nodes nodes = options.connect(terminal);
        nodes.resume(() -> new Request("GET", "/kv/").prefix(prefix).parameter("after", last).slow()
                .header("Accept", "application/x-ndjson"), response -> print(response, nodes, terminal));
    }

    private boolean print(Response response, Nodes nodes, Terminal terminal) throws IOException {
        BufferedReader lines = response.lines("application/x-ndjson");
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            Json entry = response.parse(line);
            if (!entry.has("key")) {
                throw new IOException("the listing failed: " + line);
            }
            last = entry.text("key");
            terminal.print(options.isJson ? line : last);
            nodes.progressed();
        }
        return true;
    }
}
