package io.kadmos.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kadmos put}. */
@Command(description = "Set the value of a key. Retries are safe: the write is applied once.", footer = {
        "%nInput above 1 MiB is kept in a temporary file, so that it can be sent again.", "%nExamples:",
        "  kadmos put color blue --ttl 30s", "  kadmos put photos/cat.jpg --content-type image/jpeg < cat.jpg"})
final class PutCommand implements Action {

    private static final int IN_MEMORY_BYTES = 1 << 20;
    private static final long MAX_VALUE_BYTES = 1 << 30;

    @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
    String key = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "VALUE",
            description = "The value. Default: all bytes of standard input.")
    @Nullable String value;

    @Option(names = "--ttl", paramLabel = "DURATION", description = "Expire the value after a time such as 30s or 2h.")
    @Nullable String timeToLive;

    @Option(names = "--if-match", paramLabel = "ETAG", description = "Write only if the key has this ETag.")
    @Nullable String ifMatch;

    @Option(names = "--if-absent", description = "Write only if the key does not exist.")
    boolean ifAbsent;

    @Option(names = "--content-type", paramLabel = "TYPE",
            description = "Default: text/plain for VALUE, and application/octet-stream for standard input.")
    @Nullable String contentType;

    @Mixin
    ClientOptions options = new ClientOptions();

    @Override
    public void run(Terminal terminal) {
        String usualType = value == null ? "application/octet-stream" : "text/plain; charset=utf-8";
        Request request = Request.ofKey("PUT", key).idempotent().parameter("ttl", timeToLive)
                .header("If-Match", ifMatch).header("If-None-Match", ifAbsent ? "*" : null)
                .header("Content-Type", Objects.requireNonNullElse(contentType, usualType));
        Nodes nodes = options.connect(terminal);
        try {
            byte[] start = value == null
                    ? terminal.in().readNBytes(IN_MEMORY_BYTES)
                    : value.getBytes(StandardCharsets.UTF_8);
            if (value != null || start.length < IN_MEMORY_BYTES) {
                send(nodes, request.body(Request.Body.of(start)), terminal);
            } else {
                sendFromFile(nodes, request, start, terminal);
            }
        } catch (IOException e) {
            throw Failure.cannot("buffer standard input", e);
        }
    }

    private void sendFromFile(Nodes nodes, Request request, byte[] start, Terminal terminal) throws IOException {
        try (TemporaryFile file = new TemporaryFile(Files.createTempFile("kadmos-", ".value"))) {
            long[] length = {start.length};
            try (OutputStream out = Files.newOutputStream(file.path())) {
                out.write(start);
                new ObservedStream(terminal.in(), (_, _, count) -> {
                    length[0] += count;
                    if (length[0] > MAX_VALUE_BYTES) {
                        throw new Failure("a value must be at most 1 GiB");
                    }
                }).transferTo(out);
            }
            send(nodes, request.slow().body(new Request.Body(() -> open(file.path()), length[0])), terminal);
        }
    }

    private static InputStream open(Path file) {
        try {
            return Files.newInputStream(file);
        } catch (IOException e) {
            throw Failure.cannot("read " + file, e);
        }
    }

    private void send(Nodes nodes, Request request, Terminal terminal) {
        Json result = nodes.send(request, response -> new Json().put("key", key)
                .put("etag", response.successful().header("Kadmos-Version")).put("created", response.status() == 201)
                .put("fence", response.header("Kadmos-Fence"))
                .put("expiresAt", response.header("Kadmos-Expires-At")));
        if (options.isJson) {
            terminal.print(result.toString());
        }
    }
}
