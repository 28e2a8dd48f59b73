package io.kadmos.service.lock;

import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.Written;
import io.kadmos.problem.Problem;
import io.kadmos.service.store.NodeCalls;
import io.kadmos.service.value.ContentTypes;

/**
 * Orders the waiters of a lock across gateways. A ticket is the time at which a waiter arrived. Each contended lock has
 * an internal register with the oldest ticket of each gateway. The order is advisory, and exclusion comes only from the
 * lock's own register, so a failure here never fails a request. Thread-safe; blocks.
 */
public final class LockTickets {

    /** The oldest ticket of a gateway without waiters. */
    public static final long NONE = Long.MAX_VALUE;

    private static final Logger LOG = LoggerFactory.getLogger(LockTickets.class);
    /** A gateway that has died delays the others for this long. */
    private static final long ENTRY_MILLIS = 3_000;
    private static final Duration REGISTER_TTL = Duration.ofSeconds(10);
    private static final int ENTRY_BYTES = 3 * Long.BYTES;

    private final Node node;
    private final NodeCalls calls;
    private final InstantSource clock;
    /** Short, because the response to a new holder waits for this call, while the TTL of its lock runs. */
    private final Call call;
    private final long self = new SecureRandom().nextLong();
    private final AtomicLong operations = new AtomicLong(self);

    private record Entry(long gateway, long ticket, long writtenMillis) {}

    /** Replaces the entry of one gateway, and drops those that have expired. */
    private record Publish(Entry own) implements Mutation.Function {

        @Override
        public Mutation.Next apply(@Nullable Body present) {
            List<Entry> entries = others(present, own.gateway, own.writtenMillis);
            if (own.ticket != NONE) {
                entries.add(own);
            }
            ByteBuffer out = ByteBuffer.allocate(ENTRY_BYTES * entries.size());
            entries.forEach(each -> out.putLong(each.gateway).putLong(each.ticket).putLong(each.writtenMillis));
            return new Mutation.Next.Value(new Body(ContentTypes.DEFAULT, Bytes.wrap(out.array())));
        }
    }

    /** The tickets of one gateway, by the agreed time of the cluster. */
    public LockTickets(Node node, NodeCalls calls, InstantSource clock, Duration requestDeadline) {
        this.node = node;
        this.calls = calls;
        this.clock = clock;
        this.call = Call.within(requestDeadline.dividedBy(2));
    }

    /** The ticket of a waiter that arrives now. */
    public long issue() {
        return ChronoUnit.MICROS.between(Instant.EPOCH, clock.instant());
    }

    /** Whether another gateway is known to have a waiter with an older ticket. */
    public boolean hasOlder(Key lock, long ticket) {
        return await(node.get(registerOf(lock), Consistency.LINEARIZABLE, call), Read.class).flatMap(Read::value)
                .stream().flatMap(value -> others(value.body(), self, clock.millis()).stream())
                .anyMatch(each -> each.ticket < ticket);
    }

    /** Tries to store the oldest ticket of this gateway. While a waiter remains, call this at least every second. */
    public void publish(Key lock, long ticket) {
        Mutation update = new Mutation(OpId.once(operations.getAndIncrement()), Conditions.NONE,
                new Mutation.Effect.Update(new Publish(new Entry(self, ticket, clock.millis())), REGISTER_TTL));
        var _ = await(node.write(registerOf(lock), update, call), Written.class);
    }

    private <T> Optional<T> await(CompletableFuture<?> operation, Class<T> success) {
        Object outcome;
        try {
            outcome = calls.await(operation, call);
        } catch (Problem problem) {
            outcome = problem.getMessage();
        }
        if (!success.isInstance(outcome)) {
            LOG.debug("the waiters of a lock may be served out of order: {}", outcome);
            return Optional.empty();
        }
        return Optional.of(success.cast(outcome));
    }

    /** An entry from the future has expired too, so that a clock that is set back cannot block a lock. */
    private static List<Entry> others(@Nullable Body register, long gateway, long nowMillis) {
        List<Entry> entries = new ArrayList<>();
        ByteBuffer in = ByteBuffer.wrap((register == null ? Bytes.EMPTY : register.value()).array());
        while (in.remaining() >= ENTRY_BYTES) {
            Entry entry = new Entry(in.getLong(), in.getLong(), in.getLong());
            if (entry.gateway != gateway && Math.abs(nowMillis - entry.writtenMillis) < ENTRY_MILLIS) {
                entries.add(entry);
            }
        }
        return entries;
    }

    private static Key registerOf(Key lock) {
        return Key.of("\0w" + lock.id().hex());
    }
}
