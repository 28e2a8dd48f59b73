package io.kadmos.dht.kademlia;

import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.kademlia.KademliaSettings;
import io.kadmos.dht.kademlia.RoutingTable;

/** Measures a routing table that has seen 1,000 nodes. */
@State(Scope.Thread)
public class RoutingTableBenchmark {

    private static final int NODES = 1_000;

    private final SplittableRandom random = new SplittableRandom(1);
    private final RoutingTable table = new RoutingTable(Id.ofNode("c", "self"), KademliaSettings.DEFAULT,
            Duration.ZERO);
    private final Contact[] contacts = new Contact[NODES];

    public RoutingTableBenchmark() {
        for (int i = 0; i < NODES; i++) {
            contacts[i] = new Contact(Id.ofNode("c", "node-" + i), Endpoint.of(new byte[]{10, 0, 0, 1}, 1 + i));
            table.responded(contacts[i]);
        }
    }

    @Benchmark
    public List<Contact> findClosest() {
        return table.closest(contacts[random.nextInt(NODES)].id(), KademliaSettings.DEFAULT.k());
    }

    @Benchmark
    public Object hearOfNode() {
        return table.responded(contacts[random.nextInt(NODES)]);
    }
}
