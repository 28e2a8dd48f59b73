package io.kadmos.simulation.checkers;

import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.NodeProfile;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.slot.placement.Shares;
import io.kadmos.dht.slot.placement.Targets;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.cluster.Cluster;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.cluster.MemberChange;
import io.kadmos.simulation.cluster.SimulatedNodes;
import io.kadmos.simulation.runtime.World;

/** Where the slots must be once the cluster is at rest, and what must hold for them there (protocol.md C12, C13). */
public final class PlacementInvariants {

    /** A slot that keeps moving does so at least once per {@code replace-after}. */
    private static final Duration QUIET = SimulatedNodes.SLOTS.replaceAfter().multipliedBy(5).dividedBy(2);
    private static final Duration UNTIL_REST = Duration.ofMinutes(5);

    private final World world;
    private final Cluster cluster;
    private final SimulationOptions options;
    private @Nullable Targets targets;

    public PlacementInvariants(World world, Cluster cluster, SimulationOptions options) {
        this.world = world;
        this.cluster = cluster;
        this.options = options;
    }

    /** The members that each slot must have with the machines that are present, nearest first. */
    public Function<Slot, List<Member>> expected() {
        if (isBalanced()) {
            Shares shares = shares();
            targets = targets != null && targets.shares().equals(shares) ? targets : new Targets(shares);
            return targets::of;
        }
        return slot -> cluster.present().stream().map(Machine::member)
                .sorted(Comparator.comparing(Member::node, options.slots().point(slot).nearestFirst()))
                .limit(options.copies()).toList();
    }

    /** Checks the balance and the zones of a settled cluster, without relying on the placement function. */
    public void checkAtRest() {
        if (!isBalanced()) {
            return;
        }
        List<List<Member>> placed = slots().map(slot -> cluster.configurations(slot).getFirst().members()).toList();
        Shares shares = shares();
        for (Machine machine : cluster.present()) {
            long held = placed.stream().filter(members -> members.contains(machine.member())).count();
            double fair = shares.fair(machine.member());
            if (held > Math.max(1.10 * fair, Math.ceil(fair))) {
                world.findings().add("node-" + machine.index() + " holds " + held + " slots; fair are " + fair);
            }
        }
        Collection<String> zones = zones().values();
        if (!zones.contains("") && zones.stream().distinct().count() >= options.copies()) {
            placed.stream().filter(members -> mostInOneZone(members) > 1).findFirst()
                    .ifPresent(members -> world.findings().add("a slot has two copies in one zone: " + members));
        }
    }

    /** The greatest number of these members in one zone. Machines that have left do not count. */
    public long mostInOneZone(List<Member> members) {
        Map<Member, String> zones = zones();
        List<String> used = members.stream().filter(zones::containsKey).map(zones::get).toList();
        return used.stream().mapToLong(zone -> Collections.frequency(used, zone)).max().orElse(0);
    }

    /** Advances time until no slot has changed its members for a long time. Reports a finding if that never happens. */
    public void awaitRest() {
        long began = world.scheduler().nowNanos();
        long quietFrom = began;
        while (world.findings().isEmpty() && world.scheduler().nowNanos() < quietFrom + QUIET.toNanos()) {
            world.scheduler().runUntil(quietFrom + QUIET.toNanos());
            quietFrom = world.changes().stream().filter(PlacementInvariants::movesSlots)
                    .mapToLong(MemberChange::atNanos).reduce(began, Math::max);
            if (quietFrom - began > UNTIL_REST.toNanos()) {
                world.findings().add("slots still move " + UNTIL_REST + " after the last change of the network");
            }
        }
    }

    private static boolean movesSlots(MemberChange each) {
        return each.end().decided() > 0 && each.end().reason() != NodeEvent.ReconfigurationReason.TOMBSTONES;
    }

    private Stream<Slot> slots() {
        return IntStream.range(0, options.slots().count()).mapToObj(Slot::new);
    }

    private boolean isBalanced() {
        return cluster.present().stream().map(cluster.nodes()::profile)
                .allMatch(profile -> profile.rule() == NodeProfile.Rule.BALANCED);
    }

    /** Machines without a zone are left out while they hold no slot and three zones can hold all copies. */
    private Shares shares() {
        Map<Member, String> all = zones();
        Map<Member, String> labelled = new HashMap<>(all);
        labelled.values().removeIf(String::isEmpty);
        boolean areLeftOut = labelled.size() < all.size() && labelled.size() >= options.copies()
                && Set.copyOf(labelled.values()).size() >= 3
                && slots().flatMap(slot -> cluster.configurations(slot).stream().limit(1))
                        .flatMap(latest -> latest.members().stream()).noneMatch(member -> "".equals(all.get(member)));
        return new Shares(areLeftOut ? labelled : all, options.copies(), options.slots());
    }

    private Map<Member, String> zones() {
        return cluster.present().stream().collect(Collectors.toMap(Machine::member,
                machine -> Objects.requireNonNullElse(cluster.nodes().profile(machine).zone(), "")));
    }
}
