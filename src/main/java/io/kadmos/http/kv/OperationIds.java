package io.kadmos.http.kv;

import jakarta.servlet.http.HttpServletRequest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.OpId;
import io.kadmos.http.problem.Problem;
import io.kadmos.http.problem.Problem.Kind;

/**
 * Gives writes their operation ids. Writes with the same Idempotency-Key, method and key get the same id, so that a
 * retry is applied once; every other write gets a new one. Callable from any thread.
 */
public final class OperationIds {

    private static final String HEADER = "Idempotency-Key";
    private static final int MAX_LENGTH = 64;

    private final AtomicLong next;

    /** Counts from a random number, which makes a collision with another gateway as unlikely as random IDs do. */
    public OperationIds(RandomGenerator random) {
        this.next = new AtomicLong(random.nextLong());
    }

    /** The operation id of a write, of which several kinds may have one Idempotency-Key. */
    OpId of(HttpServletRequest request, String kind, Key key) {
        return of(idempotencyKey(request), kind, key);
    }

    /** The operation ID for an idempotency key from a batch line or a header. */
    public OpId of(Optional<String> idempotencyKey, String kind, Key key) {
        return idempotencyKey.map(given -> hash(given, kind, key)).orElseGet(() -> OpId.once(next.getAndIncrement()));
    }

    /** The Idempotency-Key of a request, if it has one. @throws Problem if it has several or a malformed one */
    public static Optional<String> idempotencyKey(HttpServletRequest request) {
        List<String> given = Collections.list(request.getHeaders(HEADER));
        return given.isEmpty() ? Optional.empty() : Optional.of(checked(given.size() > 1 ? "" : given.getFirst()));
    }

    /** Validates and returns an Idempotency-Key. @throws Problem if it is malformed */
    public static String checked(String idempotencyKey) {
        if (idempotencyKey.isEmpty() || idempotencyKey.length() > MAX_LENGTH
                || !idempotencyKey.chars().allMatch(c -> c > ' ' && c < 0x7f)) {
            throw new Problem(Kind.BAD_REQUEST, HEADER + " must be 1 to " + MAX_LENGTH + " visible ASCII characters");
        }
        return idempotencyKey;
    }

    /** The first 128 bits of SHA-256 over the three parts, each but the last ended by a zero byte. */
    public static OpId hash(String idempotencyKey, String method, Key key) {
        ByteBuffer keyBytes = ByteBuffer.allocate(key.length());
        key.writeTo(keyBytes);
        MessageDigest sha256 = sha256();
        sha256.update((idempotencyKey + '\0' + method + '\0').getBytes(StandardCharsets.US_ASCII));
        ByteBuffer digest = ByteBuffer.wrap(sha256.digest(keyBytes.array()));
        return new OpId(digest.getLong(), digest.getLong());
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }
}
