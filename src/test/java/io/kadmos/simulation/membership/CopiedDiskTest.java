package io.kadmos.simulation.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import io.kadmos.dht.node.Readiness.Reason;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.mutants.Shape;
import io.kadmos.simulation.script.Ending;
import io.kadmos.simulation.script.Scenario;

/** Tests that at most one process votes when a data directory is copied and both run (protocol.md B8). */
@Tag("long")
class CopiedDiskTest {

    private final Scenario three = new Scenario(1, 3);
    private final Machine original = three.machine(0);
    private final Machine copy = three.cluster().copy(original, 2);

    @Test
    void theCopyServesNothingAndBothSayWhy() {
        copy.boot(copy.endpoint());
        untilTheCopySays(Reason.DUPLICATE_DISK);
        assertThat(copy.toString()).contains(original.endpoint().toString());
        three.until(() -> {
            original.askReadiness();
            return original.isReady() && original.toString().contains(copy.endpoint().toString());
        });
    }

    @Test
    void theOriginalIsTheNodeAgainAfterARestart() {
        copy.boot(copy.endpoint());
        untilTheCopySays(Reason.DUPLICATE_DISK);
        original.crash();
        three.pass(Duration.ofSeconds(10));
        original.boot(original.endpoint());
        three.until(() -> {
            original.askReadiness();
            return original.isReady();
        });
    }

    /** The copy lacks what the original wrote after the copy was made. */
    @Test
    void theCopyDoesNotTakeThePlaceOfAnOriginalThatContinued() {
        startTheCopyAfterTheOriginalWentOn();
        untilTheCopySays(Reason.ROLLED_BACK);
    }

    @Test
    void aDiskThatIsNotTrustedMakesNoMajority() {
        startTheCopyAfterTheOriginalWentOn();
        untilTheCopySays(Reason.ROLLED_BACK);
        three.machine(2).crash();
        three.pass(Duration.ofSeconds(15));
        three.machine(1).askReadiness();
        three.pass(Duration.ofMillis(10));
        assertThat(three.machine(1).says(Reason.ISOLATED)).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"COPIED_WHILE_IT_RUNS", "REPLACED_BY_A_COPY"})
    void noClientIsAnsweredByBoth(Shape script) {
        assertThat(script.ending(2)).isEqualTo(Ending.HELD);
    }

    private void startTheCopyAfterTheOriginalWentOn() {
        three.put(0, "key", "later than the copy");
        three.pass(Duration.ofSeconds(10));
        original.crash();
        copy.boot(copy.endpoint());
    }

    private void untilTheCopySays(Reason reason) {
        three.until(() -> {
            copy.askReadiness();
            return copy.says(reason);
        });
    }
}
