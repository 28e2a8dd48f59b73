package io.kadmos.simulation.faults;

import java.time.Duration;
import java.util.random.RandomGenerator;

import io.kadmos.dht.channel.Link;
import io.kadmos.simulation.cluster.Machine;
import io.kadmos.simulation.runtime.ThinLink;
import io.kadmos.simulation.runtime.World;

/** Limits the bandwidth of links. Each method returns a description for the timeline. */
final class SlowLinks {

    /** On the slowest of the narrow links, 1 MiB takes about as long as a client's timeout. */
    private static final double MIN_MEGABITS = 5;
    private static final double MAX_MEGABITS = 200;
    private static final long MAX_THIN_NANOS = 15_000_000_000L;

    private SlowLinks() {}

    /** See {@link Fault#NARROW_LINKS}. */
    static String narrowAll(World world, RandomGenerator random) {
        int megabitsPerSecond = (int) (MIN_MEGABITS * Math.pow(MAX_MEGABITS / MIN_MEGABITS, random.nextDouble()));
        int queueBytes = random.nextInt(16, 257) << 10;
        world.network().links(() -> new Link(megabitsPerSecond, queueBytes));
        return "links carry " + megabitsPerSecond + " Mbit/s and queue " + queueBytes + " bytes";
    }

    /** See {@link Fault#THIN_LINKS}. */
    static String thinOne(World world, Machine victim, RandomGenerator random) {
        int megabitsPerSecond = random.nextInt(1, 9);
        world.network().thinLink(victim.index(),
                new ThinLink(Duration.ofMillis(random.nextLong(150)), megabitsPerSecond, random.nextInt(3) / 100.0));
        world.scheduler().after(random.nextLong(MAX_THIN_NANOS), () -> world.network().thinLink(victim.index(), null));
        return "the link of node-" + victim.index() + " carries " + megabitsPerSecond + " Mbit/s";
    }
}
