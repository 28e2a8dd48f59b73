package io.kadmos.client.internal;

import java.io.EOFException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads a value of any size. A broken download continues at the same version and position, on any node. */
public final class Download {

    /** A multiple of three, so that Base64 pads only the last block. */
    private static final int BLOCK_BYTES = 3 << 14;

    private final Consumer<Response> start;
    private final ObjIntConsumer<byte[]> blocks;
    private @Nullable String version;
    private String encoding = "";
    /** The length of the value, or -1 while no response has stated it. */
    private long total = -1;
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
        Part part = Part.of(response);
        if (version == null) {
            version = response.header("Kadmos-Version");
            encoding = part.encoding();
            start.accept(response);
        } else {
            requireContinuation(part, response);
            response.body().skipNBytes(written - part.offset());
        }
        total = Math.max(total, part.total());
        byte[] block = new byte[BLOCK_BYTES];
        for (int length = block.length; length == block.length;) {
            length = response.body().readNBytes(block, 0, block.length);
            if (length < block.length && written + length < total) {
                throw new EOFException("the response ended before the value");
            }
            blocks.accept(block, length);
            written += length;
            response.progressed();
        }
        return written;
    }

    /** Rejects a part of the same version that has other bytes, because a proxy has encoded or decoded one part. */
    private void requireContinuation(Part part, Response response) {
        boolean hasSameLength = total < 0 || part.total() < 0 || total == part.total();
        if (!part.encoding().equals(encoding) || !hasSameLength || part.offset() < 0 || part.offset() > written) {
            throw new ClientFailure("the download broke, and its rest has another encoding, length or position; the"
                    + " output is incomplete. A proxy at " + response.url() + " must leave responses unchanged");
        }
    }

    /** What a response says about its body. The offset and the value's total length are -1 if they are unknown. */
    private record Part(String encoding, long offset, long total) {

        private static final Pattern RANGE = Pattern.compile("bytes (\\d{1,18})-\\d+/(\\d{1,18})");

        static Part of(Response response) {
            String encoding = Objects.requireNonNullElse(response.header("Content-Encoding"), "");
            if (response.status() != HttpURLConnection.HTTP_PARTIAL) {
                return new Part(encoding, 0, response.length());
            }
            Matcher range = RANGE.matcher(String.valueOf(response.header("Content-Range")));
            return range.matches()
                    ? new Part(encoding, Long.parseLong(range.group(1)), Long.parseLong(range.group(2)))
                    : new Part(encoding, -1, -1);
        }
    }
}
