package io.kadmos.simulation.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.register.AccessOutcome;
import io.kadmos.simulation.checkers.AccessChecker;
import io.kadmos.simulation.script.Ending;

/** Tests that overload ends: after each {@link Disturbance}, 99% of the requests succeed again within 15 s. */
@Tag("long")
class OverloadTest {

    @Test
    void fiveNodesRecoverFromEveryDisturbance() {
        assertThat(OverloadScenarios.recovery(1, Capacity.OF_5, Disturbance.values())).isEqualTo(Ending.HELD);
    }

    @Test
    void aRevocationSucceedsUnderTwiceTheLoadThatTheNodesCanServe() {
        LoadedCluster nodes = Capacity.OF_5.boot(1);
        AccessChecker checker = new AccessChecker(Assertions::fail);
        nodes.load().rate(2 * Capacity.OF_5.total());
        nodes.pass(5);

        var revocation = checker.revoke(nodes.cluster().machine(0), 1);
        nodes.until("the revocation ends", revocation::isDone);
        var requests = nodes.cluster().present().stream().map(checker::request).toList();
        nodes.finish();

        assertThat(revocation).isCompletedWithValue(AccessOutcome.IN_FORCE);
        assertThat(requests).allSatisfy(request -> assertThat(request).isCompletedWithValue(true));
    }

    @Test
    @Tag("extended")
    void twentyNodesRecoverFromEveryDisturbance() {
        assertThat(OverloadScenarios.recovery(1, Capacity.OF_20, Disturbance.values())).isEqualTo(Ending.HELD);
    }

    @Test
    @Tag("search")
    void sixtyNodesRecoverFromEveryDisturbance() {
        assertThat(OverloadScenarios.recovery(1, Capacity.OF_60, Disturbance.values())).isEqualTo(Ending.HELD);
    }
}
