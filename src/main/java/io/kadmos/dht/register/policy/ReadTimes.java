package io.kadmos.dht.register.policy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Gatherers;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.coordinator.round.GatewayContext;
import io.kadmos.dht.rpc.HandlerRegistry;

/**
 * When clients last read the cache entries of this replica (protocol.md P2). Gateways send hints, which may be lost.
 * The times are kept in two cells per key of a fixed array, so a collision only keeps an entry longer, and a restart
 * falls back to the times of the writes. Event loop only.
 */
final class ReadTimes {

    /** With this resolution, an {@code int} covers more than eight years of uptime. */
    private static final int TICK_MILLIS = 125;
    /** The most hints between two flushes. */
    private static final int MAX_PENDING = 16_384;
    private static final Call CALL = Call.within(Duration.ofSeconds(1));

    private final GatewayContext gateway;
    private final int cells;
    private final Set<Id> pending = new LinkedHashSet<>();
    /** Ticks since the origin, rounded up; 0 for never. Allocated with the first hint. */
    private int[] ticks = {};
    private long originMillis;

    ReadTimes(GatewayContext gateway, int cells) {
        this.gateway = gateway;
        this.cells = cells;
    }

    void register(HandlerRegistry server) {
        server.on(Request.ReportReads.class, (request, _, reply) -> {
            // Versions follow the fastest clock of the cluster, so reads must too, or they would seem older.
            long millis = HybridClock.time(gateway.clock().tick(gateway.loop().wallTime())).toEpochMilli();
            if (ticks.length == 0) {
                ticks = new int[cells];
                originMillis = millis;
            }
            int now = Math.clamp((millis - originMillis) / TICK_MILLIS + 1, 1, Integer.MAX_VALUE);
            for (long hash : request.hashes()) {
                ticks[cell(hash)] = now;
                ticks[cell(hash >>> Integer.SIZE)] = now;
            }
            reply.accept(new Response.ReadsRecorded());
        });
    }

    /** Notes that a client has read a key through this gateway. */
    void read(Key key) {
        if (pending.size() < MAX_PENDING) {
            pending.add(key.id());
        }
    }

    /** Sends the hints to the members of their slots. */
    void flush() {
        Map<Member, List<Long>> hints = new LinkedHashMap<>();
        for (Id key : pending) {
            gateway.table().configuration(gateway.table().space().slotOf(key)).ifPresent(slot -> slot.members()
                    .forEach(member -> hints.computeIfAbsent(member, _ -> new ArrayList<>()).add(key.middle())));
        }
        pending.clear();
        hints.keySet().removeIf(member -> !gateway.members().isLikelyToRespond(member));
        hints.forEach((member, hashes) -> hashes.stream().gather(Gatherers.windowFixed(Request.MAX_BATCH))
                .forEach(part -> gateway.members().ask(member, new Request.ReportReads(part), CALL, _ -> {})));
    }

    /** When a value was last read or written, in milliseconds of the hybrid clock. */
    long lastUse(Key key, Version version) {
        long hash = key.id().middle();
        long tick = ticks.length == 0 ? 0 : Math.min(ticks[cell(hash)], ticks[cell(hash >>> Integer.SIZE)]);
        return Math.max(version.time().toEpochMilli(), tick == 0 ? 0 : originMillis + tick * TICK_MILLIS);
    }

    private int cell(long hash) {
        return Math.floorMod((int) hash, cells);
    }
}
