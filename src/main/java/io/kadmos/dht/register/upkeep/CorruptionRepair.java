package io.kadmos.dht.register.upkeep;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Stream;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Request.FetchRecords;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.coordinator.RegisterClient;
import io.kadmos.dht.register.coordinator.round.GatewayContext;
import io.kadmos.dht.register.replica.ReplicaContext;
import io.kadmos.dht.rpc.CallResult;
import io.kadmos.dht.storage.Row;

/**
 * Replaces corrupt rows of this replica (protocol.md R15). An identity round above the promise ceiling gets promises
 * from a quorum of the other members, and this replica then accepts the record on which they agree. If the round fails
 * and only the row's value is corrupt, the value is fetched from any member, which needs no quorum (protocol.md R26).
 * Both are retried every 10 s until one succeeds. At most 1,024 keys wait at a time. Event loop only.
 */
public final class CorruptionRepair {

    /** Maximum number of waiting keys. Corruption beyond the limit is detected again when the row is next read. */
    private static final int MAX_KEYS = 1024;
    private static final Duration PAUSE = Duration.ofSeconds(10);
    private static final Call CALL = Call.within(Duration.ofSeconds(2));

    private final ReplicaContext replica;
    private final GatewayContext gateway;
    private final RegisterClient registers;
    private final Set<Key> corrupt = new LinkedHashSet<>();
    /** The corrupt keys whose repair has failed at least once. Never iterated. */
    private final Set<Key> unrepaired = new HashSet<>();
    /** Values are fetched one at a time, which limits memory. The first key is being fetched. */
    private final Queue<Key> fetches = new ArrayDeque<>();

    /** Repairs this replica through the gateway of the same node. */
    public CorruptionRepair(ReplicaContext replica, RegisterClient registers) {
        this.replica = replica;
        this.gateway = registers.gateway();
        this.registers = registers;
    }

    /** Records that the row of a key is corrupt. */
    public void found(Key key) {
        if (corrupt.size() < MAX_KEYS && corrupt.add(key)) {
            gateway.loop().execute(() -> identityRound(key));
        }
    }

    /** Whether corrupt rows are waiting to be repaired. */
    public boolean hasCorruptRows() {
        return !corrupt.isEmpty();
    }

    /** The number of corrupt rows that this node has tried to repair in vain. */
    public int unrepaired() {
        return unrepaired.size();
    }

    private void identityRound(Key key) {
        gateway.clock().resume(replica.ceiling().durable());
        registers.repair(key, CALL, outcome -> {
            if (outcome instanceof Read) {
                corrupt.remove(key);
                unrepaired.remove(key);
            } else {
                fetches.add(key);
                if (fetches.size() == 1) {
                    fetchValue(key);
                }
            }
        });
    }

    private void fetchValue(Key key) {
        Slot slot = replica.table().slotOf(key);
        Iterator<Member> sources = replica.table().state(slot).stream()
                .flatMap(state -> Stream.concat(Stream.of(state.current()),
                        Stream.ofNullable(state.transition().previous())))
                .flatMap(configuration -> configuration.members().stream()).distinct()
                .filter(member -> !member.equals(replica.self()) && gateway.members().isLikelyToRespond(member))
                .toList()
                .iterator();
        replica.rows().load(slot, key, row -> fetchValue(row, sources));
    }

    private void fetchValue(Row row, Iterator<Member> sources) {
        if (!row.isOnlyValueCorrupt() || !sources.hasNext()) {
            if (row.isCorrupt()) {
                unrepaired.add(row.key());
            } else {
                unrepaired.remove(row.key());
            }
            gateway.loop().execute(this::fetchNext);
            gateway.loop().schedule(PAUSE, () -> identityRound(row.key()));
            return;
        }
        FetchRecords request = new FetchRecords(new SlotEpoch(row.slot(), BootstrapRecord.EPOCH), List.of(row.key()));
        gateway.members().ask(sources.next(), request, SlotPull.TRANSFER,
                result -> replica.rows().load(row.slot(), row.key(), current -> {
                    if (result instanceof CallResult.Responded(Response.Records(var copies), _)) {
                        copies.forEach(copy -> replica.rows().restoreValue(current, copy.record()));
                    }
                    fetchValue(current, sources);
                }));
    }

    private void fetchNext() {
        fetches.remove();
        if (!fetches.isEmpty()) {
            fetchValue(fetches.element());
        }
    }
}
