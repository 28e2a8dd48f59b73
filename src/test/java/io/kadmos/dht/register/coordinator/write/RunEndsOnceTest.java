package io.kadmos.dht.register.coordinator.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.register.ThreeReplicaFixture;
import io.kadmos.dht.register.coordinator.round.Deadline;
import io.kadmos.dht.register.coordinator.write.ProposalRun.Ending;

class RunEndsOnceTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final ThreeReplicaFixture trio = new ThreeReplicaFixture();
    private final List<Ending> endings = new ArrayList<>();
    private final ProposalRun run = new ProposalRun(trio.first.gateway().gateway(), ThreeReplicaFixture.KEY,
            new IdentityOperation(), Deadline.of(Call.within(TIMEOUT), trio), endings::add);

    @BeforeEach
    void runToTheEnd() {
        run.start();
        trio.pass(TIMEOUT);
        assertThat(endings).singleElement().isInstanceOf(Ending.Succeeded.class);
    }

    @Test
    void reportsNoSecondResult() {
        assertThatIllegalStateException().isThrownBy(() -> run.end(new Ending.Uncertain()));
        assertThat(endings).hasSize(1);
    }

    @Test
    void startsNoRoundAfterItsResult() {
        assertThatIllegalStateException().isThrownBy(run::attempt).withMessageContaining("no round starts");
    }
}
