package io.kadmos.dht.register.policy;

import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.membership.peer.Peer;
import io.kadmos.dht.record.PrefixUsage;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.StorageReport;
import io.kadmos.dht.record.UsageReport;
import io.kadmos.dht.register.ClusterUsage;
import io.kadmos.dht.register.PrefixRules;
import io.kadmos.dht.register.coordinator.RegisterClient;
import io.kadmos.dht.register.replica.ReplicaContext;
import io.kadmos.dht.rpc.HandlerRegistry;
import io.kadmos.dht.runtime.EventLoop;
import io.kadmos.dht.slot.OpenSlots;
import io.kadmos.dht.slot.SlotTable;
import io.kadmos.dht.storage.PrefixCounter;

/**
 * Counts and evicts by the current {@link PrefixRules} (protocol.md P1 to P3). A node that never had any rules only
 * responds to other nodes. Event loop only.
 */
public final class PrefixUpkeep {

    private static final Duration TICK = Duration.ofMillis(250);
    private static final Duration SCAN_RETRY = Duration.ofSeconds(10);
    private static final Duration RECENT_REFUSAL = Duration.ofMinutes(10);
    /** Caches shrink before they reach the reserve, so that their garbage has space until it is freed. */
    private static final double RESERVES_BEFORE_EVICTION = 2;

    private final ReplicaContext replica;
    private final RegisterClient registers;
    private final EventLoop loop;
    private final Supplier<StorageReport> storage;
    private final UsageReports reports;
    private final ReadTimes reads;
    private final Map<String, PrefixCounter> counters = new TreeMap<>();
    private final Map<String, CacheEviction> caches = new TreeMap<>();
    private final Map<String, Long> evictions = new TreeMap<>();
    /** The uptime until which the latest refusal of each quota is reported. */
    private final Map<String, Duration> refusals = new TreeMap<>();
    private PrefixRules rules = PrefixRules.NONE;
    /** Evicts from all caches together while a disk is short of space. */
    private CacheEviction allCaches;
    private DiskLimit diskLimit = new DiskLimit();
    private @Nullable OpenSlots summed;
    private Duration nextScan = Duration.ZERO;
    private boolean isTicking;

    /** Keeps read times in {@code readCells} cells of four bytes. */
    public PrefixUpkeep(ReplicaContext replica, RegisterClient registers, Supplier<? extends Collection<Peer>> peers,
            Supplier<StorageReport> storage, int readCells) {
        this.replica = replica;
        this.registers = registers;
        this.loop = registers.gateway().loop();
        this.storage = storage;
        this.reports = new UsageReports(peers, registers.gateway(), this::report);
        this.reads = new ReadTimes(registers.gateway(), readCells);
        this.allCaches = evictionOf(List.of());
    }

    /** Registers the handlers. */
    public void register(HandlerRegistry server) {
        reports.register(server);
        reads.register(server);
    }

    /** Puts rules in force. Prefixes that stay keep their counts. */
    public void replace(PrefixRules next) {
        rules = next;
        caches.values().forEach(CacheEviction::pause);
        caches.clear();
        next.cacheSizes().forEach((prefix, size) -> {
            if (size > 0) {
                caches.put(prefix, evictionOf(List.of(prefix)));
            }
        });
        allCaches.pause();
        allCaches = evictionOf(List.copyOf(caches.keySet()));
        diskLimit = new DiskLimit();
        counters.keySet().retainAll(next.cacheSizes().keySet());
        evictions.keySet().retainAll(caches.keySet());
        refusals.keySet().retainAll(next.cacheSizes().keySet());
        summed = null;
        count();
        if (!isTicking && !next.cacheSizes().isEmpty()) {
            isTicking = true;
            tick();
        }
    }

    private CacheEviction evictionOf(List<String> prefixes) {
        return new CacheEviction(replica, registers, reads, prefixes, prefix -> evictions.merge(prefix, 1L, Long::sum));
    }

    /** Notes that a client has read a cache entry through this node. */
    public void read(Key key) {
        reads.read(key);
    }

    /** Notes that the quota of a prefix has refused a write through this node. */
    public void refused(String prefix) {
        refusals.put(prefix, loop.uptime().plus(RECENT_REFUSAL));
    }

    /** The current estimate, without any request. */
    public ClusterUsage usage() {
        if (!isTicking) {
            reports.updatePeers();
        }
        return new ClusterUsage(totals(), Map.copyOf(evictions), reports.differingFrom(rules.hash()),
                reports.any(UsageReport::isInReserve), diskLimit.wasExceededRecently(loop.uptime()),
                rules.cacheSizes().keySet().stream().filter(prefix -> reports
                        .any(report -> report.policies() == rules.hash() && (report.refusing() & bitOf(prefix)) != 0))
                        .toList());
    }

    private int bitOf(String prefix) {
        return 1 << rules.cacheSizes().headMap(prefix).size();
    }

    private void tick() {
        loop.schedule(TICK, this::tick);
        count();
        reads.flush();
        reports.send();
        Map<String, PrefixUsage> totals = reports.allHave(rules.hash()) ? totals() : Map.of();
        if (totals.isEmpty()) {
            caches.values().forEach(CacheEviction::pause);
            allCaches.pause();
        } else {
            evict(totals);
        }
    }

    /** Keeps each cache within its size, and all caches together within the disks. */
    private void evict(Map<String, PrefixUsage> totals) {
        long allBytes = 0;
        for (Map.Entry<String, CacheEviction> cache : caches.entrySet()) {
            long bytes = Objects.requireNonNull(totals.get(cache.getKey())).evictableBytes();
            cache.getValue().check(bytes, Objects.requireNonNull(rules.cacheSizes().get(cache.getKey())));
            allBytes += bytes;
        }
        allCaches.check(allBytes, diskLimit.update(allBytes, reports.any(UsageReport::needsEviction), loop.uptime()));
    }

    /** The usage of every prefix; empty until some node has counted its rows. */
    private Map<String, PrefixUsage> totals() {
        Map<String, PrefixUsage> totals = new TreeMap<>();
        UsageReport mine = report();
        int index = 0;
        for (String prefix : rules.cacheSizes().keySet()) {
            reports.total(index++, mine).ifPresent(total -> totals.put(prefix, total));
        }
        return totals;
    }

    /**
     * Updates the usage of the prefixes over the slots that this node serves. Counting starts when the node has joined,
     * because only then is the number of slots known.
     */
    private void count() {
        SlotTable table = replica.table();
        if (table.state(new Slot(0)).isEmpty()) {
            return;
        }
        OpenSlots served = table.open();
        if (summed == null || summed.digest() != served.digest()) {
            summed = served;
            rules.cacheSizes().keySet().forEach(prefix -> counters
                    .computeIfAbsent(prefix, _ -> new PrefixCounter(prefix, table.space())).sumOver(served::contains));
            replica.rows().countWith(counters.values());
        }
        if (loop.uptime().compareTo(nextScan) >= 0 && replica.rows().keyOrder().built() >= 1) {
            counters.forEach(this::scanIfNeeded);
        }
    }

    private void scanIfNeeded(String prefix, PrefixCounter counter) {
        if (!counter.needsScan()) {
            return;
        }
        counter.beginScan();
        new PrefixScan(replica, loop, prefix).run(_ -> true, (page, next) -> {
            counter.scanned(page);
            next.run();
        }, isComplete -> {
            if (!isComplete) {
                counter.abortScan();
                nextScan = loop.uptime().plus(SCAN_RETRY);
            }
        });
    }

    private UsageReport report() {
        if (rules.cacheSizes().isEmpty()) {
            return UsageReport.NONE;
        }
        List<PrefixUsage> sums = counters.values().stream().flatMap(counter -> counter.sum().stream()).toList();
        int served = summed == null ? 0 : summed.epochs().size();
        boolean isCounted = sums.size() == rules.cacheSizes().size();
        StorageReport disk = storage.get();
        double free = (double) disk.freeBytes();
        double reserve = served == 0 ? 0 : rules.cacheReserve() * (disk.usedBytes() + free);
        return new UsageReport(rules.hash(), isCounted ? served : 0,
                isCounted ? sums : Collections.nCopies(rules.cacheSizes().size(), PrefixUsage.NONE), free < reserve,
                free + disk.reclaimableBytes() < RESERVES_BEFORE_EVICTION * reserve,
                rules.cacheSizes().keySet().stream()
                        .filter(prefix -> refusals.getOrDefault(prefix, Duration.ZERO).compareTo(loop.uptime()) > 0)
                        .mapToInt(this::bitOf).sum());
    }
}
