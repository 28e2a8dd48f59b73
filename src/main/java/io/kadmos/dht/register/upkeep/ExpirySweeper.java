package io.kadmos.dht.register.upkeep;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.quorum.Parallel;
import io.kadmos.dht.quorum.Votes;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.coordinator.RegisterClient;
import io.kadmos.dht.register.replica.ReplicaContext;
import io.kadmos.dht.runtime.EventLoop;
import io.kadmos.dht.slot.SlotTable;
import io.kadmos.dht.storage.Expiries.Expiry;
import io.kadmos.dht.storage.Rows;

/**
 * Replaces expired values with tombstones if no client has read them since they expired (protocol.md G5, G6). The
 * nearest member of a slot that is not suspect sweeps an expired value; each further member starts 30 s later than the
 * previous one. A sweep processes all expired values page by page, and only one sweep runs at a time. A value that
 * fails is retried in the next sweep. Event loop only.
 */
public final class ExpirySweeper {

    /** How many values a sweep lists at once. This node is the first member for only some of them. */
    private static final int PAGE = 256;
    /** How many values a sweep works on at once: as many as one batch of a client. */
    private static final int CONCURRENCY = 64;
    /** A sweep that lasts longer is not keeping up with the clients. */
    private static final Duration MAX_SWEEP = Duration.ofSeconds(10);
    /** How much later a member begins than the member before it. */
    private static final Duration TURN = Duration.ofSeconds(30);
    /** The sweep interval while clients watch keys, so that they learn quickly that a value such as a lock expired. */
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);
    private static final Call CALL = Call.within(Duration.ofSeconds(2));

    private final Member self;
    private final SlotTable table;
    private final Rows rows;
    private final RegisterClient registers;
    private final EventLoop loop;
    private final Duration interval;
    private Duration sweptAt = Duration.ZERO;
    private boolean isSweeping;
    /** The number of values that the last sweep skipped for lack of a quorum. Each sweep reads them again. */
    private long stuck;
    private boolean hasFailedInSweep;
    private boolean isFailing;

    /** Sweeps every {@code interval} while this node has a trusted time. */
    public ExpirySweeper(ReplicaContext replica, RegisterClient registers, EventLoop loop, Duration interval) {
        this.self = replica.self();
        this.table = replica.table();
        this.rows = replica.rows();
        this.registers = registers;
        this.loop = loop;
        this.interval = interval;
    }

    /** Starts sweeping, until the loop stops. */
    public void start() {
        sweptAt = loop.uptime();
        loop.schedule(CHECK_INTERVAL, this::check);
    }

    /** Whether values expire faster than they are swept. */
    public boolean isBehind() {
        return isSweeping && loop.uptime().minus(sweptAt).compareTo(MAX_SWEEP) > 0;
    }

    /** Whether the latest sweep had to leave expired values. */
    public boolean isFailing() {
        return isFailing;
    }

    private void check() {
        Duration now = loop.uptime();
        boolean isEager = rows.changes().isOpen() && stuck < CONCURRENCY;
        if (!isSweeping && (isEager || now.minus(sweptAt).compareTo(interval) >= 0)) {
            sweptAt = now;
            stuck = 0;
            hasFailedInSweep = false;
            registers.gateway().trustedTime().instant().ifPresent(time -> sweep(null, time));
        }
        loop.schedule(CHECK_INTERVAL, this::check);
    }

    private void sweep(@Nullable Expiry after, Instant until) {
        isSweeping = true;
        rows.expiries().list(after, until.toEpochMilli(), PAGE, page -> {
            List<Expiry> reachable = page.stream().filter(this::hasQuorum).toList();
            stuck += page.size() - reachable.size();
            List<Expiry> due = reachable.stream().filter(each -> isDue(each, until)).toList();
            Parallel.forEach(due, CONCURRENCY, this::writeTombstone, () -> {
                if (page.size() == PAGE) {
                    loop.execute(() -> sweep(page.getLast(), until));
                } else {
                    isSweeping = false;
                    isFailing = hasFailedInSweep || stuck > 0;
                }
            });
        });
    }

    private void writeTombstone(Expiry expiry, Runnable ended) {
        rows.expiries().confirm(expiry, isConfirmed -> {
            if (isConfirmed && members(expiry).contains(self)) {
                registers.repair(expiry.key(), CALL, outcome -> {
                    hasFailedInSweep |= outcome instanceof NotApplied;
                    ended.run();
                });
            } else {
                ended.run();
            }
        });
    }

    /** Whether the members that come before this node have had their turns. */
    private boolean isDue(Expiry expiry, Instant now) {
        long before = members(expiry).stream().takeWhile(member -> !member.equals(self))
                .filter(registers.gateway().members()::isLikelyToRespond).count();
        return now.toEpochMilli() - expiry.atMillis() >= before * TURN.toMillis();
    }

    /**
     * Whether a quorum of the slot's members is likely to respond. Without a quorum, the value would block its page
     * until the call times out.
     */
    private boolean hasQuorum(Expiry expiry) {
        return table.configuration(expiry.slot())
                .map(members -> Votes.cast(members, registers.gateway().members()::isLikelyToRespond).isWon())
                .orElse(true);
    }

    private List<Member> members(Expiry expiry) {
        return table.configuration(expiry.slot()).map(Configuration::members).orElse(List.of());
    }
}
