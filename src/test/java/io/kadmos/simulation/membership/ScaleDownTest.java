package io.kadmos.simulation.membership;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.simulation.scenarios.RetryScenarios;
import io.kadmos.simulation.script.Ending;

/** A drain while clients write (protocol.md R12, T13). */
class ScaleDownTest {

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aWriteOfANewKeyIsResolvedInTheNextEpoch(long seed) {
        assertThat(RetryScenarios.createdAcrossEpochs(seed)).isEqualTo(Ending.HELD);
    }
}
