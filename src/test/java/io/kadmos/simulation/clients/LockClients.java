package io.kadmos.simulation.clients;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Refused;
import io.kadmos.dht.register.Written;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.checkers.ExpiryWindow;
import io.kadmos.simulation.cluster.Cluster;
import io.kadmos.simulation.runtime.World;

/**
 * Clients that compete for one lock with a TTL. A holder sends a few overlapping renewals through any nodes, and then
 * lets the lock expire. Apart from clock skew, no renewal may move a confirmed expiry back, and no rival may get the
 * lock before that expiry (protocol.md R20).
 */
public final class LockClients {

    private static final Duration TTL = Duration.ofSeconds(3);
    private static final long MAX_PAUSE_NANOS = 800_000_000L;
    private static final int RENEWALS = 6;
    /** Expiries are rounded to milliseconds. */
    private static final long ROUNDING_NANOS = 2_000_000L;

    private final World world;
    private final Cluster cluster;
    private final Key key;
    private final RandomGenerator random;
    private final List<Confirmed> confirmed = new ArrayList<>();
    private boolean isActive;

    private record Confirmed(long fence, boolean isGrant, long calledAt, long endedAt, Instant expiry) {}

    /** Acquires a free lock, or renews that of the holder. */
    private record Hold(Body holder, boolean isGrant) implements Mutation.Function, Refused.Reason {

        @Override
        public Mutation.Next apply(@Nullable Body present) {
            return Objects.equals(present, isGrant ? null : holder)
                    ? new Mutation.Next.Value(holder)
                    : new Mutation.Next.None(this);
        }
    }

    public LockClients(World world, Cluster cluster, SimulationOptions options) {
        this.world = world;
        this.cluster = cluster;
        this.key = Key.of("lock-" + options.seed());
        this.random = new SplittableRandom(options.seed() ^ 0x6c6f636bL);
        this.isActive = options.seed() % 8 == 0;
    }

    public void start() {
        afterAPause(() -> {
            send(new Hold(new Body("holder/" + random.nextLong(), Bytes.EMPTY), true));
            start();
        });
    }

    public void stop() {
        isActive = false;
    }

    private void afterAPause(Runnable step) {
        if (isActive) {
            world.scheduler().after(random.nextLong(MAX_PAUSE_NANOS), step);
        }
    }

    private void renew(Body holder, int times) {
        if (times > 0) {
            send(new Hold(holder, false));
            afterAPause(() -> renew(holder, times - 1));
        }
    }

    private void send(Hold hold) {
        long calledAt = world.scheduler().nowNanos();
        Mutation mutation = new Mutation(OpId.once(random.nextLong()), Conditions.NONE,
                new Mutation.Effect.Update(hold, TTL));
        cluster.machine(random.nextInt(cluster.machines().size())).node().ifPresent(node -> {
            var _ = node.write(key, mutation, Call.within(TTL)).whenComplete((outcome, thrown) -> {
                if (thrown != null) {
                    world.bug("locking", thrown);
                } else if (outcome instanceof Written(var applied, _, _)) {
                    confirmed.add(new Confirmed(applied.fence().orElseThrow(), hold.isGrant, calledAt,
                            world.scheduler().nowNanos(), Objects.requireNonNull(applied.expiresAt())));
                    afterAPause(() -> renew(hold.holder, hold.isGrant ? RENEWALS : 0));
                }
            });
        });
    }

    /** Compares each confirmed write with all that precede it in the order of their fencing tokens. */
    public void judge(ExpiryWindow window) {
        confirmed.sort(Comparator.comparingLong(Confirmed::fence));
        for (int i = 0; i < confirmed.size(); i++) {
            for (Confirmed earlier : confirmed.subList(0, i)) {
                compare(earlier, confirmed.get(i), window.spreadNanos() + ROUNDING_NANOS);
            }
        }
    }

    private void compare(Confirmed earlier, Confirmed later, long skewNanos) {
        if (later.isGrant && later.endedAt + skewNanos < earlier.calledAt + TTL.toNanos()) {
            world.findings().add(key, "a lock is granted before a confirmed expiry: " + earlier + " " + later);
        } else if (later.expiry.plusNanos(skewNanos).isBefore(earlier.expiry)) {
            world.findings().add(key, "a confirmed expiry moves back: " + earlier + " " + later);
        }
    }
}
