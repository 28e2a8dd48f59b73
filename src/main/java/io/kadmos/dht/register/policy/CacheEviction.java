package io.kadmos.dht.register.policy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.quorum.Parallel;
import io.kadmos.dht.record.KeyEntry;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.PrefixUsage;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.PreconditionFailed;
import io.kadmos.dht.register.Written;
import io.kadmos.dht.register.coordinator.RegisterClient;
import io.kadmos.dht.register.replica.ReplicaContext;
import io.kadmos.dht.runtime.EventLoop;
import io.kadmos.dht.slot.OpenSlots;
import io.kadmos.dht.slot.SlotTable;
import io.kadmos.dht.storage.IndexPage;

/**
 * Keeps one or several caches within a common limit, by evicting their least recently used values (protocol.md P2, P3).
 * A first pass finds how old a value must be, over all slots of this node, and a second pass deletes those of the slots
 * whose nearest live member it is. The target is this node's share of the limit, so neither repeated passes nor stale
 * reports evict too much. Event loop only.
 */
final class CacheEviction {

    private static final double TARGET = 0.9;
    /** Enough to fill a group of writes (protocol.md R37), so that clients that never pause cannot outrun it. */
    private static final int CONCURRENCY = 256;
    /** Before each pass, so that the hints of the latest reads arrive first. */
    private static final Duration PAUSE = Duration.ofMillis(500);
    /** After so many passes without an eviction, the members disagree about the oldest values, and any may evict. */
    private static final int IDLE_PASSES = 8;
    private static final Call CALL = Call.within(Duration.ofSeconds(2));

    private final ReplicaContext replica;
    private final RegisterClient registers;
    private final EventLoop loop;
    private final ReadTimes reads;
    private final List<String> prefixes;
    /** Receives the prefix of each evicted value. */
    private final Consumer<String> evicted;
    private long limit = Long.MAX_VALUE;
    private boolean isRunning;
    private boolean isPaused;
    private int idlePasses;

    CacheEviction(ReplicaContext replica, RegisterClient registers, ReadTimes reads, List<String> prefixes,
            Consumer<String> evicted) {
        this.replica = replica;
        this.registers = registers;
        this.loop = registers.gateway().loop();
        this.reads = reads;
        this.prefixes = prefixes;
        this.evicted = evicted;
    }

    /** Deletes nothing more until the next {@link #check}, even if a pass is running. */
    void pause() {
        isPaused = true;
    }

    /** Starts a pass if the evictable bytes of these caches in the whole cluster exceed a limit. */
    void check(long bytes, long limitBytes) {
        isPaused = false;
        limit = limitBytes;
        if (bytes <= limit) {
            idlePasses = 0;
        } else if (!isRunning) {
            isRunning = true;
            loop.schedule(PAUSE, () -> new Pass(idlePasses++ >= IDLE_PASSES).start());
        }
    }

    private final class Pass {

        private final SlotTable table = replica.table();
        private final OpenSlots served = table.open();
        private final AgeHistogram ages = new AgeHistogram();
        private final long target = (long) (limit * TARGET);
        private final boolean coversAllSlots;

        Pass(boolean coversAllSlots) {
            this.coversAllSlots = coversAllSlots;
        }

        /**
         * Scans the index once to choose a cutoff, and again to evict the older entries. An index that is only partly
         * readable yields too few bytes, so the pass then evicts less, never more.
         */
        void start() {
            scan(prefixes.iterator(), (entries, next) -> {
                entries.forEach(entry -> ages.add(entry.lastUse, entry.bytes));
                next.run();
            }, () -> {
                ages.keep((long) ((double) target * served.epochs().size() / table.space().count()));
                scan(prefixes.iterator(), this::evictOldest, () -> isRunning = false);
            });
        }

        /** Passes the entries of the remaining prefixes on, one page at a time. */
        private void scan(Iterator<String> remaining, BiConsumer<List<CacheEntry>, Runnable> pages, Runnable done) {
            if (!remaining.hasNext()) {
                done.run();
                return;
            }
            String prefix = remaining.next();
            new PrefixScan(replica, loop, prefix).run(served::contains,
                    (page, next) -> pages.accept(entries(prefix, page), next), _ -> scan(remaining, pages, done));
        }

        private void evictOldest(List<CacheEntry> entries, Runnable next) {
            List<CacheEntry> oldest = new ArrayList<>();
            for (CacheEntry entry : entries) {
                if (ages.select(entry.lastUse, entry.bytes) && (coversAllSlots || isNearestMember(entry.key))) {
                    oldest.add(entry);
                }
            }
            Parallel.forEach(oldest, CONCURRENCY, CacheEviction.this::evict, next);
        }

        /** A value that cannot fit counts as the oldest, so that it does not displace all others first. */
        private List<CacheEntry> entries(String prefix, IndexPage page) {
            List<CacheEntry> entries = new ArrayList<>();
            for (KeyEntry row : page.rows()) {
                long bytes = PrefixUsage.of(row.key(), row.summary()).evictableBytes();
                if (bytes > 0) {
                    Version version = Objects.requireNonNull(row.summary()).header().version();
                    entries.add(new CacheEntry(prefix, row.key(), version, bytes,
                            bytes > target ? 0 : reads.lastUse(row.key(), version)));
                }
            }
            return entries;
        }

        private boolean isNearestMember(Key key) {
            return table.configuration(table.slotOf(key))
                    .flatMap(slot -> slot.members().stream().filter(registers.gateway().members()::isLikelyToRespond)
                            .findFirst())
                    .filter(table.self()::equals).isPresent();
        }
    }

    private record CacheEntry(String prefix, Key key, Version version, long bytes, long lastUse) {}

    /**
     * Deletes an entry if its version is unchanged. A failed delete is left to the next pass. A failed condition may
     * mean that this replica is stale.
     */
    private void evict(CacheEntry entry, Runnable done) {
        if (isPaused) {
            loop.execute(done);
            return;
        }
        Mutation delete = new Mutation(OpId.once(registers.gateway().random().nextLong()), unchanged(entry.version),
                new Mutation.Effect.Delete());
        registers.write(entry.key, delete, CALL.inBulk(), outcome -> {
            if (outcome instanceof Written) {
                idlePasses = 0;
                evicted.accept(entry.prefix);
            }
            if (outcome instanceof PreconditionFailed) {
                registers.repair(entry.key, CALL, _ -> done.run());
            } else {
                done.run();
            }
        });
    }

    static Conditions unchanged(Version version) {
        return Conditions.NONE.andUnchanged(Optional.of(version));
    }
}
