package io.kadmos.dht.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.id.Contact;
import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.id.Id;
import io.kadmos.dht.kademlia.LookupEnd;
import io.kadmos.dht.kademlia.LookupResult;
import io.kadmos.dht.kademlia.LookupTrace;
import io.kadmos.dht.kademlia.LookupTrace.Asked;
import io.kadmos.dht.kademlia.LookupTrace.Outcome;
import io.kadmos.dht.membership.MembershipFixture.Resident;
import io.kadmos.dht.membership.peer.Peer;
import io.kadmos.dht.message.Request;
import io.kadmos.dht.record.NodeState;

/**
 * Tests nodes that join, change their address and stop responding, with complete membership components on an in-memory
 * network, in virtual time.
 */
@Tag("long")
class MembershipTest {

    private static final Duration SETTLED = Duration.ofSeconds(30);

    private final MembershipFixture town = new MembershipFixture(11);

    @Test
    void allNodesComeToKnowEachOtherThroughOneSeed() {
        List<Resident> residents = residents(40);
        residents.forEach(Resident::start);
        town.loop.run(Duration.ofMinutes(10));
        assertThat(residents).allSatisfy(
                resident -> assertThat(resident.membership().contacts()).as(resident.name).hasSize(39));
    }

    @Test
    void findsASeedThatStartsLate() {
        List<Resident> residents = residents(3);
        residents.subList(1, 3).forEach(Resident::start);
        town.loop.run(Duration.ofMinutes(5));
        assertThat(residents.get(1).membership().contacts()).isEmpty();

        residents.getFirst().start();
        town.loop.run(Duration.ofSeconds(15));
        assertThat(residents).allSatisfy(resident -> assertThat(resident.membership().contacts()).hasSize(2));
    }

    @Test
    void suspectsASilentPeerUntilItResponds() {
        List<Resident> residents = startedResidents(5);
        Resident silent = residents.get(3);
        Membership observer = residents.get(1).membership();
        silent.crash();
        town.loop.run(Duration.ofSeconds(10));
        assertThat(observer.isSuspect(silent.local().id())).isTrue();
        assertThat(observer.routingTable().contains(silent.local().id())).isFalse();

        silent.start();
        town.loop.run(Duration.ofSeconds(10));
        assertThat(observer.isSuspect(silent.local().id())).isFalse();
        assertThat(observer.routingTable().contains(silent.local().id())).isTrue();
    }

    @Test
    void allNodesIdentifyAPathWithASmallMtu() {
        List<Resident> residents = startedResidents(5);
        Resident behind = residents.get(3);
        town.network.narrow(behind.local().contact().endpoint(), true);
        town.loop.run(Duration.ofSeconds(60));
        assertThat(behind.membership().status().narrow().areMost()).isTrue();
        assertThat(behind.membership().status().narrow().names()).hasSize(4);
        assertThat(residents.getFirst().membership().status().narrow())
                .isEqualTo(new NarrowPaths(List.of(behind.name), false));

        town.network.narrow(behind.local().contact().endpoint(), false);
        town.loop.run(Duration.ofSeconds(30));
        assertThat(residents).allSatisfy(
                resident -> assertThat(resident.membership().status().narrow()).isEqualTo(NarrowPaths.NONE));
    }

    @Test
    void silenceIsNotMistakenForASmallMtu() {
        List<Resident> residents = startedResidents(3);
        residents.get(1).crash();
        residents.get(2).crash();
        town.loop.run(Duration.ofSeconds(60));
        assertThat(residents.getFirst().membership().status().narrow()).isEqualTo(NarrowPaths.NONE);
    }

    @Test
    void followsANodeToItsNewAddress() {
        List<Resident> residents = startedResidents(5);
        Resident mover = residents.get(2);
        mover.crash();
        mover.moveTo(77);
        mover.start();
        town.loop.run(Duration.ofSeconds(15));
        assertThat(residents).filteredOn(resident -> resident != mover).allSatisfy(resident -> assertThat(
                resident.membership().contact(mover.local().id())).contains(
                        new Contact(mover.local().id(), MembershipFixture.endpoint(77))));
    }

    @Test
    void followsARunningNodeThatIsReachedElsewhere() {
        List<Resident> residents = startedResidents(5);
        Resident mover = residents.get(2);
        mover.advertiseWhileRunning(77);
        town.loop.run(Duration.ofSeconds(5));
        assertThat(residents).filteredOn(resident -> resident != mover).allSatisfy(resident -> assertThat(
                resident.membership().contact(mover.local().id())).contains(
                        new Contact(mover.local().id(), MembershipFixture.endpoint(77))));
        assertThat(mover.membership().introduction().advertised()).isEqualTo(MembershipFixture.endpoint(77));
    }

    @Test
    void findsItsPeersAgainWithoutSeeds() {
        List<Resident> residents = startedResidents(4);
        town.loop.run(Duration.ofMinutes(3));
        Resident seed = residents.getFirst();
        seed.crash();
        seed.start();
        town.loop.run(Duration.ofSeconds(5));
        assertThat(seed.membership().contacts()).hasSize(3);
    }

    @Test
    void rejectsASecondNodeWithALiveNodesName() {
        List<Resident> residents = startedResidents(4);
        Resident first = residents.get(2);
        Resident second = town.settle(first.name, 88, List.of(), List.of(MembershipFixture.endpoint(0)));
        second.start();
        town.loop.run(SETTLED);
        assertThat(second.membership().status().nameTaken()).isPresent();
        assertThat(first.membership().status().nameTaken()).isEmpty();
        assertThat(residents.getFirst().membership().peer(first.local().id()).map(Peer::disk))
                .contains(first.local().disk());
    }

    @Test
    void rejectsACopiedDiskAndNotifiesTheOriginal() {
        List<Resident> residents = startedResidents(4);
        Resident original = residents.get(2);
        assertThatACopyStaysOut(original);
        assertThat(original.membership().status().encounter()).get().asString().contains("10.0.0.88");
        assertThat(residents).filteredOn(resident -> resident != original).allSatisfy(resident -> assertThat(
                resident.membership().contact(original.local().id())).contains(original.local().contact()));
    }

    /** Losing many requests at the same moment makes a node suspect, but does not prove that the node has stopped. */
    @Test
    void aCopyDoesNotTakeThePlaceOfANodeThatWasSilentForAMoment() {
        List<Resident> residents = startedResidents(4);
        Resident original = residents.get(2);
        Resident copy = town.settle(original.name, 88, List.of(), List.of(MembershipFixture.endpoint(0)));
        copy.copyDisk(original);
        town.network.cutOff(original.local().contact().endpoint(), true);
        for (int i = 0; i < 10; i++) {
            residents.getFirst().membership().lookups().closest(original.local().id(), LookupTrace.NONE, _ -> {});
        }
        town.loop.run(Duration.ofMillis(1_500));
        copy.start();
        town.loop.run(Duration.ofMillis(900));
        assertThat(residents.getFirst().membership().isSuspect(original.local().id())).isTrue();
        town.loop.run(Duration.ofMillis(300));
        town.network.cutOff(original.local().contact().endpoint(), false);
        town.loop.run(SETTLED);
        assertThat(original.contests).isEmpty();
        assertThat(copy.contests).isNotEmpty();
    }

    @Test
    void aCopyDoesNotTakeThePlaceOfANodeThatReceivesOnlyEveryTenthProbe() {
        Resident original = startedResidents(2).getLast();
        AtomicInteger probes = new AtomicInteger();
        town.network.lose((_, request) -> request instanceof Request.Ping || request instanceof Request.ProbePath
                || (request instanceof Request.Hello hello && hello.competitor() != null
                        && probes.incrementAndGet() % 10 != 0));
        assertThatACopyStaysOut(original);
    }

    /** The node has won the identity conflict after a restart, and the subsequent handshakes were lost. */
    @ParameterizedTest
    @ValueSource(ints = {1, 77})
    void aCopyDoesNotTakeThePlaceThatANewStartHasJustWon(int house) {
        Resident original = startedResidents(2).getLast();
        original.crash();
        original.moveTo(house);
        town.network.lose((to, request) -> to.equals(MembershipFixture.endpoint(house))
                && request instanceof Request.Hello hello && hello.competitor() == null);
        original.start();
        town.loop.run(Duration.ofSeconds(8));
        assertThatACopyStaysOut(original);
    }

    @Test
    void aCopyDoesNotTakeThePlaceOfANewStartThatRespondsAtTheKnownAddress() {
        Resident original = startedResidents(2).getLast();
        original.crash();
        Endpoint home = original.local().contact().endpoint();
        town.network.lose((to, request) -> request instanceof Request.Hello hello && hello.competitor() == null
                && (to.equals(home) || hello.introduction().advertised().equals(home)));
        original.start();
        town.loop.run(Duration.ofMillis(200));
        assertThatACopyStaysOut(original);
    }

    /** Responses to pings at the old address say nothing about the intermediate process, which holds the identity. */
    @ParameterizedTest
    @ValueSource(ints = {4, 5, 6, 7, 8})
    void aNodeComesBackHomeAfterAStartElsewhereThatNeverResponded(int secondsElsewhere) {
        List<Resident> residents = startedResidents(2);
        Resident node = residents.getLast();
        node.crash();
        node.moveTo(77);
        town.network.lose((to, _) -> to.equals(MembershipFixture.endpoint(77)));
        node.start();
        town.loop.run(Duration.ofSeconds(secondsElsewhere));
        node.crash();
        node.moveTo(1);
        node.start();
        town.loop.run(SETTLED);
        assertThat(residents.getFirst().membership().hasLost(node.local().contact())).isFalse();
        assertThat(node.contests).isEmpty();
    }

    @Test
    void aCopyThatHasEndedMeanwhileDoesNotTakeThePlaceOfASilentNode() {
        Resident original = backAfterACopyHasEnded(Duration.ofSeconds(10));
        town.loop.run(SETTLED);
        assertThatACopyStaysOut(original);
    }

    @ParameterizedTest
    @ValueSource(ints = {30, 31, 32, 33})
    void aSilenceThatOneCopyHasOutlastedDoesNotCountForAnother(int seconds) {
        assertThatACopyStaysOut(backAfterACopyHasEnded(Duration.ofSeconds(seconds)));
    }

    private Resident backAfterACopyHasEnded(Duration away) {
        Resident original = startedResidents(2).getLast();
        Resident copy = town.settle(original.name, 88, List.of(), List.of(MembershipFixture.endpoint(0)));
        copy.copyDisk(original);
        town.network.cutOff(original.local().contact().endpoint(), true);
        copy.start();
        town.loop.run(Duration.ofMillis(500));
        copy.crash();
        town.loop.run(away);
        town.network.cutOff(original.local().contact().endpoint(), false);
        return original;
    }

    private void assertThatACopyStaysOut(Resident original) {
        Resident copy = town.settle(original.name, 88, List.of(), List.of(MembershipFixture.endpoint(0)));
        copy.copyDisk(original);
        copy.start();
        town.loop.run(SETTLED);
        assertThat(copy.contests).isNotEmpty();
        assertThat(original.contests).isEmpty();
    }

    /** The writes made since the conflict are only on the winner's disk. */
    @Test
    void aDisplacedNodeStaysOutWhenItsCopyIsSilent() {
        List<Resident> residents = startedResidents(4);
        Resident original = residents.get(2);
        Resident copy = town.settle(original.name, 88, List.of(), List.of(MembershipFixture.endpoint(0)));
        copy.copyDisk(original);
        town.network.cutOff(original.local().contact().endpoint(), true);
        copy.start();
        town.loop.run(SETTLED);
        assertThat(residents.getFirst().membership().contact(original.local().id())).contains(copy.local().contact());

        copy.crash();
        town.network.cutOff(original.local().contact().endpoint(), false);
        town.loop.run(SETTLED);
        assertThat(original.contests).isNotEmpty();
        assertThat(residents.getFirst().membership().contact(original.local().id())).contains(copy.local().contact());
    }

    @Test
    void aNewDiskTakesThePlaceOfASilentOne() {
        List<Resident> residents = startedResidents(4);
        Resident unlucky = residents.get(2);
        unlucky.crash();
        unlucky.loseDisk();
        unlucky.moveTo(88);
        unlucky.start();
        town.loop.run(SETTLED);
        assertThat(unlucky.membership().status().nameTaken()).isEmpty();
        assertThat(residents).filteredOn(resident -> resident != unlucky).allSatisfy(resident -> assertThat(
                resident.membership().peer(unlucky.local().id()).map(Peer::disk)).contains(unlucky.local().disk()));
    }

    @Test
    void announcesItsStateToEveryNode() {
        List<Resident> residents = startedResidents(4);
        Resident active = residents.get(1);
        active.membership().enter(NodeState.ACTIVE);
        town.loop.run(Duration.ofSeconds(1));
        assertThat(residents.get(3).membership().peer(active.local().id()).map(Peer::state))
                .contains(NodeState.ACTIVE);
    }

    @Test
    void aDepartedNodeStaysGoneUntilItReturns() {
        List<Resident> residents = startedResidents(5);
        Resident departing = residents.get(3);
        List<Resident> others = residents.stream().filter(resident -> resident != departing).toList();
        others.forEach(resident -> resident.events.clear());
        departing.membership().enter(NodeState.GONE);
        town.loop.run(Duration.ofSeconds(1));
        departing.crash();
        town.loop.run(Duration.ofMinutes(5));
        NodeEvent left = new NodeEvent.PeerEntered(departing.local().id(), departing.name, NodeState.GONE);
        assertThat(others).allSatisfy(resident -> {
            assertThat(resident.membership().peer(departing.local().id()).map(Peer::state)).contains(NodeState.GONE);
            assertThat(resident.events).filteredOn(event -> event instanceof NodeEvent.PeerEntered)
                    .containsExactly(left);
            assertThat(resident.membership().routingTable().contains(departing.local().id())).isFalse();
        });

        departing.start();
        town.loop.run(Duration.ofSeconds(15));
        assertThat(others).allSatisfy(resident -> assertThat(
                resident.membership().peer(departing.local().id()).map(Peer::state)).contains(NodeState.JOINING));
    }

    @Test
    void aLookupShowsEveryRequest() {
        List<Resident> residents = startedResidents(30);
        residents.get(9).crash();
        List<Asked> trace = new ArrayList<>();
        List<LookupResult> results = new ArrayList<>();
        Id target = residents.get(9).local().id();
        residents.getFirst().membership().lookups().closest(target, trace::add, results::add);
        assertThat(results).isEmpty();
        town.loop.run(Duration.ofSeconds(2));

        assertThat(results).hasSize(1);
        assertThat(results.getFirst().end()).isEqualTo(LookupEnd.CONVERGED);
        assertThat(results.getFirst().closest()).extracting(Contact::id)
                .containsExactlyElementsOf(residents.stream().skip(1).map(resident -> resident.local().id())
                        .filter(id -> !id.equals(target)).sorted(target.nearestFirst()).limit(20).toList());
        assertThat(trace).hasSize(results.getFirst().requests());
        assertThat(trace).filteredOn(asked -> asked.outcome() == Outcome.TIMED_OUT)
                .extracting(asked -> asked.contact().id()).containsExactly(target);
    }

    @Test
    void aLookupDoesNotWaitUntilASilentContactTimesOut() {
        List<Resident> residents = startedResidents(30);
        Id silent = residents.get(9).local().id();
        residents.get(9).crash();
        List<LookupResult> results = new ArrayList<>();
        residents.getFirst().membership().lookups().closest(silent, LookupTrace.NONE, results::add);
        town.loop.run(Duration.ofMillis(500));

        assertThat(results).hasSize(1);
        assertThat(results.getFirst().closest()).hasSize(20);
    }

    @Test
    void tooManyLookupsAtATimeEndAtOnce() {
        List<Resident> residents = startedResidents(3);
        List<LookupResult> results = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            residents.getFirst().membership().lookups().closest(Id.ZERO, LookupTrace.NONE, results::add);
        }
        town.loop.run(Duration.ofSeconds(2));
        assertThat(results).hasSize(100);
        assertThat(results).filteredOn(result -> result.end() == LookupEnd.OVERLOAD).hasSizeBetween(36, 40);
    }

    private List<Resident> startedResidents(int count) {
        List<Resident> residents = residents(count);
        residents.forEach(Resident::start);
        town.loop.run(SETTLED);
        return residents;
    }

    /** Nodes that all use the first node as their seed, including the first node itself. */
    private List<Resident> residents(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> town.settle("node-" + i, i, List.of(), List.of(MembershipFixture.endpoint(0)))).toList();
    }
}
