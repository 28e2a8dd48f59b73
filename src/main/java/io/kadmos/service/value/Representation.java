package io.kadmos.service.value;

import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.record.Marks;

/** The content type, content encoding and length of a value, whether its record holds the bytes or a manifest. */
public record Representation(String storedType, String contentEncoding, int length) {

    /** The content type that clients see. */
    public String contentType() {
        return Marks.visible(storedType);
    }

    /** Describes the value of a record. */
    public static Representation of(Body body) {
        return Manifest.of(body)
                .map(large -> new Representation(large.contentType(), large.contentEncoding(), large.length()))
                .orElseGet(() -> new Representation(body.contentType(), body.contentEncoding(), body.value().length()));
    }
}
