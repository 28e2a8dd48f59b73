package io.kadmos.dht.slot;

import static io.kadmos.dht.slot.PlayedCluster.SLOT;
import static io.kadmos.dht.slot.PlayedCluster.TICK;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.kadmos.dht.message.Request.FindSlot;
import io.kadmos.dht.message.Response;

/** Lets several rounds of one gateway ask for a lookup of their slot at the same moment (protocol.md C8). */
public final class SlowRounds {

    private SlowRounds() {}

    /** Returns whether several rounds cause more requests than a single one; empty if a single one causes none. */
    public static Optional<Boolean> multiplyLookups(long seed) {
        int ofOne = requestsOf(1);
        return ofOne == 0 ? Optional.empty() : Optional.of(requestsOf(2 + Math.floorMod(seed, 10)) > ofOne);
    }

    private static int requestsOf(int rounds) {
        PlayedCluster cluster = new PlayedCluster();
        List<FindSlot> requests = new ArrayList<>();
        cluster.successors.forEach(member -> cluster.village.server(member).on(FindSlot.class, (request, _, reply) -> {
            requests.add(request);
            reply.accept(new Response.SlotFound(null, List.of()));
        }));
        SlotLocator locator = new SlotLocator(cluster.context, cluster.membership,
                new ConfigurationGossip(cluster.context, List::of, (_, _, _, _) -> {}));
        for (int round = 0; round < rounds; round++) {
            locator.lookUpMembers(SLOT);
        }
        cluster.pass(TICK);
        return requests.size();
    }
}
