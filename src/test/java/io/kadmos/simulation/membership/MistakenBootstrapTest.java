package io.kadmos.simulation.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.node.Readiness;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.RecoveryOrder;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.dht.status.SlotActivity;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Cluster;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.script.Scenario;

/** A node that is alone in its cluster serves no keys while another cluster claims it (protocol.md W19). */
final class MistakenBootstrapTest {

    private static final Call CALL = Call.within(Scenario.TIMEOUT);
    private static final Key KEY = Key.of("key");
    private static final NotApplied REFUSAL = new NotApplied(NotApplied.Reason.OTHER_CLUSTER);

    private final Scenario scenario = new Scenario(1, 3);
    private final Machine alone = loneNode(scenario);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refusesKeysButAllowsABackupUntilTheOtherClusterHasGone(boolean haveOthersRestarted) {
        scenario.machine(0).crash();
        if (haveOthersRestarted) {
            List.of(1, 2).forEach(other -> scenario.machine(other).crash());
            List.of(1, 2).forEach(other -> scenario.cluster().boot(scenario.machine(other)));
            scenario.pass(Duration.ofSeconds(10));
        }
        alone.boot(scenario.machine(0).endpoint());

        for (int minute = 0; minute < 4; minute++) {
            scenario.pass(Duration.ofSeconds(70));
            assertThat(reason()).isEqualTo(Readiness.Reason.OTHER_CLUSTER);
        }
        assertThat(put()).isEqualTo(REFUSAL);
        assertThat(scenario.join(node().get(KEY, Consistency.LINEARIZABLE, CALL))).isEqualTo(REFUSAL);
        assertThat(scenario.join(node().getForBackup(KEY, CALL))).isInstanceOf(Read.class);
        assertThat(scenario.join(node().snapshot(CALL))).isPresent();

        List.of(1, 2).forEach(other -> scenario.machine(other).crash());
        scenario.pass(Duration.ofMinutes(3));
        assertServes();
    }

    /** The new node has the first member as its only seed, as {@code init --add} of version 0.10.0 writes it. */
    @Test
    void keepsRefusingKeysWhenANewNodeHasItAsItsOnlySeed() {
        Cluster mistaken = new Cluster(scenario.world(), SimulationOptions.calm(1, 1).withSpares(3, 1), 2);
        Machine first = mistaken.machine(0);
        scenario.machine(0).crash();
        first.boot(scenario.machine(0).endpoint());
        scenario.pass(Duration.ofSeconds(70));
        Node node = first.node().orElseThrow();
        assertThat(scenario.join(node.readiness()).reason()).isEqualTo(Readiness.Reason.OTHER_CLUSTER);

        mistaken.boot(mistaken.machine(3));
        scenario.pass(Duration.ofSeconds(70));

        assertThat(scenario.join(node.write(KEY, scenario.mutation(new Effect.Put(Scenario.body("v"), null)), CALL)))
                .isEqualTo(REFUSAL);
    }

    @Test
    void keepsServingBesideOneStranger() {
        scenario.machine(0).crash();
        scenario.machine(1).crash();
        alone.boot(scenario.machine(0).endpoint());
        scenario.pass(Duration.ofMinutes(2));

        assertServes();
    }

    @Test
    void keepsServingAtTheAddressOfAMemberWithAnotherName() {
        scenario.machine(1).crash();
        alone.boot(scenario.machine(1).endpoint());
        scenario.pass(Duration.ofMinutes(2));

        assertServes();
    }

    @Test
    void servesAtTheAddressOfAMemberThatWasDrained() {
        Scenario four = new Scenario(SimulationOptions.calm(1, 4));
        drain(four, 0);
        Machine wiped = loneNode(four);
        wiped.boot(four.machine(0).endpoint());

        for (int check = 0; check < 30; check++) {
            four.pass(Duration.ofSeconds(10));
            assertThat(reason(four, wiped)).isEqualTo(Readiness.Reason.READY);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void refusesKeysAtTheAddressOfAMemberThatWasReplacedWithoutADrain(boolean isForced) {
        Scenario four = new Scenario(SimulationOptions.calm(1, 4));
        four.machine(0).crash();
        four.pass(Duration.ofSeconds(10));
        if (isForced) {
            four.join(four.machine(1).node().orElseThrow()
                    .recover(new RecoveryOrder(Set.of(four.machine(0).member()), RecoveryOrder.Intent.FORCE_REMOVE)));
        }
        four.pass(Duration.ofMinutes(3));
        assertThat(knownSlots(four, four.machine(1).node().orElseThrow()))
                .noneMatch(slot -> slot.current().contains(four.machine(0).member()));
        Machine wiped = loneNode(four);
        wiped.boot(four.machine(0).endpoint());

        for (int check = 0; check < 4; check++) {
            four.pass(Duration.ofSeconds(70));
            assertThat(reason(four, wiped)).isEqualTo(Readiness.Reason.OTHER_CLUSTER);
        }
    }

    /** Each case leaves only one kind of evidence of the second member. */
    @ParameterizedTest
    @CsvSource({"1, 2, true", "1, 1, false", "2, 1, true"})
    void theLastNodeOfADrainedClusterKeepsServingAlsoAfterARestart(int initialMembers, int copies,
            boolean areEpochsRenewed) {
        Cluster shrunk = new Cluster(scenario.world(),
                SimulationOptions.calm(1, initialMembers).withSpares(2 - initialMembers, copies), 2);
        Machine last = shrunk.machine(0);
        shrunk.machines().forEach(shrunk::boot);
        scenario.pass(Duration.ofSeconds(30));
        shrunk.machine(1).drain(shrunk.machine(1)::crash);
        scenario.pass(Duration.ofSeconds(30));
        assertThat(shrunk.machine(1).isUp()).isFalse();
        if (areEpochsRenewed) {
            renewAllEpochs(last);
        }

        last.crash();
        scenario.machine(0).crash();
        last.boot(scenario.machine(0).endpoint());
        scenario.pass(Duration.ofSeconds(70));

        assertThat(reason(scenario, last)).isEqualTo(Readiness.Reason.READY);
    }

    /** Tombstones make every slot begin a new epoch, whose previous members are the present ones (protocol.md G4). */
    private void renewAllEpochs(Machine machine) {
        Node node = machine.node().orElseThrow();
        List<ConfigurationTransition> before = knownSlots(scenario, node);
        for (int i = 0; i < 200; i++) {
            scenario.join(node.write(Key.of("key-" + i), scenario.mutation(new Effect.Delete()), CALL));
        }
        scenario.pass(Duration.ofMinutes(3));
        assertThat(knownSlots(scenario, node)).zipSatisfy(before,
                (now, then) -> assertThat(now.current().epoch()).isGreaterThan(then.current().epoch()));
    }

    private static List<ConfigurationTransition> knownSlots(Scenario nodes, Node node) {
        return nodes.join(node.slotActivity(Set.of(), CALL)).stream().map(SlotActivity::transition).toList();
    }

    private static void drain(Scenario nodes, int machine) {
        nodes.machine(machine).drain(nodes.machine(machine)::crash);
        nodes.until(() -> !nodes.machine(machine).isUp());
    }

    /** A machine with the name of the first member, which bootstraps a cluster of its own. */
    private static Machine loneNode(Scenario beside) {
        return new Cluster(beside.world(), SimulationOptions.calm(1, 1), 1).machine(0);
    }

    private static Readiness.Reason reason(Scenario nodes, Machine machine) {
        return nodes.join(machine.node().orElseThrow().readiness()).reason();
    }

    private void assertServes() {
        assertThat(reason()).isEqualTo(Readiness.Reason.READY);
        assertThat(put()).isInstanceOf(Written.class);
    }

    private Readiness.Reason reason() {
        return reason(scenario, alone);
    }

    private WriteOutcome put() {
        return scenario.join(node().write(KEY, scenario.mutation(new Effect.Put(Scenario.body("v"), null)), CALL));
    }

    private Node node() {
        return alone.node().orElseThrow();
    }
}
