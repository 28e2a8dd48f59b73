package io.kadmos.cli.sync;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

import io.kadmos.cli.common.Failure;
import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.Request;
import io.kadmos.format.BulkInputStream;
import io.kadmos.format.Json;

/** A value from a listing. What the listing lacks is read on demand, on the condition of its ETag. */
final class StoredItem implements SyncItem {

    private static final int RANGE_BYTES = 8 << 20;
    /** A copy expires later than its original by the time that its write took. */
    private static final Duration EXPIRY_TOLERANCE = Duration.ofSeconds(5);

    private final Nodes nodes;
    private final String key;
    private final String etag;
    private final long bytes;
    private final String type;
    private final @Nullable Instant expiresAt;
    private byte @Nullable [] value;
    private byte @Nullable [] digest;
    /** Null while it is unknown, because a listing has the encoding only together with the value. */
    private volatile @Nullable String encoding;

    /** Keeps either the listed value or only its digest. */
    StoredItem(Nodes nodes, Json entry, @Nullable Instant expiresAt, boolean keepsValue) {
        this.nodes = nodes;
        this.key = entry.text("key");
        this.etag = entry.text("etag");
        this.bytes = entry.number("bytes");
        this.type = entry.text("contentType");
        this.expiresAt = expiresAt;
        if (entry.isTrue("corrupt")) {
            throw new Failure("the value of " + key + " is corrupt; discard or restore it, or use --exclude");
        }
        if (entry.has("value")) {
            byte[] listed = Base64.getDecoder().decode(entry.text("value"));
            value = keepsValue ? listed : null;
            digest = SyncItem.digest(listed);
            encoding = entry.text("contentEncoding");
        }
    }

    @Override
    public String location() {
        return key;
    }

    @Override
    public String version() {
        return etag;
    }

    @Override
    public long bytes() {
        return bytes;
    }

    String type() {
        return type;
    }

    @Nullable Instant expiresAt() {
        return expiresAt;
    }

    /** The content encoding, or an empty text. */
    String encoding() {
        if (encoding == null) {
            fetch(0, new byte[1], (int) Math.min(1, bytes));
        }
        return Objects.requireNonNull(encoding);
    }

    boolean hasMetadataOf(StoredItem other) {
        boolean expiresAlike = (expiresAt == null || other.expiresAt == null)
                ? Objects.equals(expiresAt, other.expiresAt)
                : Duration.between(expiresAt, other.expiresAt).abs().compareTo(EXPIRY_TOLERANCE) <= 0;
        return expiresAlike && type.equals(other.type) && encoding().equals(other.encoding());
    }

    @Override
    public byte[] digest() throws IOException {
        return digest == null ? SyncItem.super.digest() : digest;
    }

    /** Reads one range at a time, so that the value can be compared or uploaded without a temporary file. */
    @Override
    public InputStream open() {
        return value != null ? new ByteArrayInputStream(value) : new BulkInputStream() {

            private final ByteBuffer range = ByteBuffer.allocate((int) Math.min(RANGE_BYTES, bytes)).limit(0);
            private long position;

            @Override
            public int read(byte[] into, int offset, int length) {
                if (position == bytes) {
                    return -1;
                }
                if (!range.hasRemaining()) {
                    range.clear().limit((int) Math.min(RANGE_BYTES, bytes - position));
                    fetch(position, range.array(), range.limit());
                }
                int count = Math.min(length, range.remaining());
                range.get(into, offset, count);
                position += count;
                return count;
            }
        };
    }

    private void fetch(long offset, byte[] into, int length) {
        String range = length == bytes ? null : offset + "-" + (offset + length - 1);
        encoding = nodes.send(Request.ofKey("GET", key).quick().slow().unlimited().header("If-Match", etag)
                .header("Range", range == null ? null : "bytes=" + range), response -> {
                    if (response.isAbsent() || response.status() == 412
                            || !etag.equals(response.confirmedBy("Kadmos-Version").header("Kadmos-Version"))) {
                        throw response.isAbsent() && ArchivedCopy.isNamedLikeCopy(key)
                                ? new Failure(Failure.CONDITION_FAILED, "the copy " + key + " has left its history"
                                        + " meanwhile, because of keep, max-size or a deletion")
                                : Synchronizer.interference(key);
                    }
                    if (range != null && !("bytes " + range + "/" + bytes).equals(response.header("Content-Range"))) {
                        throw changedByProxy(response.url());
                    }
                    if (response.body().readNBytes(into, 0, length) < length) {
                        throw new EOFException("the response ended before the value");
                    }
                    if (response.body().read() >= 0) {
                        throw changedByProxy(response.url());
                    }
                    return Objects.requireNonNullElse(response.header("Content-Encoding"), "");
                });
    }

    private Failure changedByProxy(String url) {
        return new Failure("the response for " + key + " has another length or range than requested; a proxy at " + url
                + " must pass on ranges, and leave responses unchanged");
    }
}
