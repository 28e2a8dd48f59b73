package io.kadmos.service.backup;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.HexFormat;

import io.kadmos.dht.record.Body;
import io.kadmos.format.Digests;
import io.kadmos.service.value.Representation;

/** Identifies the content of a value of any size, so that an import can compare a key with its line. */
record ContentHash(String contentType, String contentEncoding, String sha256) {

    static MessageDigest newDigest() {
        return Digests.named("SHA-256");
    }

    /** The content whose bytes a digest has received. */
    static ContentHash of(String contentType, String contentEncoding, MessageDigest bytes) {
        return new ContentHash(contentType, contentEncoding, HexFormat.of().formatHex(bytes.digest()));
    }

    /** The content of a value that is not large. */
    static ContentHash of(Body value) {
        MessageDigest digest = newDigest();
        digest.update(value.value().array());
        return of(value.contentType(), value.contentEncoding(), digest);
    }

    /** The content of a stored value, without the lease that no import restores. Reads its bytes to their end. */
    static ContentHash of(Representation value, InputStream bytes) throws IOException {
        MessageDigest digest = newDigest();
        new DigestInputStream(bytes, digest).transferTo(OutputStream.nullOutputStream());
        return of(value.marks().withoutLease().stored(), value.contentEncoding(), digest);
    }
}
