package io.kadmos.dht.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.membership.MembershipFixture.Resident;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.record.NodeState;

/** A node that has left gets no ping, which would claim a new node at its address (protocol.md W19). */
@Tag("long")
class DepartedNodeTest {

    private static final Duration SETTLED = Duration.ofSeconds(30);

    private final MembershipFixture town = new MembershipFixture(1);

    @Test
    void isNotPingedBeforeItsEvictionFromAFullBucket() {
        List<Resident> residents = IntStream.range(0, 70)
                .mapToObj(i -> town.settle("node-" + i, i, List.of(), List.of(MembershipFixture.endpoint(0)))).toList();
        List<Id> staying = residents.stream().limit(5).map(resident -> resident.local().id()).toList();
        List<Resident> departed = residents.subList(5, 50);
        residents.subList(0, 50).forEach(Resident::start);
        town.loop.run(SETTLED);
        departed.forEach(resident -> resident.membership().enter(NodeState.GONE));
        town.loop.run(Duration.ofSeconds(5));
        List<Id> pingers = new ArrayList<>();
        departed.forEach(resident -> resident.server().on(Request.Ping.class, (_, from, _) -> pingers.add(from.id())));

        residents.subList(50, 70).forEach(Resident::start);
        town.loop.run(SETTLED);

        assertThat(pingers.stream().distinct()).doesNotContainAnyElementsOf(staying);
    }
}
