package io.kadmos.dht.register.upkeep;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.quorum.Votes;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.register.gateway.RegisterClient;
import io.kadmos.dht.register.replica.ReplicaContext;
import io.kadmos.dht.runtime.EventLoop;
import io.kadmos.dht.slot.SlotTable;
import io.kadmos.dht.storage.Expiries.Expiry;
import io.kadmos.dht.storage.Rows;

/**
 * Has tombstones accepted in place of expired values that no client has asked for since (protocol.md G5, G6). The
 * nearest member of a slot that is not suspected sweeps an expired value; each further member begins 30 s later than
 * the one before it. A sweep goes through all that has expired, page by page, and one runs at a time. A failed sweep of
 * a value is repeated by the next sweep. Event loop only.
 */
public final class ExpirySweeper {

    /** How many values a sweep works on at once: as many as one batch of a client. */
    private static final int PAGE = 64;
    /** How much later a member begins than the member before it. */
    private static final Duration TURN = Duration.ofSeconds(30);
    /** While clients follow keys, each look is a sweep: they want to hear soon that a value, like a lock, has ended. */
    private static final Duration LOOK = Duration.ofMillis(250);
    private static final Call CALL = Call.within(Duration.ofSeconds(2));

    private final Member self;
    private final SlotTable table;
    private final Rows rows;
    private final RegisterClient registers;
    private final EventLoop loop;
    private final Duration interval;
    private Duration sweptAt = Duration.ZERO;
    private boolean isSweeping;
    /** How many values the last sweep has left for want of a quorum. Each sweep reads them again. */
    private long stuck;

    /** A sweeper that sweeps every {@code interval}, while this node can tell the time. */
    public ExpirySweeper(ReplicaContext replica, RegisterClient registers, EventLoop loop, Duration interval) {
        this.self = replica.self();
        this.table = replica.table();
        this.rows = replica.rows();
        this.registers = registers;
        this.loop = loop;
        this.interval = interval;
    }

    /** Begins to sweep, until the loop ends. */
    public void start() {
        sweptAt = loop.uptime();
        loop.schedule(LOOK, this::look);
    }

    private void look() {
        Duration now = loop.uptime();
        boolean isEager = rows.changes().isOpen() && stuck < PAGE;
        if (!isSweeping && (isEager || now.minus(sweptAt).compareTo(interval) >= 0)) {
            sweptAt = now;
            stuck = 0;
            registers.gateway().trustedTime().instant().ifPresent(time -> sweep(null, time));
        }
        loop.schedule(LOOK, this::look);
    }

    private void sweep(@Nullable Expiry after, Instant until) {
        isSweeping = true;
        rows.expiries().list(after, until.toEpochMilli(), PAGE, page -> {
            List<Expiry> reachable = page.stream().filter(this::hasQuorum).toList();
            stuck += page.size() - reachable.size();
            buryAll(reachable.stream().filter(each -> isDue(each, until)).toList(), () -> {
                if (page.size() == PAGE) {
                    loop.execute(() -> sweep(page.getLast(), until));
                } else {
                    isSweeping = false;
                }
            });
        });
    }

    private void buryAll(List<Expiry> due, Runnable ended) {
        if (due.isEmpty()) {
            ended.run();
            return;
        }
        Set<Expiry> open = new HashSet<>(due);
        due.forEach(expiry -> bury(expiry, () -> {
            if (open.remove(expiry) && open.isEmpty()) {
                ended.run();
            }
        }));
    }

    private void bury(Expiry expiry, Runnable ended) {
        rows.expiries().confirm(expiry, isConfirmed -> {
            if (isConfirmed && members(expiry).contains(self)) {
                registers.repair(expiry.key(), CALL, _ -> ended.run());
            } else {
                ended.run();
            }
        });
    }

    /** Whether the members that come before this node have had their turns. */
    private boolean isDue(Expiry expiry, Instant now) {
        long before = members(expiry).stream().takeWhile(member -> !member.equals(self))
                .filter(registers.gateway().members()::isTrusted).count();
        return now.toEpochMilli() - expiry.atMillis() >= before * TURN.toMillis();
    }

    /** Without one, the value would keep its page waiting until the call ends. */
    private boolean hasQuorum(Expiry expiry) {
        return table.configuration(expiry.slot())
                .map(members -> Votes.cast(members, registers.gateway().members()::isTrusted).isWon()).orElse(true);
    }

    private List<Member> members(Expiry expiry) {
        return table.configuration(expiry.slot()).map(Configuration::members).orElse(List.of());
    }
}
