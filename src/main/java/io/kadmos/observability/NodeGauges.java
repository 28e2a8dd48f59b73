package io.kadmos.observability;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.stereotype.Component;

import io.kadmos.dht.node.BackgroundTask;
import io.kadmos.dht.node.Measurements;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.node.NodeStatus;
import io.kadmos.dht.node.Readiness;
import io.kadmos.dht.record.NodeState;
import io.kadmos.service.limits.CachedReading;

/**
 * The gauges of a node, measured at a scrape. All gauges of one scrape show the same moment. Callable from any thread.
 */
@Component
final class NodeGauges implements MeterBinder {

    private final CachedReading<Measurements> snapshot;

    @Autowired
    NodeGauges(Node node) {
        this(node::measurements);
    }

    NodeGauges(Supplier<CompletableFuture<Measurements>> source) {
        this.snapshot = new CachedReading<>(source, System::nanoTime);
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        bindNodes(registry);
        bindSlots(registry);
        bindPlacement(registry);
        bindStorage(registry);
        bindMaintenance(registry);
        gauge("kadmos.clock.skew", "Offset of this node's clock from the cluster median; positive if it is ahead",
                now -> now.clockSkew().toNanos() / 1e9).baseUnit("seconds").register(registry);
    }

    private void bindNodes(MeterRegistry registry) {
        for (NodeState state : NodeState.values()) {
            gauge("kadmos.nodes", "Nodes known to this one, itself included, by state",
                    now -> now.nodes().getOrDefault(state, 0)).tag("state", LabelValues.of(state)).register(registry);
        }
        for (Readiness.Reason reason : Readiness.Reason.values()) {
            gauge("kadmos.readiness", "1 for the current readiness reason, 0 for all others",
                    now -> now.reason() == reason ? 1 : 0).tag("reason", reason.code()).register(registry);
        }
        gauge("kadmos.narrow.paths", "Recently probed nodes whose path MTU is too small for full-size datagrams",
                Measurements::narrowPaths).register(registry);
        contacts(registry, "live", Measurements.Contacts::live);
        contacts(registry, "silent", Measurements.Contacts::silent);
        contacts(registry, "replacement", Measurements.Contacts::replacements);
    }

    private void contacts(MeterRegistry registry, String state, ToDoubleFunction<Measurements.Contacts> count) {
        gauge("kadmos.routing.contacts", "Nodes in the routing table, by state",
                now -> count.applyAsDouble(now.contacts())).tag("state", state).register(registry);
    }

    private void bindSlots(MeterRegistry registry) {
        slots(registry, "active", NodeStatus.Slots::active);
        slots(registry, "moving", NodeStatus.Slots::moving);
        slots(registry, "unknown", slots -> slots.total() - slots.active() - slots.moving());
        gauge("kadmos.slots.held", "Slots for which this node is a replica",
                Measurements::slotsHeld).register(registry);
        gauge("kadmos.slots.under.replicated", "Slots with fewer live replicas than required",
                now -> now.slots().underReplicated()).register(registry);
        gauge("kadmos.slots.without.quorum", "Slots for which this node cannot reach a quorum",
                Measurements::slotsWithoutQuorum).register(registry);
    }

    private void slots(MeterRegistry registry, String state, ToDoubleFunction<NodeStatus.Slots> count) {
        gauge("kadmos.slots", "Slots of the key space as this node sees them, by state",
                now -> count.applyAsDouble(now.slots())).tag("state", state).register(registry);
    }

    private void bindPlacement(MeterRegistry registry) {
        gauge("kadmos.slots.fair.share", "Slots that this node would hold if all were spread as evenly as zones allow",
                now -> now.placement().ownFairSlots()).register(registry);
        gauge("kadmos.slots.misplaced", "Slots that have yet to move to their balanced replicas",
                now -> now.placement().misplaced()).register(registry);
        gauge("kadmos.slots.zone.unprotected", "The most slots that the loss of one zone could leave without a quorum;"
                + " 0 if no node has a zone", now -> now.placement().slotsAtRisk()).register(registry);
        gauge("kadmos.zones", "Zones of the nodes that hold slots or can receive them",
                now -> now.placement().zones().size()).register(registry);
        gauge("kadmos.broken.links", "Pairs of live nodes that this node knows to be unable to reach each other",
                now -> now.placement().brokenLinks().size()).register(registry);
    }

    private void bindStorage(MeterRegistry registry) {
        gauge("kadmos.storage.keys",
                "Keys with a value on this node, including chunks and the cluster's own records",
                now -> now.rows().keys()).register(registry);
        gauge("kadmos.storage.tombstones", "Tombstones and idempotency records on this node",
                now -> now.rows().tombstones()).register(registry);
        gauge("kadmos.storage.indexed", "Fraction of this node's keys in the listing index; below 1 while the index is"
                + " built after an upgrade or a downgrade", now -> now.rows().indexed()).register(registry);
        gauge("kadmos.storage.full", "1 while the volume is above its high watermark and writes that need space are"
                + " rejected",
                now -> now.rows().isDiskFull() ? 1 : 0).register(registry);
        gauge("kadmos.storage.stalled", "1 while the disk has not completed a read or write for several seconds",
                now -> now.rows().isDiskStalled() ? 1 : 0).register(registry);
    }

    private void bindMaintenance(MeterRegistry registry) {
        gauge("kadmos.storage.reclaimable", "Disk space of replaced, deleted, expired and abandoned values above 4 KiB"
                + " that this node has not freed yet", now -> now.maintenance().storage().reclaimableBytes())
                .baseUnit("bytes").register(registry);
        gauge("kadmos.storage.free", "Disk space that is left before this node rejects writes",
                now -> now.maintenance().storage().freeBytes()).baseUnit("bytes").register(registry);
        gauge("kadmos.slots.waiting.for.space", "Slots that this node cannot serve until space on its volume is freed",
                now -> now.maintenance().storage().faults().slotsWaitingForSpace()).register(registry);
        gauge("kadmos.storage.corrupt.keys", "Keys whose corrupt copy this node has failed to repair; at most 1,024",
                now -> now.maintenance().storage().faults().corruptKeys()).register(registry);
        gauge("kadmos.scrub.last.completed.timestamp", "When this node last finished verifying all its rows and"
                + " values; 0 if it has not since it started", now -> now.maintenance().lastScrub().getEpochSecond())
                .baseUnit("seconds").register(registry);
        for (BackgroundTask task : BackgroundTask.values()) {
            gauge("kadmos.background.stalled", "1 while a background task has been failing for over two minutes",
                    now -> now.maintenance().stalled().contains(task) ? 1 : 0).tag("task", task.code())
                    .register(registry);
        }
    }

    private Gauge.Builder<CachedReading<Measurements>> gauge(String name, String description,
            ToDoubleFunction<Measurements> value) {
        return Gauge.builder(name, snapshot, each -> each.latest().map(value::applyAsDouble).orElse(Double.NaN))
                .description(description).strongReference(true);
    }
}
