package io.kadmos.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import io.kadmos.client.internal.KeyListing;

/** {@code kadmos list}. */
@Command(description = "Print all keys that start with a prefix, in byte order.", footer = {
        "%nWith --json, each line also has the key's size, ETag and content type.", "%nExample:",
        "  kadmos list users/"})
final class ListCommand implements Action {

    @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "Default: all keys.")
    String prefix = "";

    @Mixin
    ClientOptions options = new ClientOptions();

    @Override
    public void run(Terminal terminal) {
        KeyListing.forEach(options.connect(terminal), prefix,
                entry -> terminal.print(options.isJson ? entry.toString() : entry.text("key")));
    }
}
