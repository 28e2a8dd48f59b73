package io.kadmos.dht.slot.placement;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotSpace;

/** Tests the placement function with the node names of a StatefulSet, and prints the figures of the manual. */
class TargetsTest {

    private static final int COPIES = 3;
    private static final int NAMES = 20;
    private static final SlotSpace SLOTS = SlotSpace.DEFAULT;

    @ParameterizedTest
    @ValueSource(ints = {3, 4, 5, 6, 7, 9, 12, 25, 50, 100})
    void noZoneHasTwoCopiesAndNoNodeExceedsItsBound(int nodes) {
        Targets targets = targets("kadmos", nodes, 3);
        assertThat(placed(targets)).allSatisfy(
                members -> assertThat(members.stream().map(targets.shares()::zone).distinct()).hasSize(COPIES));
        Map<Member, Long> loads = loads(targets);
        loads.forEach((member, load) -> assertThat((double) load)
                .isLessThanOrEqualTo(1.10 * targets.shares().fair(member)));
        System.out.printf("%d nodes: fullest / mean %.2f, fullest / fair %.2f, emptiest / fair %.2f%n", nodes,
                Collections.max(loads.values()) * nodes / (double) (COPIES * SLOTS.count()),
                overFair(targets).max().orElseThrow(), overFair(targets).min().orElseThrow());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    @Tag("long")
    void aJoinOrLeaveCopiesLittleMoreThanTheMinimum(int zones) {
        List<Double> medians = new ArrayList<>();
        for (int nodes : List.of(3, 4, 5, 6, 7, 8, 9, 10, 11, 12)) {
            double[] costs = IntStream.range(0, NAMES).mapToDouble(name -> joinCost("c" + name, nodes, zones)).sorted()
                    .toArray();
            medians.add((costs[NAMES / 2 - 1] + costs[NAMES / 2]) / 2);
        }
        System.out.println(zones + " zones, median cost of a join to 3..12 nodes: "
                + medians.stream().map("%.2f"::formatted).toList());
        assertThat(medians).allSatisfy(median -> assertThat(median).isBetween(1.0, 1.5));
    }

    /** Small slot spaces and odd zones leave the least freedom. */
    @Test
    void everySlotGetsAllItsCopiesWithinTheLimitsForAnyZones() {
        RandomGenerator random = new SplittableRandom(1);
        for (int round = 0; round < 3_000; round++) {
            int zones = random.nextInt(1, 6);
            int copies = random.nextInt(1, 8);
            Map<Member, String> labels = IntStream.range(0, random.nextInt(1, 13)).boxed()
                    .collect(
                            Collectors.toMap(i -> member("c" + random.nextInt(), i), _ -> "z" + random.nextInt(zones)));
            Shares shares = new Shares(labels, copies, new SlotSpace(random.nextInt(4, 7)));
            Targets targets = new Targets(shares);
            for (List<Member> members : placed(targets)) {
                List<String> used = members.stream().distinct().map(shares::zone).toList();
                assertThat(used.size()).isEqualTo(Math.min(copies, labels.size()));
                assertThat(used.stream().allMatch(zone -> Collections.frequency(used, zone) <= shares.zoneLimit()))
                        .isTrue();
            }
            loads(targets).forEach((member, load) -> assertThat(load).as("%s, %d copies", labels.values(), copies)
                    .isLessThanOrEqualTo(shares.bound(member)));
        }
    }

    @Test
    void zonesCountOnlyIfEveryNodeHasOne() {
        Map<Member, String> labels = new HashMap<>(labels("kadmos", 6, 3));
        labels.put(member("kadmos", 0), "");
        assertThat(new Shares(labels, COPIES, SLOTS)).isEqualTo(targets("kadmos", 6, 0).shares());
    }

    @Test
    void aNodeThatIsAloneInItsZoneHasAFairShareOfEverySlot() {
        Shares shares = targets("kadmos", 4, 3).shares();
        assertThat(IntStream.range(0, 4).mapToObj(i -> shares.fair(member("kadmos", i)))).containsExactly(2048.0,
                4096.0, 4096.0, 2048.0);
    }

    @Test
    void theDigestDependsOnNodesAndZones() {
        assertThat(Stream.of(targets("kadmos", 6, 3), targets("kadmos", 6, 2), targets("kadmos", 5, 3))
                .map(targets -> targets.shares().digest())).doesNotHaveDuplicates();
    }

    /** Nodes of different versions must compute equal targets, or else differ in {@code Shares.RULE_VERSION}. */
    @Test
    void theTargetsNeverChange() {
        Targets targets = targets("kadmos", 9, 3);
        assertThat(placed(targets).stream().map(members -> members.stream().map(Member::node).toList()).toList()
                .hashCode()).isEqualTo(-264255185);
    }

    /** Three of these nodes reach their bounds, so hundreds of slots are passed on while the event loop waits. */
    @Test
    void passingSlotsOnIsCheap() {
        var thread = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = thread.getCurrentThreadAllocatedBytes();

        targets("c1", 4, 0);

        assertThat(thread.getCurrentThreadAllocatedBytes() - before).isLessThan(30 << 20);
    }

    private static double joinCost(String cluster, int nodes, int zones) {
        List<List<Member>> before = placed(targets(cluster, nodes, zones));
        Targets grown = targets(cluster, nodes + 1, zones);
        List<List<Member>> after = placed(grown);
        long copied = IntStream.range(0, after.size())
                .mapToLong(slot -> after.get(slot).stream().filter(node -> !before.get(slot).contains(node)).count())
                .sum();
        return (double) copied / loads(grown).getOrDefault(member(cluster, nodes), 0L);
    }

    private static DoubleStream overFair(Targets targets) {
        Map<Member, Long> loads = loads(targets);
        return targets.shares().members().stream()
                .mapToDouble(member -> loads.getOrDefault(member, 0L) / targets.shares().fair(member));
    }

    private static Map<Member, Long> loads(Targets targets) {
        return placed(targets).stream().flatMap(List::stream)
                .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()));
    }

    private static List<List<Member>> placed(Targets targets) {
        return IntStream.range(0, targets.shares().space().count()).mapToObj(Slot::new).map(targets::of).toList();
    }

    private static Targets targets(String cluster, int nodes, int zones) {
        return new Targets(new Shares(labels(cluster, nodes, zones), COPIES, SLOTS));
    }

    private static Map<Member, String> labels(String cluster, int nodes, int zones) {
        return IntStream.range(0, nodes).boxed()
                .collect(Collectors.toMap(i -> member(cluster, i), i -> zones == 0 ? "" : "zone-" + i % zones));
    }

    private static Member member(String cluster, int index) {
        return new Member(Id.ofNode(cluster, "kadmos-" + index), new DiskId(1, index));
    }
}
