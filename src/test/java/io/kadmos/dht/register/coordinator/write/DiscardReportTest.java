package io.kadmos.dht.register.coordinator.write;

import static io.kadmos.dht.register.ThreeReplicaFixture.KEY;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.dht.register.ThreeReplicaFixture;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;

/** Tests which writes report that an absent row has outranked a value of an older epoch (protocol.md R6). */
class DiscardReportTest {

    private static final Body BODY = Samples.body("new");

    @Test
    void aPlainPutReportsNothing() {
        assertThat(reportsOf(Conditions.NONE, new Effect.Put(BODY, null))).isZero();
    }

    @Test
    void aPlainDeleteReportsNothing() {
        assertThat(reportsOf(Conditions.NONE, new Effect.Delete())).isZero();
    }

    @Test
    void aConditionalWriteReportsTheValue() {
        Conditions isAbsent = Conditions.NONE.andUnchanged(Optional.empty());

        assertThat(reportsOf(isAbsent, new Effect.Put(BODY, null))).isOne();
        assertThat(reportsOf(isAbsent, new Effect.Delete())).isOne();
    }

    @Test
    void anUpdateReportsTheValue() {
        assertThat(reportsOf(Conditions.NONE, new Effect.Update(_ -> new Mutation.Next.Value(BODY), null))).isOne();
    }

    private static long reportsOf(Conditions conditions, Effect effect) {
        ThreeReplicaFixture trio = new ThreeReplicaFixture();
        trio.first.hold(KEY, trio.value(1));
        trio.beginSecondEpoch();
        List<WriteOutcome> outcomes = new ArrayList<>();

        trio.first.gateway().write(KEY, new Mutation(OpId.once(1), conditions, effect),
                Call.within(Duration.ofSeconds(1)), outcomes::add);
        trio.pass(Duration.ofSeconds(1));

        assertThat(outcomes).singleElement().isInstanceOf(Written.class);
        return trio.first.events.stream().filter(NodeEvent.ValueDiscarded.class::isInstance).count();
    }
}
