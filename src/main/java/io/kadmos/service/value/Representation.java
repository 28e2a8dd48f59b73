package io.kadmos.service.value;

import java.util.function.UnaryOperator;

import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.record.Marks;

/** The content type, content encoding and length of a value, whether its record holds the bytes or a manifest. */
public record Representation(String storedType, String contentEncoding, int length) {

    /** The content type that clients see. */
    public String contentType() {
        return Marks.visible(storedType);
    }

    /** A record with another stored content type. */
    public static Body retyped(Body body, UnaryOperator<String> change) {
        return Manifest.of(body)
                .map(large -> new Manifest(large.upload(), large.length(), large.chunkBytes(),
                        change.apply(large.contentType()), large.contentEncoding()).body())
                .orElseGet(() -> new Body(change.apply(body.contentType()), body.contentEncoding(), body.value()));
    }

    /** Describes the value of a record. */
    public static Representation of(Body body) {
        return Manifest.of(body)
                .map(large -> new Representation(large.contentType(), large.contentEncoding(), large.length()))
                .orElseGet(() -> new Representation(body.contentType(), body.contentEncoding(), body.value().length()));
    }
}
