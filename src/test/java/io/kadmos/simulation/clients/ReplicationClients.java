package io.kadmos.simulation.clients;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Cluster;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.runtime.World;

/**
 * An operator who runs one replication check after another, each poll through any node (protocol.md R35). When a check
 * succeeds, every record that a quorum held at its start, or a later one, must be durable on all members.
 */
public final class ReplicationClients {

    private static final long POLL_NANOS = 100_000_000;
    private static final Call CALL = Call.within(Duration.ofSeconds(1));

    private final World world;
    private final Cluster cluster;
    private final Workload workload;
    private final SimulationOptions options;
    private final RandomGenerator random;
    private boolean isActive;
    private boolean isWanted;
    private int succeeded;

    private record Chosen(Key key, Configuration configuration, Ballot ballot) {}

    public ReplicationClients(World world, Cluster cluster, Workload workload, SimulationOptions options) {
        this.world = world;
        this.cluster = cluster;
        this.workload = workload;
        this.options = options;
        this.random = new SplittableRandom(options.seed() ^ 0x636865636bL);
        // A check repairs replicas early, which would hide other mistakes in every run.
        this.isWanted = random.nextInt(5) == 0 && options.slots().equals(SimulationOptions.FEW_SLOTS);
    }

    public void insist() {
        isWanted = true;
    }

    public void start() {
        isActive = isWanted;
        begin();
    }

    public void stop() {
        isActive = false;
    }

    private void begin() {
        if (isActive) {
            poll(Id.ZERO.randomWithPrefix(0, random), workload.keys().stream().flatMap(this::chosen).toList(),
                    succeeded);
        }
    }

    private Stream<Chosen> chosen(Key key) {
        Configuration newest = cluster.configurations(options.slots().slotOf(key.id())).getFirst();
        return cluster.members(key).stream().flatMap(machine -> cluster.durable(machine, key).stream())
                .map(StoredRecord::accepted).filter(ballot -> ballot.epoch() == newest.epoch())
                .sorted(Comparator.reverseOrder()).skip(newest.quorum() - 1L).limit(1)
                .map(ballot -> new Chosen(key, newest, ballot));
    }

    private void poll(Id check, List<Chosen> before, int number) {
        if (!isActive || number != succeeded) {
            return;
        }
        Machine through = cluster.machine(random.nextInt(cluster.machines().size()));
        if (through.isServing()) {
            var _ = through.node().orElseThrow().checkReplication(check, CALL).thenAccept(status -> {
                if (status.replicated() && number == succeeded) {
                    succeeded++;
                    workload.history().count("successful replication checks");
                    world.scheduler().after(0, () -> before.forEach(this::verify));
                    world.scheduler().after(random.nextLong(10 * POLL_NANOS), this::begin);
                }
            });
        }
        world.scheduler().after(POLL_NANOS, () -> poll(check, before, number));
    }

    /** The invariants of reconfigurations cover a slot that has a new epoch since the check began. */
    private void verify(Chosen chosen) {
        Key key = chosen.key();
        if (!cluster.configurations(options.slots().slotOf(key.id())).getFirst().equals(chosen.configuration())) {
            return;
        }
        for (Machine member : cluster.members(key)) {
            if (!cluster.isCorrupt(member, key) && cluster.durable(member, key)
                    .filter(record -> !record.accepted().isBelow(chosen.ballot())).isEmpty()) {
                world.findings().add(key, "reported as replicated, but node-" + member.index() + " lacks "
                        + chosen.ballot());
            }
        }
    }
}
