package io.kadmos.client;

import java.time.Duration;
import java.util.Objects;
import java.util.stream.Stream;

import io.kadmos.client.internal.ClientFailure;
import io.kadmos.client.internal.Request;
import io.kadmos.format.Json;

/** A condition or property of a write. If a condition does not hold, the write fails with status 412. */
public final class WriteOption {

    /** The name of the field in a batch. */
    private final String name;
    private final String value;

    private WriteOption(String name, String value) {
        this.name = name;
        this.value = Objects.requireNonNull(value, name);
    }

    /** The value expires after this time. Without this option, a put stores a value that never expires. */
    public static WriteOption ttl(Duration ttl) {
        return new WriteOption("ttl", Request.text(ttl));
    }

    /** Writes only if the key still has this {@link Entry#etag}. */
    public static WriteOption ifMatch(String etag) {
        if (Objects.requireNonNull(etag, "ifMatch").isEmpty()) { // a proxy may drop an empty header
            throw new KadmosException(ClientFailure.invalid("ifMatch must be an ETag, not an empty string"));
        }
        return new WriteOption("ifMatch", etag);
    }

    /** Writes only if the key does not exist. */
    public static WriteOption ifAbsent() {
        return new WriteOption("ifNoneMatch", "*");
    }

    /** The default is {@code text/plain;charset=utf-8} for text, and {@code application/octet-stream} for bytes. */
    public static WriteOption contentType(String type) {
        return new WriteOption("contentType", type);
    }

    static Json conditions(WriteOption... options) {
        return fields(Stream.of(options).filter(WriteOption::isCondition).toArray(WriteOption[]::new));
    }

    static Json properties(WriteOption... options) {
        return fields(Stream.of(options).filter(option -> !option.isCondition()).toArray(WriteOption[]::new));
    }

    boolean isCondition() {
        return name.equals("ifMatch") || name.equals("ifNoneMatch");
    }

    /** The options as the fields of a batch line. A repeated option is rejected, since one would be ignored. */
    static Json fields(WriteOption... options) {
        Json fields = new Json();
        for (WriteOption option : options) {
            if (fields.has(option.name)) {
                throw new KadmosException(ClientFailure.invalid("each option must be given at most once"));
            }
            fields.put(option.name, option.value);
        }
        return fields;
    }
}
