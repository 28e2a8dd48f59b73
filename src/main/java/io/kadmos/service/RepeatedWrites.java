package io.kadmos.service;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.Written;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.api.Requester;
import io.kadmos.service.api.WriteOptions;
import io.kadmos.service.store.KeyOperations;
import io.kadmos.service.store.LargeValues;
import io.kadmos.service.value.Representation;
import io.kadmos.service.value.ValueUpdate;

/**
 * Tells a retry from other content with the same idempotency key, which would be acknowledged and dropped. A first
 * attempt stores nothing for this purpose, so a repetition is compared with the key's value, if that is still the first
 * attempt's. Thread-safe; blocks only for a repetition.
 */
public record RepeatedWrites(KeyOperations store, LargeValues large) {

    /** A stream that remembers enough to compare the bytes that have passed. */
    static CheckedInputStream checksummed(InputStream bytes) {
        return new CheckedInputStream(bytes, new CRC32C());
    }

    /**
     * Whether a put that replaces one version and keeps its expiry has met the creation of its key. The attempts of a
     * client's read-modify-write share an idempotency key on purpose, and the status 201 shows which one was applied.
     */
    static boolean isUpdateAfterCreation(WriteOptions options, Written written) {
        return written.applied().created() && options.keepsExpiry()
                && !(options.conditions().ifMatch() instanceof Conditions.Tags.Any);
    }

    /** Like the other {@code requireSameValue}, for a value in memory. */
    Written requireSameValue(Requester requester, Key key, Written written, Bytes sent) {
        try {
            return written.applied().isReplay()
                    ? requireSameValue(requester, key, written, sent.length(),
                            checksummed(new ByteArrayInputStream(sent.array())))
                    : written;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns the success of a put. If that is a repetition, reads the rest of its body.
     *
     * @param length of the body; negative if it is unknown
     * @throws Problem if the first attempt has stored other bytes, or they cannot be read
     */
    Written requireSameValue(Requester requester, Key key, Written written, long length, CheckedInputStream sent)
            throws IOException {
        if (!written.applied().isReplay()) {
            return written;
        }
        sent.transferTo(OutputStream.nullOutputStream());
        requireFirstValue(requester, key, written, first -> hasBytes(requester, first, length, sent));
        return written;
    }

    /**
     * Returns the success of an update.
     *
     * @throws Problem if it is a repetition, and the update cannot have produced the value of the first attempt
     */
    Written requireSameUpdate(Requester requester, Key key, Written written, ValueUpdate sent) throws IOException {
        if (written.applied().isReplay() && sent instanceof ValueUpdate.Traceable update) {
            requireFirstValue(requester, key, written, update::mayHaveProduced);
        }
        return written;
    }

    /** Tests whether a repetition can have stored a value. */
    @FunctionalInterface
    public interface Comparison {

        boolean matches(Body first) throws IOException;
    }

    /** Compares a repetition with the key's value if that is the first attempt's. Returns the value in any case. */
    public Optional<Body> requireFirstValue(Requester requester, Key key, Written written, Comparison sent)
            throws IOException {
        try (var found = store.read(requester, key, Consistency.LINEARIZABLE)) {
            Body first = found.get().filter(value -> value.version().equals(written.applied().version()))
                    .map(Read.Value::body).orElse(null);
            if (first != null && !sent.matches(first)) {
                throw reused();
            }
            return found.get().map(Read.Value::body);
        }
    }

    /** The response to other content. */
    public static Problem reused() {
        return new Problem(Kind.IDEMPOTENCY_KEY_REUSED, "an earlier request with this Idempotency-Key has stored"
                + " another value; a new value must have a new Idempotency-Key");
    }

    private boolean hasBytes(Requester requester, Body stored, long length, CheckedInputStream sent)
            throws IOException {
        int storedLength = Representation.of(stored).length();
        if (length >= 0 && length != storedLength) {
            return false;
        }
        CRC32C checksum = new CRC32C();
        large.read(requester, stored, 0, storedLength, checksum::update);
        return checksum.getValue() == sent.getChecksum().getValue();
    }
}
