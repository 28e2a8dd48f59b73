package io.kadmos.simulation.cluster;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;

import io.kadmos.dht.record.Feature;
import io.kadmos.dht.record.FeatureSet;
import io.kadmos.dht.record.NodeProfile;
import io.kadmos.dht.storage.DurableRows;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.faults.Fault;
import io.kadmos.simulation.runtime.RowName;
import io.kadmos.simulation.runtime.World;

/**
 * Decides which version and feature settings each process starts with. Most runs bootstrap a new cluster, which has all
 * features. A run with {@link Fault#TWO_VERSIONS} is an upgraded cluster in which every start may be an upgrade or a
 * downgrade, and in half of those runs the operator later opts in to large values.
 */
public final class Releases {

    private static final RowName BOOTSTRAP_RECORD = new RowName(DurableRows.nameOfBootstrapRecord());
    private static final RowName PERMANENT_FEATURES = new RowName(DurableRows.nameOfPermanentFeatures());
    private static final long LATEST_OPT_IN_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long BETWEEN_RESTARTS_NANOS = Duration.ofSeconds(1).toNanos();

    private final World world;
    private final Cluster cluster;
    private final SimulationOptions options;
    private final SplittableRandom random;
    private final Map<Integer, Release> chosen = new HashMap<>();
    private final Map<Machine, Release> started = new HashMap<>();
    private boolean hasOptedIn;
    private boolean isHealed;

    /** A version with its settings. */
    public enum Release {
        /** A version without features. */
        OLD,
        /** Version 0.6.0, as far as its features go. */
        WITHOUT_SLOT_PREFIXES,
        /** Version 0.9.0, as far as its features go. */
        WITHOUT_HIDDEN_TOMBSTONES,
        /** This version without any feature setting. */
        NEW,
        /** This version with large values, transactions and stored access. It requests slot prefixes in vain. */
        OPTED_IN;

        public NodeProfile profile() {
            return switch (this) {
                case OLD -> NodeProfile.NONE;
                case WITHOUT_SLOT_PREFIXES -> new NodeProfile(
                        FeatureSet.of(Feature.LARGE_VALUES, Feature.BALANCED_PLACEMENT, Feature.VALUE_FILES,
                                Feature.TRANSACTIONS, Feature.LEASE_GUARDS),
                        NodeProfile.DEFAULT.requested(), FeatureSet.NONE, null);
                case WITHOUT_HIDDEN_TOMBSTONES -> NodeProfile.DEFAULT.declining(Feature.HIDDEN_TOMBSTONES);
                case NEW -> NodeProfile.DEFAULT;
                case OPTED_IN -> NodeProfile.DEFAULT.requesting(Feature.LARGE_VALUES).requesting(Feature.TRANSACTIONS)
                        .requesting(Feature.STORED_ACCESS).requesting(Feature.SLOT_PREFIXES);
            };
        }
    }

    Releases(World world, Cluster cluster, SimulationOptions options) {
        this.world = world;
        this.cluster = cluster;
        this.options = options;
        this.random = new SplittableRandom(~options.seed());
    }

    /** Whether older versions could no longer open a machine's disk. */
    public static boolean hasNewFormat(Machine machine) {
        return machine.disk().visible().containsKey(PERMANENT_FEATURES)
                || machine.disk().visible().keySet().stream().anyMatch(RowName::isBody);
    }

    /** Makes all later starts of some machines use a release. */
    public void choose(Release release, int... machines) {
        for (int machine : machines) {
            chosen.put(machine, release);
        }
    }

    /** The release of a process that starts now. */
    public Release start(Machine machine) {
        Release release = chosen.containsKey(machine.index()) ? chosen.get(machine.index()) : draw(machine);
        started.put(machine, release);
        return release;
    }

    /** One initial member is old until the bootstrap, which makes the cluster an upgraded one. */
    private Release draw(Machine machine) {
        if (!options.has(Fault.TWO_VERSIONS)) {
            return Release.NEW;
        }
        if (hasOptedIn) {
            return Release.OPTED_IN;
        }
        checkFormats();
        boolean isBeforeBootstrap = machine.index() == 0 && !machine.disk().durable().containsKey(BOOTSTRAP_RECORD);
        return random.nextBoolean() && !isBeforeBootstrap ? Release.NEW : Release.OLD;
    }

    /** In some runs, schedules the opt-in: a rolling restart with the new setting. */
    public void start() {
        if (options.has(Fault.TWO_VERSIONS) && options.bootstrapsWithoutFaults() && random.nextBoolean()) {
            world.scheduler().after(random.nextLong(LATEST_OPT_IN_NANOS), () -> {
                if (!isHealed) {
                    checkFormats();
                    hasOptedIn = true;
                    world.timeline().add("the operator opts in to large values");
                    restartNext();
                }
            });
        }
    }

    private void restartNext() {
        cluster.present().stream().filter(machine -> !isHealed && isBehind(machine)).findFirst().ifPresent(machine -> {
            machine.crash();
            cluster.boot(machine);
            world.scheduler().after(BETWEEN_RESTARTS_NANOS, this::restartNext);
        });
    }

    private boolean isBehind(Machine machine) {
        return machine.isUp() && started.get(machine) != Release.OPTED_IN;
    }

    /** Stops the processes that an unfinished opt-in has not reached; healing starts them again. */
    public void heal() {
        isHealed = true;
        if (hasOptedIn) {
            cluster.present().stream().filter(this::isBehind).forEach(Machine::crash);
        }
    }

    /** Checks that an upgraded cluster can still be downgraded unless its operator has opted in. */
    public void checkFormats() {
        if (options.has(Fault.TWO_VERSIONS) && !hasOptedIn) {
            cluster.machines().stream().filter(machine -> hasNewFormat(machine) && !hasJoinedSecondCluster(machine))
                    .forEach(machine -> world.findings()
                            .add("node-" + machine.index() + " has changed its disk format without an opt-in"));
        }
    }

    /**
     * A blank disk that joins the second cluster gets the format of that cluster. The disk is replaced, but only when
     * the node reports the join, which a hung disk delays.
     */
    private boolean hasJoinedSecondCluster(Machine machine) {
        return options.has(Fault.SECOND_CLUSTER)
                && DurableRows.readBootstrapRecord(machine.disk().visible().get(BOOTSTRAP_RECORD))
                        .filter(stored -> !stored.clusterId().equals(cluster.bootstrapRecord().clusterId()))
                        .isPresent();
    }
}
