package io.kadmos.service.policy;

import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Marks;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.PreconditionFailed;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.api.Content;
import io.kadmos.service.api.WriteOptions;
import io.kadmos.service.store.KeyOperations;
import io.kadmos.service.store.Write;
import io.kadmos.service.value.Representation;

/**
 * A put that keeps the expiry of the value that it replaces. The policies treat it like an update: a cache entry stays
 * a cache entry, and an expiry that a former cache gave the value ends. Thread-safe.
 */
record KeptExpiry(KeyOperations store) {

    /** Replaces a value, and passes on its cache mark, which says where the expiry came from. */
    private record Replace(Body value) implements Mutation.Function {

        @Override
        public Mutation.Next apply(@Nullable Body present) {
            try {
                return new Mutation.Next.Value(present == null
                        ? value
                        : new Body(marksAfter(Representation.of(present).marks(), value.contentType()).stored(),
                                value.contentEncoding(), value.value()));
            } catch (Problem problem) {
                return new Mutation.Next.None(new CheckedUpdate.Violation(problem));
            }
        }
    }

    /** The atomic update that has the effect of a put. */
    static Write asUpdate(Write write, Body value) {
        return write.with(new Write.Apply(new Replace(value), true));
    }

    /**
     * Applies an upload. Its content type is fixed before its commit, so it requires the key to be unchanged meanwhile.
     *
     * @param isInCache whether the key's prefix is a cache now
     */
    WriteOutcome upload(Write write, Content content, boolean isInCache, FormerCacheUpdate.Writer next)
            throws IOException {
        WriteOutcome earlier = store.earlierOutcome(write);
        if (earlier != null) {
            content.bytes().transferTo(OutputStream.nullOutputStream()); // or the client would miss the response
            return earlier;
        }
        Conditions conditions = write.options().conditions();
        Write pinned;
        try (var found = store.read(write.requester(), write.key(), Consistency.LINEARIZABLE)) {
            pinned = write.with(conditions.andUnchanged(found.get().map(Read.Value::version)));
            if (found.get().isPresent() && conditions.hold(found.get().map(Read.Value::version))) {
                pinned = replacing(found.get().orElseThrow().body(), pinned, content, isInCache);
            }
        }
        WriteOutcome outcome = next.write(pinned);
        return outcome instanceof PreconditionFailed(var current) && conditions.hold(current)
                ? new NotApplied(NotApplied.Reason.OVERLOADED)
                : outcome;
    }

    private static Write replacing(Body present, Write write, Content content, boolean isInCache) {
        Marks marks = marksAfter(Representation.of(present).marks(), content.contentType());
        if (isInCache) {
            return write.with(new Write.Upload(
                    new Content(marks.stored(), content.contentEncoding(), content.length(), content.bytes())));
        }
        WriteOptions options = write.options();
        return marks.hasCacheExpiry()
                ? write.with(new WriteOptions(options.conditions(), options.idempotencyKey(), null))
                : write;
    }

    /** A lock is exempt from caches and histories, so its expiry must not pass to a value that is not. */
    static Marks marksAfter(Marks present, String requested) {
        if (present.isLock()) {
            throw new Problem(Kind.UNSUITABLE_VALUE, "the key holds a lock, whose expiry a put cannot keep; renew or"
                    + " release the lock instead");
        }
        return present.isCacheEntry()
                ? CacheWrites.marked(Marks.parse(requested), !present.hasCacheExpiry())
                : Marks.parse(requested);
    }
}
