package io.kadmos.dht.register.coordinator.round;

import static io.kadmos.dht.register.coordinator.ScriptedGateway.CALL;
import static io.kadmos.dht.register.coordinator.ScriptedGateway.EXPIRED;
import static io.kadmos.dht.register.coordinator.ScriptedGateway.KEY;
import static io.kadmos.dht.register.coordinator.ScriptedGateway.NOTHING;
import static io.kadmos.dht.register.coordinator.ScriptedGateway.current;
import static io.kadmos.dht.register.coordinator.ScriptedGateway.promised;
import static io.kadmos.dht.register.coordinator.write.Samples.A;
import static io.kadmos.dht.register.coordinator.write.Samples.B;
import static io.kadmos.dht.register.coordinator.write.Samples.C;
import static io.kadmos.dht.register.coordinator.write.Samples.EPOCH;
import static io.kadmos.dht.register.coordinator.write.Samples.held;
import static io.kadmos.dht.register.coordinator.write.Samples.record;
import static io.kadmos.dht.register.coordinator.write.Samples.version;
import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.message.Response.WrongEpoch;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Explanation;
import io.kadmos.dht.register.Explanation.Reply;
import io.kadmos.dht.register.coordinator.ScriptedGateway;

class RoundLogTest {

    private final ScriptedGateway gateway = ScriptedGateway.bootstrapped();
    private final List<Explanation> reported = new ArrayList<>();

    @Test
    void anExplanationListsEachResponseWithItsTime() {
        ReplicaValue value = held(record(2, "v"));
        gateway.registers.explain(KEY, CALL, reported::add);
        gateway.reply(NOTHING, A);
        gateway.pass(ofMillis(3));
        gateway.reply(current(value), B, C);
        Optional<Version> found = Optional.of(version(2));
        List<Reply> replies = List.of(new Reply(A, "nothing", Optional.empty(), Duration.ZERO),
                new Reply(B, "value", found, ofMillis(3)), new Reply(C, "value", found, ofMillis(3)));
        assertThat(reported).containsExactly(new Explanation(value.read(), found, ofMillis(3),
                List.of(new Explanation.Round(NodeEvent.Phase.QUERY, replies))));
        assertThat(gateway.rounds()).containsExactly("QUERY SUCCEEDED");
    }

    @Test
    void anExplanationHasTheIdentityRoundOfItsRead() {
        gateway.registers.explain(KEY, CALL, reported::add);
        gateway.reply(current(held(EXPIRED)), A, B);
        gateway.grant(promised(held(EXPIRED)));
        assertThat(reported.getFirst().rounds()).flatMap(Explanation.Round::replies).map(Reply::outcome)
                .containsExactly("value", "value", "promised", "promised", "accepted", "accepted");
    }

    @Test
    void allRoundsAreCountedAndOnlyTheFirstAreExplained() {
        gateway.registers.explain(KEY, CALL, reported::add);
        for (int i = 1; i <= RoundLog.MAX_ROUNDS; i++) {
            gateway.reply(new WrongEpoch(new ConfigurationTransition(null, new Configuration(EPOCH + i, List.of(A)))),
                    A);
        }
        gateway.reply(NOTHING, A);
        assertThat(reported.getFirst().rounds()).hasSize(RoundLog.MAX_ROUNDS);
        assertThat(gateway.rounds()).hasSize(RoundLog.MAX_ROUNDS + 1);
    }
}
