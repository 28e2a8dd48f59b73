package io.kadmos.service.value;

import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.record.Marks;

/** The marks, content encoding and length of a value, whether its record holds the bytes or a manifest. */
public record Representation(Marks marks, String contentEncoding, int length) {

    /** The content type that clients see. */
    public String contentType() {
        return marks.visible();
    }

    /** A record of the same value with other marks. */
    public static Body marked(Body body, Marks marks) {
        return Manifest.of(body)
                .map(large -> new Manifest(large.upload(), large.length(), large.chunkBytes(), marks.stored(),
                        large.contentEncoding()).body())
                .orElseGet(() -> new Body(marks.stored(), body.contentEncoding(), body.value()));
    }

    /** Describes the value of a record. */
    public static Representation of(Body body) {
        return Manifest.of(body)
                .map(large -> new Representation(Marks.parse(large.contentType()), large.contentEncoding(),
                        large.length()))
                .orElseGet(() -> new Representation(Marks.parse(body.contentType()), body.contentEncoding(),
                        body.value().length()));
    }
}
