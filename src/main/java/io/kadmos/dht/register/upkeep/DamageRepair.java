package io.kadmos.dht.register.upkeep;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.gateway.GatewayContext;
import io.kadmos.dht.register.gateway.RegisterClient;
import io.kadmos.dht.register.replica.ReplicaContext;
import io.kadmos.dht.runtime.EventLoop;

/**
 * Replaces corrupt rows of this replica (protocol.md R15). An identity round above the promise ceiling gets promises
 * from a quorum of the other members, and this replica then accepts the record on which they agree. A failed round is
 * retried every 10 s until it succeeds. At most 1,024 keys wait at a time. Event loop only.
 */
public final class DamageRepair {

    /** Maximum number of waiting keys. Corruption beyond the limit is detected again when the row is next read. */
    private static final int MAX_KEYS = 1024;
    private static final Duration PAUSE = Duration.ofSeconds(10);
    private static final Call CALL = Call.within(Duration.ofSeconds(2));

    private final ReplicaContext replica;
    private final GatewayContext gateway;
    private final RegisterClient registers;
    private final Set<Key> damaged = new LinkedHashSet<>();

    /** Repairs this replica through the gateway of the same node. */
    public DamageRepair(ReplicaContext replica, RegisterClient registers) {
        this.replica = replica;
        this.gateway = registers.gateway();
        this.registers = registers;
    }

    /** Records that the row of a key is corrupt. */
    public void found(Key key) {
        if (damaged.size() < MAX_KEYS && damaged.add(key)) {
            gateway.loop().execute(() -> identityRound(key));
        }
    }

    private void identityRound(Key key) {
        gateway.clock().resume(replica.ceiling().durable());
        registers.repair(key, CALL, outcome -> {
            if (outcome instanceof Read) {
                damaged.remove(key);
            } else {
                EventLoop loop = gateway.loop();
                loop.schedule(PAUSE, () -> identityRound(key));
            }
        });
    }
}
