package io.kadmos.cli.keys;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import io.kadmos.cli.common.CliAction;
import io.kadmos.cli.common.ClientOptions;
import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.NotEmpty;
import io.kadmos.cli.common.StandardInput;
import io.kadmos.cli.common.Terminal;
import io.kadmos.client.internal.ClientFailure;
import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.Request;
import io.kadmos.format.Json;

/** {@code kadmos put}. */
@Command(description = "Set the value of a key. Retries are safe: the write is applied once.", footer = {
        "%nPiped input above 1 MiB is kept in a temporary file, so that it can be sent again.", "%nExamples:",
        "  kadmos put color blue --ttl 30s", "  kadmos put photos/cat.jpg --content-type image/jpeg < cat.jpg"})
public final class PutCommand implements CliAction {

    @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
    String key = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "VALUE",
            description = "The value. If it is missing or -, all bytes of standard input.")
    @Nullable String value;

    @Option(names = "--ttl", paramLabel = "DURATION", converter = NotEmpty.class,
            description = "Expire the value after a time such as 30s or 2h.")
    @Nullable String timeToLive;

    @Option(names = "--if-match", paramLabel = "ETAG", converter = NotEmpty.class,
            description = "Write only if the key has this ETag.")
    @Nullable String ifMatch;

    @Option(names = "--if-absent", description = "Write only if the key does not exist.")
    boolean ifAbsent;

    @Option(names = "--content-type", paramLabel = "TYPE",
            description = "Default: text/plain for VALUE, and application/octet-stream for standard input.")
    @Nullable String contentType;

    @Mixin
    ClientOptions options = new ClientOptions();

    @Spec
    CommandSpec command = CommandSpec.create();

    @Override
    public void run(Terminal terminal) {
        String literal = namesInput() ? null : value;
        if (literal == null && options.consumesInput(terminal)) {
            throw Failure.usage("standard input cannot hold both a credential and the value; pass the value as an"
                    + " argument, or the token in KADMOS_TOKEN");
        }
        String usualType = literal == null ? "application/octet-stream" : "text/plain; charset=utf-8";
        Request request = Request.ofKey("PUT", key).quick().idempotent().parameter("ttl", timeToLive)
                .header("If-Match", ifMatch).header("If-None-Match", ifAbsent ? "*" : null)
                .header("Content-Type", Objects.requireNonNullElse(contentType, usualType));
        Nodes nodes = options.connect(terminal);
        if (literal != null) {
            send(nodes, request.body(Request.Body.of(literal.getBytes(StandardCharsets.UTF_8))), terminal);
            return;
        }
        try (StandardInput input = new StandardInput(terminal)) {
            Request.Body body = input.read();
            if (body.length() == 0 && !input.isFile()) { // as after a failed command in a pipe
                throw Failure.usage("standard input is empty, so nothing was stored; to store an empty value, pass ''"
                        + " as VALUE. A VALUE that starts with a dash must follow the argument --");
            }
            request.body(body);
            send(nodes, body.length() < StandardInput.IN_MEMORY_BYTES ? request : request.slow(), terminal);
        } catch (IOException e) {
            throw Failure.cannot("read standard input", e);
        }
    }

    /** After {@code --}, a dash is a value like any other. */
    private boolean namesInput() {
        List<String> arguments = command.commandLine().getParseResult().originalArgs();
        return "-".equals(value) && !arguments.subList(0, arguments.lastIndexOf("-")).contains("--");
    }

    private void send(Nodes nodes, Request request, Terminal terminal) {
        Json result;
        try {
            result = nodes.send(request, response -> new Json().put("key", key)
                    .put("etag", response.confirmedBy("Kadmos-Version").header("Kadmos-Version"))
                    .put("created", response.status() == 201)
                    .put("fence", response.header("Kadmos-Fence"))
                    .put("expiresAt", response.header("Kadmos-Expires-At")));
        } catch (ClientFailure failure) {
            throw ifAbsent && ifMatch == null && failure.status() == 412 && !failure.isOutcomeUnknown()
                    ? new Failure(Failure.CONDITION_FAILED, "the key exists; with --if-absent, it must not")
                    : failure;
        }
        if (options.isJson) {
            terminal.print(result.toString());
        }
    }
}
