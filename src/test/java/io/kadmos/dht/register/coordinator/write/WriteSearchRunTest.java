package io.kadmos.dht.register.coordinator.write;

import static io.kadmos.dht.register.ThreeReplicaFixture.KEY;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.record.WriteHistory;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.ThreeReplicaFixture;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.WriteSearch;
import io.kadmos.dht.register.Written;
import io.kadmos.dht.register.coordinator.RegisterClient;

/** Tests the search for a keyed write (protocol.md R19). */
class WriteSearchRunTest {

    private static final Call CALL = Call.within(Duration.ofSeconds(1));
    private static final OpId KEYED = new OpId(3, 4);

    private final ThreeReplicaFixture trio = new ThreeReplicaFixture();
    private final RegisterClient gateway = trio.first.gateway();

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2 * WriteHistory.REMEMBERED})
    void findsOnlyTheAppliedWriteAndStoresNothing(int laterWrites) {
        assertThat(search(KEYED)).isEqualTo(new WriteSearch.Absent());
        put(KEYED);
        for (int i = 0; i < laterWrites; i++) {
            put(OpId.once(i));
        }
        trio.members.forEach(member -> member.asked.clear());

        assertThat(search(KEYED)).isEqualTo(new WriteSearch.Found());
        assertThat(search(new OpId(3, 5))).isEqualTo(new WriteSearch.Absent());
        assertThat(trio.members).flatMap(member -> member.asked).hasOnlyElementsOfType(Request.Query.class);
    }

    @Test
    void failsWithoutAQuorum() {
        put(KEYED);
        List.of(trio.second, trio.third).forEach(member -> member.refused.add(Request.Query.class));

        assertThat(search(KEYED)).isInstanceOf(WriteSearch.Failed.class);
    }

    private void put(OpId op) {
        List<WriteOutcome> outcomes = new ArrayList<>();
        gateway.write(KEY, new Mutation(op, Conditions.NONE, new Mutation.Effect.Put(Samples.body("v"), null)), CALL,
                outcomes::add);
        trio.pass(CALL.timeout());
        assertThat(outcomes).singleElement().isInstanceOf(Written.class);
    }

    private WriteSearch search(OpId op) {
        List<WriteSearch> results = new ArrayList<>();
        gateway.searchWrite(KEY, op, CALL, results::add);
        trio.pass(CALL.timeout().multipliedBy(2));
        assertThat(results).hasSize(1);
        return results.getFirst();
    }
}
