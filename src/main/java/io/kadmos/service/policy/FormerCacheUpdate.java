package io.kadmos.service.policy;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.Body;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.Refused;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.service.store.Write;
import io.kadmos.service.value.Representation;

/**
 * An update outside a cache, which turns an entry of a former cache into an ordinary value. A mutation decides whether
 * it keeps the expiry before it sees the value, so the update first assumes an ordinary value. If it meets an expiry
 * that came from a cache, it starts again and replaces the expiry.
 *
 * @param expectsCacheExpiry null if the update sets the expiry in any case
 */
record FormerCacheUpdate(Mutation.Function update, @Nullable Boolean expectsCacheExpiry) implements Mutation.Function {

    private static final int MAX_ATTEMPTS = 4;

    private record WrongAssumption() implements Refused.Reason {}

    /** The remaining steps of a write. */
    @FunctionalInterface
    interface Writer {

        WriteOutcome write(Write write) throws IOException;
    }

    static WriteOutcome write(Write write, Write.Apply change, Writer next) throws IOException {
        Write keeping = write.with(new Write.Apply(
                new FormerCacheUpdate(change.function(), change.keepsExpiry() ? false : null), change.keepsExpiry()));
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            WriteOutcome outcome = next.write(attempt % 2 == 0
                    ? keeping
                    : write.with(write.options().withTimeToLive(null))
                            .with(new Write.Apply(new FormerCacheUpdate(change.function(), true), false)));
            if (!(outcome instanceof Refused(WrongAssumption _))) {
                return outcome;
            }
        }
        return new NotApplied(NotApplied.Reason.OVERLOADED);
    }

    @Override
    public Mutation.Next apply(@Nullable Body present) {
        boolean isMarked = present != null && CacheWrites.isMarked(present);
        boolean hasCacheExpiry = present != null && Representation.of(present).marks().hasCacheExpiry();
        if (expectsCacheExpiry != null && expectsCacheExpiry != hasCacheExpiry) {
            return new Mutation.Next.None(new WrongAssumption());
        }
        Mutation.Next next = update.apply(present);
        return isMarked && next instanceof Mutation.Next.Value(var body, int changes)
                ? new Mutation.Next.Value(Representation.marked(body, Representation.of(body).marks().asPlain()),
                        changes)
                : next;
    }

    @Override
    public boolean isSmall() {
        return update.isSmall();
    }
}
