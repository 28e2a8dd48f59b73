package io.kadmos.client;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

import io.kadmos.client.internal.ClientFailure;
import io.kadmos.client.internal.Lease;
import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.Request;
import io.kadmos.format.Json;

/** One version of a key, with its value. Immutable. */
public final class Entry {

    private static final int MAX_BYTES = 64 << 20;

    private final String key;
    private final byte @Nullable [] value;
    private final String etag;
    private final String contentType;
    private final String contentEncoding;
    private final String expiresAt;
    /** Why a value that is not too large is omitted. */
    private final @Nullable String readFailure;

    private Entry(String key, byte @Nullable [] value, Json fields) {
        this(key, value, fields, null);
    }

    private Entry(String key, byte @Nullable [] value, Json fields, @Nullable String readFailure) {
        this.key = key;
        this.value = value;
        this.etag = fields.text("etag");
        this.contentType = fields.text("contentType");
        this.contentEncoding = fields.text("contentEncoding");
        this.expiresAt = fields.text("expiresAt");
        this.readFailure = readFailure;
    }

    /** The entry in an event, without the value that could not be read. */
    static Entry unreadable(String key, Json fields, ClientFailure failure) {
        return new Entry(key, null, fields, failure.reason());
    }

    /**
     * Reads a key.
     *
     * @throws ClientFailure if its value is too large
     */
    static Optional<Entry> read(Nodes nodes, String key) {
        return readOmittingLarge(nodes, key).map(Entry::requireValue);
    }

    /** A read that breaks starts again, so that a concurrent write cannot make it fail. */
    private static Optional<Entry> readOmittingLarge(Nodes nodes, String key) {
        return readOmittingLarge(nodes, key, Request.ofKey("GET", key));
    }

    private static Optional<Entry> readOmittingLarge(Nodes nodes, String key, Request request) {
        return nodes.send(request.quick(), response -> {
            if (response.isAbsent() || response.problemType().equals("/problems/precondition-failed")) {
                return Optional.empty();
            }
            response.confirmedBy("Kadmos-Version").allowPauses();
            byte[] value = response.length() > MAX_BYTES ? null : response.body().readNBytes(MAX_BYTES + 1);
            return Optional.of(new Entry(key, value == null || value.length > MAX_BYTES ? null : value,
                    new Json().put("etag", response.header("Kadmos-Version"))
                            .put("contentType", response.header("Content-Type"))
                            .put("contentEncoding", response.header("Content-Encoding"))
                            .put("expiresAt", response.header("Kadmos-Expires-At"))));
        });
    }

    /** The entry in a listing, event or batch result. If its value was omitted, the key is read and may be gone. */
    static Optional<Entry> of(Nodes nodes, String key, Json fields) {
        return within(key, fields).or(() -> readOmittingLarge(nodes, key));
    }

    /** Reads the value that a listing has omitted, unless it is too large; empty if that version is gone. */
    static Optional<Entry> readListed(Nodes nodes, String key, Json fields, boolean retriesProxyErrors) {
        if (fields.number("bytes") > MAX_BYTES) {
            return Optional.of(new Entry(key, null, fields));
        }
        String listed = fields.text("etag");
        return readOmittingLarge(nodes, key,
                Request.ofKey("GET", key).header("If-Match", listed).retryingProxyErrors(retriesProxyErrors))
                .filter(entry -> entry.etag.equals(listed));
    }

    /** The entry whose value is in these fields; empty if they have no value. */
    static Optional<Entry> within(String key, Json fields) {
        if (fields.has("text")) {
            return Optional.of(new Entry(key, fields.text("text").getBytes(StandardCharsets.UTF_8), fields));
        }
        return fields.has("value")
                ? Optional.of(new Entry(key, Base64.getDecoder().decode(fields.text("value")), fields))
                : Optional.empty();
    }

    public String key() {
        return key;
    }

    /**
     * False if a listing, a snapshot or a mirror has omitted a value of more than 64 MiB, which only a download can
     * read, or if a mirror cannot read the value at present.
     */
    public boolean hasValue() {
        return value != null;
    }

    /**
     * A copy of the value, as it is stored.
     *
     * @throws KadmosException unless the entry {@linkplain #hasValue has its value}
     */
    public byte[] bytes() {
        return value().clone();
    }

    /**
     * The value as text.
     *
     * @throws KadmosException if the value is not valid UTF-8, or is {@linkplain #hasValue omitted}
     */
    public String text() {
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(value())).toString();
        } catch (CharacterCodingException e) {
            throw new KadmosException(new ClientFailure("the value of " + key + " must be UTF-8 to be read as text"));
        }
    }

    /** The value that the holder has given to this lock; empty if the entry is not a lock with a value. */
    public Optional<String> lockValue() {
        if (!Lease.isLock(contentType)) {
            return Optional.empty();
        }
        return Json.parse(new String(value(), StandardCharsets.UTF_8)).filter(lock -> lock.isText("value"))
                .map(lock -> lock.text("value"));
    }

    /** The version, for {@link WriteOption#ifMatch}. */
    public String etag() {
        return etag;
    }

    public String contentType() {
        return contentType;
    }

    /** When the value expires; empty if it has no TTL. */
    public Optional<Instant> expiresAt() {
        return expiresAt.isEmpty() ? Optional.empty() : Optional.of(Instant.parse(expiresAt));
    }

    private byte[] value() {
        if (value == null) {
            throw new KadmosException(omission());
        }
        return value;
    }

    Entry requireValue() {
        if (value == null) {
            throw omission();
        }
        return this;
    }

    ClientFailure omission() {
        return new ClientFailure("the value of " + key + (readFailure == null
                ? " must be read with download(), because it has more than 64 MiB"
                : " cannot be read: " + readFailure));
    }

    boolean hasSameState(Entry other) {
        return etag.equals(other.etag) && Arrays.equals(value, other.value);
    }

    String contentEncoding() {
        return contentEncoding;
    }

    /** Omits the value, which may be secret. */
    @Override
    public String toString() {
        return key + " (" + (value == null ? "value omitted" : value.length + " bytes") + ", ETag " + etag + ")";
    }
}
