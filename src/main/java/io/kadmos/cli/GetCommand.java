package io.kadmos.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

import io.kadmos.format.Json;

/** {@code kadmos get}. A broken download continues at the same version and position, on any node. */
@Command(description = "Write the value of a key to standard output.", footer = {
        "%nWith --json, the value is in Base64, together with its ETag and content type.", "%nExample:",
        "  kadmos get photos/cat.jpg > cat.jpg"})
final class GetCommand implements Action {

    /** A multiple of three, so that Base64 pads only the last block. */
    private static final int BLOCK_BYTES = 3 << 14;

    @Parameters(paramLabel = "KEY", description = "The key.")
    String key = "";

    @Mixin
    ClientOptions options = new ClientOptions();

    private @Nullable String version;
    private long written;

    @Override
    public void run(Terminal terminal) {
        Nodes nodes = options.connect(terminal);
        nodes.resume(this::request, response -> copy(response, nodes, terminal));
        if (options.isJson) {
            terminal.print("\"}");
        }
    }

    private Request request() {
        return Request.ofKey("GET", key).slow().header("If-Match", version)
                .header("Range", written == 0 ? null : "bytes=" + written + "-");
    }

    private long copy(Response response, Nodes nodes, Terminal terminal) throws IOException {
        if (version != null && (response.status() == 404 || response.status() == 412
                || !version.equals(response.successful().header("Kadmos-Version")))) {
            throw new Failure("the download broke, and the value has changed since; the output is incomplete");
        }
        response.confirmedBy("Kadmos-Version");
        if (version == null) {
            version = response.header("Kadmos-Version");
            start(response, terminal);
        } else if (response.status() == 200) {
            response.body().skipNBytes(written);
        }
        byte[] block = new byte[BLOCK_BYTES];
        int length;
        do {
            length = response.body().readNBytes(block, 0, block.length);
            byte[] output = options.isJson ? Base64.getEncoder().encode(Arrays.copyOf(block, length)) : block;
            terminal.write(output, options.isJson ? output.length : length);
            written += length;
            nodes.progressed();
        } while (length == block.length);
        return written;
    }

    private void start(Response response, Terminal terminal) {
        if (options.isJson) {
            String members = Terminal.escape(new Json().put("key", key).put("etag", version)
                    .put("contentType", response.header("Content-Type"))
                    .put("contentEncoding", response.header("Content-Encoding"))
                    .put("expiresAt", response.header("Kadmos-Expires-At")).toString());
            byte[] start = (members.substring(0, members.length() - 1) + ",\"value\":\"")
                    .getBytes(StandardCharsets.UTF_8);
            terminal.write(start, start.length);
        }
    }
}
