package io.kadmos.dht.register.transaction;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.event.NodeEvent.AbortCause;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.quorum.Parallel;
import io.kadmos.dht.record.TransactionKeys;
import io.kadmos.dht.register.coordinator.RegisterClient;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.coordinator.round.PreferredMembers;
import io.kadmos.dht.register.replica.ReplicaContext;
import io.kadmos.dht.runtime.EventLoop;
import io.kadmos.dht.storage.TransactionRows.Unfinished;

/**
 * Finishes the transactions whose locks or records stay on this replica for seconds, so that a gateway that has stopped
 * leaves nothing behind, even without clients (protocol.md X6). It needs no trusted time. Event loop only.
 */
public final class AbandonedTransactions {

    private static final Duration INTERVAL = Duration.ofSeconds(1);
    /** How long the first member of a slot waits. Each further member waits that much longer. */
    private static final Duration TURN = Duration.ofSeconds(3);
    private static final Call CALL = Call.within(Duration.ofSeconds(10));
    private static final int CONCURRENCY = 16;

    private final ReplicaContext replica;
    private final RegisterClient registers;
    private final LockResolver resolver;
    private final EventLoop loop;
    /** The uptime at which each row was first seen. */
    private Map<Unfinished, Duration> seenAt = Map.of();
    private boolean isWorking;

    public AbandonedTransactions(ReplicaContext replica, RegisterClient registers, LockResolver resolver) {
        this.replica = replica;
        this.registers = registers;
        this.resolver = resolver;
        this.loop = registers.gateway().loop();
    }

    /** Checks the rows periodically, until the loop stops. */
    public void start() {
        loop.schedule(INTERVAL, this::start);
        Map<Unfinished, Duration> current = new LinkedHashMap<>();
        replica.rows().transactions().all().forEach(row -> current.put(row, seenAt.getOrDefault(row, loop.uptime())));
        seenAt = current;
        if (!isWorking) {
            isWorking = true;
            Parallel.forEach(current.keySet().stream().filter(this::isDue).toList(), CONCURRENCY, this::finish,
                    () -> isWorking = false);
        }
    }

    /**
     * Whether this replica should finish the row's transaction now. Without a quorum, a row would only delay the
     * others. A former member's rows are erased with its slot.
     */
    private boolean isDue(Unfinished row) {
        PreferredMembers peers = registers.gateway().members();
        return replica.table().configuration(replica.table().slotOf(row.key()))
                .filter(slot -> slot.members().contains(replica.self()) && peers.hasLikelyMajority(slot))
                .map(slot -> slot.members().stream().takeWhile(member -> !member.equals(replica.self()))
                        .filter(peers::isLikelyToRespond).count())
                .filter(before -> loop.uptime().minus(seenAt.getOrDefault(row, loop.uptime()))
                        .compareTo(TURN.multipliedBy(before + 1)) >= 0)
                .isPresent();
    }

    /**
     * Repairs the row, and then decides and finishes its transaction. The identity round replaces a row that only this
     * replica has, and spreads one that only it has received.
     */
    private void finish(Unfinished row, Runnable done) {
        Deadline deadline = Deadline.of(CALL, loop);
        List<Key> locked = row.key().equals(TransactionKeys.ofRecord(row.transaction()))
                ? List.of()
                : List.of(row.key());
        registers.repair(row.key(), CALL, _ -> resolver.decide(row.transaction(), AbortCause.TIMEOUT, deadline,
                state -> resolver.finish(row.transaction(), state, locked, deadline, done)));
    }
}
