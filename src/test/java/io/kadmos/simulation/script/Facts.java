package io.kadmos.simulation.script;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Readiness;
import io.kadmos.dht.record.SlotState;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.storage.DurableRows;
import io.kadmos.simulation.runtime.RowName;

/** The conditions that scripted scenarios wait for: machine states, and what disks store for the scenario's key. */
public final class Facts {

    private Facts() {}

    public static Fact isServing(int machine) {
        return new Fact("node-" + machine + " takes requests", script -> script.machine(machine).isServing());
    }

    public static Fact isReady(int machine) {
        return new Fact("node-" + machine + " is ready", script -> {
            script.machine(machine).askReadiness();
            return script.machine(machine).isReady();
        });
    }

    /** The node on a machine gives this reason for not being ready. */
    public static Fact says(int machine, Readiness.Reason reason) {
        return new Fact("node-" + machine + " says " + reason.code(), script -> {
            script.machine(machine).askReadiness();
            return script.machine(machine).says(reason);
        });
    }

    /** A machine has left permanently, and every slot is settled on the remaining machines. */
    public static Fact hasLeft(int machine) {
        return new Fact("node-" + machine + " has left", script -> script.machine(machine).hasDeparted())
                .and(isSettled());
    }

    public static Fact isSettled() {
        return new Fact("every slot is at home", script -> script.cluster().isSettled());
    }

    /** The other disks know enough about a machine's disk to detect a rollback to its snapshot. */
    public static Fact mayRollBack(int machine) {
        return new Fact("the disk of node-" + machine + " may be put back",
                script -> script.cluster().mayRollBack(script.machine(machine)));
    }

    /** This is the latest epoch of the key's slot that is known to any disk. */
    public static Fact hasBegun(int epoch) {
        return new Fact("epoch " + epoch + " is the newest",
                script -> script.cluster().configurations(script.slot()).getFirst().epoch() == epoch);
    }

    public static Fact isActive(int machine, int epoch) {
        return new Fact("node-" + machine + " is active in epoch " + epoch,
                script -> state(script, machine).filter(state -> state.isActiveIn(epoch)).isPresent());
    }

    public static Fact areActive(List<Integer> machines, int epoch) {
        return machines.stream().map(machine -> isActive(machine, epoch)).reduce(Fact::and).orElseThrow();
    }

    /** A machine has accepted a decree, and does not yet know that the decree is chosen. */
    public static Fact hasAccepted(int machine) {
        return new Fact("node-" + machine + " has accepted the next members",
                script -> state(script, machine).map(SlotState::accepted).isPresent());
    }

    /** A machine has accepted a decree that includes the joining replica, and does not yet know that it is chosen. */
    public static Fact hasAccepted(int machine, int joiner) {
        return new Fact("node-" + machine + " has accepted node-" + joiner + " as a next member",
                script -> state(script, machine).map(SlotState::accepted)
                        .filter(decree -> decree.members().contains(script.machine(joiner).member())).isPresent());
    }

    /** A row of the key is durable on a machine. */
    public static Fact holds(int machine) {
        return new Fact("node-" + machine + " holds the key", script -> durable(script, machine).isPresent());
    }

    /** A row of the key with this value is durable on a machine. */
    public static Fact holds(int machine, String value) {
        return new Fact("node-" + machine + " holds " + value,
                script -> durable(script, machine).filter(row -> has(row, value)).isPresent());
    }

    /** A row of the key is durable on each of these machines. */
    public static Fact hold(List<Integer> machines) {
        return machines.stream().map(Facts::holds).reduce(Fact::and).orElseThrow();
    }

    /** A row of the key is durable on each of these machines and on no other one. */
    public static Fact onlyHold(List<Integer> machines) {
        return new Fact("the machines " + machines + " and no other ones hold the key",
                script -> script.nearest().stream().filter(machine -> durable(script, machine).isPresent()).sorted()
                        .toList().equals(machines.stream().sorted().toList()));
    }

    public static Fact isCorrupt(int machine) {
        return new Fact("the key's row on node-" + machine + " is damaged",
                script -> script.cluster().isCorrupt(script.machine(machine), Key.of(script.key())));
    }

    /** A process has written a row of the key, durably or not. */
    public static Fact hasWritten(int machine) {
        return new Fact("node-" + machine + " has written the key",
                script -> script.machine(machine).disk().visible().containsKey(row(script)));
    }

    /** A process has written a row of the key with this value, durably or not. */
    public static Fact hasWritten(int machine, String value) {
        return new Fact("node-" + machine + " has written " + value, script -> row(script)
                .recordIn(script.machine(machine).disk().visible()).filter(record -> has(record, value)).isPresent());
    }

    private static Optional<SlotState> state(ScriptedScenario script, int machine) {
        return script.cluster().state(script.machine(machine), script.slot());
    }

    private static Optional<StoredRecord> durable(ScriptedScenario script, int machine) {
        return script.cluster().durable(script.machine(machine), Key.of(script.key()));
    }

    private static RowName row(ScriptedScenario script) {
        return new RowName(DurableRows.nameOf(script.slot(), Key.of(script.key())));
    }

    private static boolean has(StoredRecord row, String value) {
        return new String(row.body().value().array(), StandardCharsets.UTF_8).equals(value);
    }
}
