package io.kadmos.service.store;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.OpId;
import io.kadmos.format.Digests;

/**
 * Gives writes their operation ids. Writes with the same Idempotency-Key, method and key get the same id, so that a
 * retry is applied once; every other write gets a new one. Callable from any thread.
 */
public final class OperationIds {

    private final AtomicLong next;

    /** Counts from a random number, which makes a collision with another gateway as unlikely as random IDs do. */
    public OperationIds(RandomGenerator random) {
        this.next = new AtomicLong(random.nextLong());
    }

    OpId of(ClientWrite write) {
        return write.options().idempotencyKey().map(given -> hash(given, write.kind().text(), write.key()))
                .orElseGet(() -> OpId.once(next.getAndIncrement()));
    }

    /** The first 128 bits of SHA-256 over the three parts, each but the last ended by a zero byte. */
    public static OpId hash(String idempotencyKey, String method, Key key) {
        ByteBuffer keyBytes = ByteBuffer.allocate(key.length());
        key.writeTo(keyBytes);
        MessageDigest sha256 = Digests.named("SHA-256");
        sha256.update((idempotencyKey + '\0' + method + '\0').getBytes(StandardCharsets.US_ASCII));
        ByteBuffer digest = ByteBuffer.wrap(sha256.digest(keyBytes.array()));
        return new OpId(digest.getLong(), digest.getLong());
    }
}
