package io.kadmos.dht.kademlia;

import java.util.SplittableRandom;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

import io.kadmos.dht.id.Id;

/** Measures the CPU cost of a lookup among 1,000 nodes, on the initiator and all queried nodes, without a network. */
@State(Scope.Thread)
public class LookupBenchmark {

    private static final int NODES = 1_000;

    private final SplittableRandom random = new SplittableRandom(1);
    private final StaticOverlay overlay = new StaticOverlay(NODES, random);

    @Benchmark
    public Object lookUp() {
        return overlay.lookup(overlay.randomLivingNode().id(), Id.ZERO.randomWithPrefix(0, random));
    }
}
