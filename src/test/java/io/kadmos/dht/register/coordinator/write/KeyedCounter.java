package io.kadmos.dht.register.coordinator.write;

import static io.kadmos.dht.register.ThreeReplicaFixture.KEY;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.WriteHistory;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Mutation.Next;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.dht.register.ReplicaFixture;
import io.kadmos.dht.register.ThreeReplicaFixture;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.dht.register.coordinator.RegisterClient;

/**
 * A counter on three replicas, to which clients add with an Idempotency-Key. Each step has a gateway of its own on the
 * first replica, whose far member is the second one.
 */
final class KeyedCounter {

    private static final Duration STEP = Duration.ofSeconds(3);
    private static final Mutation.Function ONE = new Mutation.Function() {
        @Override
        public Next apply(@Nullable Body present) {
            return new Next.Value(Samples.body(Long.toString(present == null ? 1 : number(present) + 1)));
        }

        @Override
        public boolean isSmall() {
            return true;
        }
    };

    final ThreeReplicaFixture replicas = new ThreeReplicaFixture();
    private final List<OpId> issued = new ArrayList<>();

    /** The history is full, and all its entries have idempotency records. */
    KeyedCounter() {
        replaceHistory();
        replaceHistory();
    }

    OpId newWrite() {
        issued.add(new OpId(1, issued.size()));
        return issued.getLast();
    }

    OpId newPlainWrite() {
        issued.add(OpId.once(issued.size()));
        return issued.getLast();
    }

    OpId[] newWrites(int count) {
        return Stream.generate(this::newWrite).limit(count).toArray(OpId[]::new);
    }

    /** Evicts every entry of the history, with one write after the other. */
    void replaceHistory() {
        Stream.of(newWrites(WriteHistory.REMEMBERED)).forEach(this::add);
    }

    /** Sends additions at the same moment, and returns their outcomes in the order of arrival. */
    List<WriteOutcome> add(OpId... writes) {
        return add(STEP, writes);
    }

    List<WriteOutcome> add(Duration timeout, OpId... writes) {
        RegisterClient gateway = replicas.first.gateway(new EarlyWrites(true), () -> false);
        List<WriteOutcome> outcomes = new ArrayList<>();
        for (OpId write : writes) {
            gateway.write(KEY, new Mutation(write, Conditions.NONE, new Mutation.Effect.Update(ONE, null)),
                    Call.within(timeout), outcomes::add);
        }
        replicas.pass(STEP);
        return outcomes;
    }

    Key recordOf(OpId write) {
        return replicas.first.gateway().gateway().idempotencyRecord(KEY, write);
    }

    /** From now on, only the ordinary ACCEPTs of this key to these members are lost. */
    void loseAccepts(Key key, ReplicaFixture... members) {
        replicas.isLost = (to, request) -> List.of(members).contains(to) && request instanceof Request.Accept accept
                && accept.key().equals(key);
    }

    /** From now on, only the requests to this member are lost. */
    void isolate(ReplicaFixture member) {
        replicas.isLost = (to, _) -> to == member;
    }

    void heal() {
        replicas.isLost = (_, _) -> false;
    }

    /** Retries writes one by one, and returns {@link #isMiscounted}; empty if a retry fails. */
    Optional<Boolean> isMiscountedAfterRetryOf(OpId... writes) {
        return Stream.of(writes).allMatch(write -> add(write).stream().anyMatch(Written.class::isInstance))
                ? isMiscounted()
                : Optional.empty();
    }

    /** Whether the counter differs from the number of distinct writes; empty if it cannot be read. */
    Optional<Boolean> isMiscounted() {
        List<ReadOutcome> outcomes = new ArrayList<>();
        replicas.first.gateway().read(KEY, Call.within(STEP), outcomes::add);
        replicas.pass(STEP);
        return !outcomes.isEmpty() && outcomes.getFirst() instanceof Read(var value)
                ? value.map(found -> number(found.body()) != issued.size())
                : Optional.empty();
    }

    static long number(Body body) {
        return Long.parseLong(new String(body.value().array(), StandardCharsets.US_ASCII));
    }
}
