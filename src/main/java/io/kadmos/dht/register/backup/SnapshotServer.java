package io.kadmos.dht.register.backup;

import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.SnapshotRow;
import io.kadmos.dht.rpc.HandlerRegistry;
import io.kadmos.dht.runtime.EventLoop;
import io.kadmos.dht.slot.OpenSlots;
import io.kadmos.dht.slot.SlotContext;
import io.kadmos.dht.storage.MonitoredDisk;
import io.kadmos.dht.storage.StoredSnapshot;

/**
 * Takes snapshots of this node's disk for gateways, serves reads from them, and drops them (protocol.md K1, K5). Event
 * loop only.
 */
public final class SnapshotServer {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotServer.class);

    /** Below the promised 250 ms, because timers are not exact. */
    private static final Duration MAX_HOLD = Duration.ofMillis(240);
    /** After a hold, the next one must wait this many times as long, so that backups cannot stall the writes. */
    private static final int REST_FACTOR = 4;
    private static final Duration KEPT_FOR = Duration.ofMinutes(1);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);
    private static final int MAX_SNAPSHOTS = 4;
    /** A snapshot is dropped when the space below the watermark has shrunk by this factor. */
    private static final int SPACE_FACTOR = 4;

    private final SlotContext context;
    private final EventLoop loop;
    private final MonitoredDisk disk;
    private final Map<Long, Kept> snapshots = new LinkedHashMap<>();
    private @Nullable Hold hold;
    private Duration restsUntil = Duration.ZERO;

    private record Hold(long snapshot, Duration began, EventLoop.Timer timeout) {}

    private record Kept(StoredSnapshot rows, long minFreeBytes, Duration until) {}

    /** The server is idle until {@link #register}. */
    public SnapshotServer(SlotContext context, MonitoredDisk disk) {
        this.context = context;
        this.loop = context.loop();
        this.disk = disk;
    }

    /** Registers the handlers. */
    public void register(HandlerRegistry server) {
        server.on(Request.HoldWrites.class, (request, caller, reply) -> reply.accept(beginHold(request)));
        server.on(Request.KeepSnapshot.class, (request, caller, reply) -> reply.accept(keep(request.snapshot())));
        server.on(Request.DropSnapshot.class, (request, caller, reply) -> {
            drop(request.snapshot());
            reply.accept(new Response.NotActive());
        });
        server.on(Request.ListSnapshot.class, (request, caller, reply) -> list(request, reply));
        server.on(Request.QuerySnapshot.class, (request, caller, reply) -> query(request, reply));
    }

    /** The snapshot, the hold and the served slots belong to one event loop task, so no write comes between them. */
    private Response beginHold(Request.HoldWrites request) {
        context.sealingDelay().begin();
        if (disk.isFull()) {
            return new Response.Declined();
        }
        if (hold != null || loop.uptime().compareTo(restsUntil) < 0 || snapshots.size() == MAX_SNAPSHOTS) {
            return new Response.Busy();
        }
        long number = context.random().nextLong();
        snapshots.put(number, takeSnapshot());
        disk.hold().begin();
        hold = new Hold(number, loop.uptime(), loop.schedule(MAX_HOLD, () -> timeOut(number)));
        checkSoon(number);
        OpenSlots served = context.table().open();
        return new Response.WritesHeld(number, served.digest() == request.expectedDigest() ? null : served.epochs());
    }

    private Kept takeSnapshot() {
        return new Kept(new StoredSnapshot(disk.snapshot(), context.rows()), disk.usage().freeBytes() / SPACE_FACTOR,
                loop.uptime().plus(KEPT_FOR));
    }

    /**
     * Drops a snapshot whose hold has expired. Other nodes may take their snapshots after the writes that this node now
     * reveals, so its own is useless.
     */
    private void timeOut(long number) {
        drop(number);
    }

    private Response keep(long number) {
        Kept kept = snapshots.get(number);
        if (kept == null) {
            return new Response.NotActive();
        }
        snapshots.put(number, new Kept(kept.rows(), kept.minFreeBytes(), loop.uptime().plus(KEPT_FOR)));
        endHold(number);
        return new Response.SnapshotKept();
    }

    private void drop(long number) {
        Kept kept = snapshots.remove(number);
        if (kept != null) {
            kept.rows().close();
        }
        endHold(number);
    }

    void endHold(long number) {
        Hold ended = hold;
        if (ended != null && ended.snapshot() == number) {
            hold = null;
            ended.timeout().cancel();
            Duration length = Collections.min(List.of(loop.uptime().minus(ended.began()), MAX_HOLD));
            restsUntil = loop.uptime().plus(length.multipliedBy(REST_FACTOR));
            disk.hold().end();
        }
    }

    private void checkSoon(long number) {
        loop.schedule(CHECK_INTERVAL, () -> {
            Kept kept = snapshots.get(number);
            if (kept == null) {
                return;
            }
            if (disk.usage().freeBytes() <= kept.minFreeBytes()) {
                LOG.warn("dropped the snapshot of an export, because the disk is running out of space");
                drop(number);
            } else if (loop.uptime().compareTo(kept.until()) >= 0) {
                LOG.info("dropped the snapshot of an export that has stalled or was abandoned");
                drop(number);
            } else {
                checkSoon(number);
            }
        });
    }

    private void list(Request.ListSnapshot request, Consumer<Response> reply) {
        String prefix = request.prefix();
        find(request.snapshot()).ifPresentOrElse(rows -> rows.list(request.slot(), request.after(),
                key -> !key.isInternal() && (prefix.isEmpty() || key.text().startsWith(prefix)),
                page -> reply.accept(page.map(found -> listed(found, request)).orElseGet(Response.Corrupt::new))),
                () -> reply.accept(new Response.NotActive()));
    }

    private static Response listed(StoredSnapshot.Page page, Request.ListSnapshot request) {
        return new Response.SnapshotListed(request.withRecords()
                ? page.rows()
                : page.rows().stream().map(row -> new SnapshotRow(row.key(), row.accepted(), null)).toList(),
                page.last());
    }

    void query(Request.QuerySnapshot request, Consumer<Response> reply) {
        find(request.snapshot()).ifPresentOrElse(rows -> rows.read(context.table().slotOf(request.key()),
                request.key(), request.bodies()::carries,
                copy -> reply.accept(copy.<Response>map(found -> new Response.Current(found.header(), found.body()))
                        .orElseGet(Response.Corrupt::new))),
                () -> reply.accept(new Response.NotActive()));
    }

    Optional<StoredSnapshot> find(long number) {
        return Optional.ofNullable(snapshots.get(number)).map(Kept::rows);
    }
}
