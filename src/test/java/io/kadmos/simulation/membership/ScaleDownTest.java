package io.kadmos.simulation.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import io.kadmos.simulation.scenarios.RetryScenarios;
import io.kadmos.simulation.script.Ending;

/** A drain while clients write (protocol.md R12, T13). */
@Tag("long")
class ScaleDownTest {

    static LongStream seeds() {
        return LongStream.rangeClosed(1, 40);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aWriteOfANewKeyIsAppliedOnceWithAtMostOneRetry(long seed) {
        assertThat(RetryScenarios.createdAcrossEpochs(seed, 1)).isEqualTo(Ending.HELD);
    }

    @Test
    void mostDrainsNeedNoRetryBecauseTheGatewayResolvesTheWrite() {
        assertThat(seeds().limit(5).mapToObj(seed -> RetryScenarios.createdAcrossEpochs(seed, 0)))
                .filteredOn(Ending.HELD::equals).hasSizeGreaterThan(2);
    }
}
