package io.kadmos.dht.register.coordinator.round;

import static io.kadmos.dht.register.coordinator.ScriptedGateway.CALL;
import static io.kadmos.dht.register.coordinator.ScriptedGateway.OVERDUE;
import static io.kadmos.dht.register.coordinator.write.Samples.A;
import static io.kadmos.dht.register.coordinator.write.Samples.B;
import static io.kadmos.dht.register.coordinator.write.Samples.CONFIGURATION;
import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.register.coordinator.ScriptedGateway;

class PreferredMembersTest {

    private final ScriptedGateway gateway = ScriptedGateway.bootstrapped();
    private final PreferredMembers members = gateway.context.members();

    @Test
    void aResponseIsOverdueAfterItsUsualTimeOrAQuarterOfTheTimeThatIsLeft() {
        Deadline deadline = gateway.deadline();
        assertThat(members.hedgeDelay(CONFIGURATION)).isEqualTo(OVERDUE);
        assertThat(members.hedgeDelay(List.of(A, B), deadline)).isEqualTo(OVERDUE);
        gateway.pass(CALL.timeout().minusMillis(100));
        assertThat(members.hedgeDelay(List.of(A, B), deadline)).isEqualTo(ofMillis(25));
    }
}
