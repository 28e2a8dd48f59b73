package io.kadmos.observability;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

import io.kadmos.dht.record.PrefixUsage;
import io.kadmos.dht.register.ClusterUsage;
import io.kadmos.service.limits.CachedReading;
import io.kadmos.service.policy.Policies;
import io.kadmos.service.policy.Policy;
import io.kadmos.service.policy.PolicyEnforcer;

/** The metrics of the prefix policies. Only configured prefixes become labels. Thread-safe. */
public final class PrefixMeters {

    private final MeterRegistry registry;
    private final CachedReading<ClusterUsage> usage;
    private final List<Meter> meters = new ArrayList<>();

    public PrefixMeters(MeterRegistry registry, Supplier<CompletableFuture<ClusterUsage>> source,
            BooleanSupplier isFileInvalid) {
        this.registry = registry;
        this.usage = new CachedReading<>(source, System::nanoTime);
        Gauge.builder("kadmos.policies.file.invalid", () -> isFileInvalid.getAsBoolean() ? 1 : 0)
                .description("1 while the policies file is invalid and an earlier version is in force")
                .register(registry);
        Gauge.builder("kadmos.policies.differing.nodes", () -> read(all -> all.differingNodes().size()))
                .description("Live nodes whose prefix policies differ from those of this node").register(registry);
    }

    /** Replaces the series with those of these policies. The caller keeps the counters alive. */
    public synchronized void track(Policies policies, Function<Policy, PolicyEnforcer.CacheReads> reads,
            Function<Policy, LongAdder> rejections) {
        meters.forEach(registry::remove);
        meters.clear();
        for (Policy policy : policies.all()) {
            String prefix = policy.prefix();
            gauge("kadmos.prefix.keys", "Keys under a prefix in the whole cluster", prefix, PrefixUsage::keys);
            gauge("kadmos.prefix.bytes", "Size of one copy of a prefix in the whole cluster", prefix,
                    PrefixUsage::bytes);
            if (policy.limitBytes() > 0) {
                meters.add(Gauge.builder("kadmos.prefix.limit.bytes", policy::limitBytes)
                        .description("The cache size, quota or history size of a prefix")
                        .tags("prefix", prefix, "kind", kind(policy)).register(registry));
            }
            if (policy.quotaBytes() > 0) {
                meters.add(FunctionCounter.builder("kadmos.quota.rejections", rejections.apply(policy), LongAdder::sum)
                        .description("Writes through this node that a quota has rejected").tag("prefix", prefix)
                        .register(registry));
            }
            if (policy.isCache()) {
                AtomicLong known = new AtomicLong(); // a counter must not fall while the node does not respond
                meters.add(FunctionCounter.builder("kadmos.evictions", usage, _ -> known.accumulateAndGet(
                        (long) read(all -> all.evictions().getOrDefault(prefix, 0L)), Math::max))
                        .description("Cache entries that this node has evicted").tag("prefix", prefix)
                        .register(registry));
                reads(prefix, "hit", reads.apply(policy).hits());
                reads(prefix, "miss", reads.apply(policy).misses());
            }
        }
    }

    private static String kind(Policy limited) {
        if (limited.isArchive()) {
            return "history";
        }
        return limited.isCache() ? "cache" : "quota";
    }

    private void gauge(String name, String description, String prefix, ToDoubleFunction<PrefixUsage> figure) {
        meters.add(Gauge.builder(name, () -> read(
                all -> Optional.ofNullable(all.prefixes().get(prefix)).map(figure::applyAsDouble).orElse(Double.NaN)))
                .description(description).tag("prefix", prefix).register(registry));
    }

    private void reads(String prefix, String outcome, LongAdder count) {
        meters.add(FunctionCounter.builder("kadmos.cache.reads", count, LongAdder::doubleValue)
                .description("Reads of a cache through this node").tags("prefix", prefix, "outcome", outcome)
                .register(registry));
    }

    private double read(ToDoubleFunction<ClusterUsage> figure) {
        return usage.latest().map(figure::applyAsDouble).orElse(Double.NaN);
    }
}
