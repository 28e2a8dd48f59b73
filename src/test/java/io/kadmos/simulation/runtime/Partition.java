package io.kadmos.simulation.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** A set of directed links between machines that drop all traffic. */
@FunctionalInterface
public interface Partition {

    /** Whether all traffic from one machine to another is dropped. */
    boolean cuts(int from, int to);

    /** The kinds of network partition. */
    enum Shape {
        HALVES, ONE_ISOLATED, BRIDGE, ONE_WAY, RING, ONE_LINK, SOME_LINKS, ONE_OF_THREE_ZONES, FLAPPING
    }

    /** Generates a partition of this shape for the given number of machines. */
    static Partition draw(Shape shape, int machines, Scheduler scheduler, RandomGenerator random) {
        List<Integer> order = shuffled(machines, random);
        int half = 1 + random.nextInt(Math.max(1, machines - 1));
        return switch (shape) {
            case HALVES -> (from, to) -> order.get(from) < half != order.get(to) < half;
            case ONE_ISOLATED -> (from, to) -> order.get(from) == 0 || order.get(to) == 0;
            case BRIDGE -> (from, to) -> order.get(from) != 0 && order.get(to) != 0
                    && order.get(from) % 2 != order.get(to) % 2;
            case ONE_WAY -> (from, to) -> order.get(from) < half && order.get(to) >= half;
            case RING -> (from, to) -> !neighbours(order.get(from), order.get(to), machines);
            case ONE_LINK -> (from, to) -> order.get(from) + order.get(to) == 1;
            case SOME_LINKS -> someLinks(machines, random);
            case ONE_OF_THREE_ZONES -> (from, to) -> from % 3 == half % 3 != (to % 3 == half % 3);
            case FLAPPING -> flapping(order, half, 1 + random.nextInt(2_000), scheduler);
        };
    }

    /** Cuts each direction of each link independently, and at least one. */
    private static Partition someLinks(int machines, RandomGenerator random) {
        double share = random.nextDouble(0.05, 0.3);
        List<Boolean> isCut = random.doubles(machines * (long) machines).mapToObj(each -> each < share).toList();
        return (from, to) -> (from == 0 && to == 1) || isCut.get(from * machines + to);
    }

    private static boolean neighbours(int a, int b, int machines) {
        int distance = Math.abs(a - b);
        return distance <= 1 || distance == machines - 1;
    }

    private static Partition flapping(List<Integer> order, int half, int periodMillis, Scheduler scheduler) {
        return (from, to) -> (scheduler.nowNanos() / (periodMillis * 1_000_000L)) % 2 == 0
                && order.get(from) < half != order.get(to) < half;
    }

    private static List<Integer> shuffled(int count, RandomGenerator random) {
        List<Integer> order = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            order.add(random.nextInt(i + 1), i);
        }
        return order;
    }
}
