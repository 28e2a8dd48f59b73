package io.kadmos.client.internal;

import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads a value of any size. A broken download continues at the same version and position, on any node. */
public final class Download {

    /** A multiple of three, so that Base64 pads only the last block. */
    private static final int BLOCK_BYTES = 3 << 14;

    private final Consumer<Response> start;
    private final ObjIntConsumer<byte[]> blocks;
    private @Nullable String version;
    private long written;

    private Download(Consumer<Response> start, ObjIntConsumer<byte[]> blocks) {
        this.start = start;
        this.blocks = blocks;
    }

    /** Passes on the first response for its headers, and then each block with its length. */
    public static void run(Nodes nodes, String key, Consumer<Response> start, ObjIntConsumer<byte[]> blocks) {
        Download download = new Download(start, blocks);
        Supplier<Request> requests = () -> Request.ofKey("GET", key).quick().slow().unlimited()
                .header("If-Match", download.version)
                .header("Range", download.written == 0 ? null : "bytes=" + download.written + "-");
        nodes.asOneCall(() -> nodes.resume(requests, download::copy));
    }

    private long copy(Response response) throws IOException {
        if (version != null && (response.status() == 404 || response.status() == 412
                || !version.equals(response.successful().header("Kadmos-Version")))) {
            throw new ClientFailure("the download broke, and the value has changed since; the output is incomplete");
        }
        response.confirmedBy("Kadmos-Version");
        if (version == null) {
            version = response.header("Kadmos-Version");
            start.accept(response);
        } else if (response.status() == 200) {
            response.body().skipNBytes(written);
        }
        byte[] block = new byte[BLOCK_BYTES];
        int length;
        do {
            length = response.body().readNBytes(block, 0, block.length);
            blocks.accept(block, length);
            written += length;
            response.progressed();
        } while (length == block.length);
        return written;
    }
}
