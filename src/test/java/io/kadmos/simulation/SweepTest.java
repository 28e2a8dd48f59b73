package io.kadmos.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.dht.register.Written;

/** Values that have expired go soon, however many they are, though no client asks for them (protocol.md G5). */
class SweepTest {

    private static final Duration TIME_TO_LIVE = Duration.ofSeconds(10);
    private static final Duration SOON = SimulatedNodes.SWEEP_INTERVAL.plusSeconds(1);

    private final Scenario three = new Scenario(SimulationOptions.calm(7, 3));

    @AfterEach
    void nothingWasFound() {
        assertThat(three.world().findings().all()).isEmpty();
    }

    @Test
    void oneSweepBuriesThousands() {
        List<Key> keys = lease(2_000);
        three.pass(TIME_TO_LIVE.plus(SOON));
        assertThat(unburied(keys)).isZero();
    }

    @Test
    void noValueWaitsForTheTurnOfAMemberThatIsGone() {
        List<Key> keys = lease(50);
        three.machine(2).crash();
        three.pass(TIME_TO_LIVE.plus(SOON));
        assertThat(unburied(keys)).isZero();
    }

    /** Nobody suspects a member whose clock is wrong, and it sweeps nothing. */
    @Test
    void valuesThatWaitForAnotherMemberHoldUpNoOthers() {
        List<Key> keys = lease(1_000);
        three.machine(2).stepClock(Duration.ofHours(-3));
        three.pass(TIME_TO_LIVE.plus(SOON));
        assertThat(unburied(keys.stream().filter(key -> !isNearest(three.machine(2), key)).toList())).isZero();

        three.pass(Duration.ofSeconds(30));
        assertThat(unburied(keys)).isZero();
    }

    private boolean isNearest(Machine machine, Key key) {
        return three.cluster().configurations(SimulationOptions.FEW_SLOTS.slotOf(key.id())).getFirst().members()
                .getFirst().equals(machine.member());
    }

    private List<Key> lease(int count) {
        List<Key> keys = IntStream.range(0, count).mapToObj(i -> Key.of("session-" + i)).toList();
        for (Key key : keys) {
            assertThat(three.write(0, key.text(), three.mutation(new Effect.Put(Scenario.body("x"), TIME_TO_LIVE))))
                    .isInstanceOf(Written.class);
        }
        return keys;
    }

    private long unburied(List<Key> keys) {
        return keys.stream().filter(key -> three.cluster().durable(three.machine(0), key)
                .filter(record -> !record.outline().tombstone()).isPresent()).count();
    }
}
