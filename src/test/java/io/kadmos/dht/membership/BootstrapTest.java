package io.kadmos.dht.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.event.NodeEvent;
import io.kadmos.dht.id.Endpoint;
import io.kadmos.dht.membership.MembershipFixture.Resident;
import io.kadmos.dht.record.BootstrapRecord;

/** Tests cluster bootstrap with complete membership components on an in-memory network, in virtual time. */
@Tag("long")
class BootstrapTest {

    private static final List<String> NAMES = List.of("ada", "bob", "cyd", "dot", "eve");
    private static final List<Endpoint> SEEDS = IntStream.range(0, 5).mapToObj(MembershipFixture::endpoint).toList();
    private static final int RUNS = 60;
    private static final Duration LONG = Duration.ofSeconds(60);

    @Test
    void aSingleNodeBootstrapsWithoutANetwork() {
        MembershipFixture town = new MembershipFixture(1);
        Resident ada = town.settle("ada", 0, List.of("ada"), List.of());
        ada.start();
        town.loop.run(Duration.ofMillis(100));
        assertThat(ada.bootstrapped).hasSize(1);
        assertThat(ada.bootstrapped.getFirst().members()).containsExactly(ada.local().asMember());
        assertThat(ada.membership().bootstrapRecord()).contains(ada.bootstrapped.getFirst());
    }

    @Test
    void aSoleMemberThatLosesItsDiskJoinsTheClusterOfItsSeeds() {
        for (long seed = 0; seed < RUNS; seed++) {
            MembershipFixture town = new MembershipFixture(seed);
            List<Resident> residents = List.of(town.settle("ada", 0, List.of("ada"), SEEDS.subList(0, 3)),
                    town.settle("bob", 1, List.of(), SEEDS), town.settle("cyd", 2, List.of(), SEEDS));
            residents.forEach(Resident::start);
            town.loop.run(LONG);
            Resident ada = residents.getFirst();
            ada.crash();
            ada.loseDisk();
            ada.bootstrapped.clear();
            ada.moveTo(town.random.nextBoolean() ? 0 : 3);
            town.network.lose(town.random.nextDouble(0.1));
            town.loop.run(randomUpTo(town, 10));
            ada.start();
            town.loop.run(LONG);
            assertOneBootstrapRecord(seed, residents);
        }
    }

    @Test
    void aSoleMemberDoesNotBootstrapWhileItsNameIsTaken() {
        MembershipFixture town = new MembershipFixture(1);
        town.settle("ada", 0, List.of("ada"), List.of()).start();
        town.settle("bob", 1, List.of(), SEEDS).start();
        town.loop.run(LONG);
        Resident twin = town.settle("ada", 2, List.of("ada"), List.of(MembershipFixture.endpoint(1)));
        twin.start();
        town.loop.run(LONG);
        assertThat(twin.bootstrapped).isEmpty();
    }

    @Test
    void aSoleMemberThatLosesItsDiskInAPowerFailureWaitsForItsSeedsAndNamesThem() {
        for (long seed = 0; seed < RUNS; seed++) {
            MembershipFixture town = new MembershipFixture(seed);
            List<Resident> residents = grownCluster(town, SEEDS.subList(0, 3));
            residents.forEach(Resident::crash);
            Resident ada = residents.getFirst();
            ada.loseDisk();
            ada.bootstrapped.clear();
            ada.start();
            town.loop.run(LONG.multipliedBy(5));
            assertThat(ada.bootstrapped).isEmpty();
            assertThat(ada.membership().status().disagreement().orElseThrow())
                    .contains("10.0.0.1:7400, 10.0.0.2:7400").doesNotContain("10.0.0.0");

            residents.subList(1, 3).forEach(Resident::start);
            town.loop.run(LONG);
            assertOneBootstrapRecord(seed, residents);
        }
    }

    @Test
    void aSoleMemberThatIsItsOwnOnlySeedListensForFormerPeers() {
        for (long seed = 0; seed < RUNS; seed++) {
            MembershipFixture town = new MembershipFixture(seed);
            List<Resident> residents = grownCluster(town, SEEDS.subList(0, 1));
            Resident ada = residents.getFirst();
            ada.crash();
            ada.loseDisk();
            ada.bootstrapped.clear();
            town.loop.run(randomUpTo(town, 60));
            ada.start();
            town.loop.run(LONG);
            assertOneBootstrapRecord(seed, residents);
        }
    }

    @Test
    void aSoleMemberWaitsForASeedThatDoesNotResolve() {
        MembershipFixture town = new MembershipFixture(1);
        Resident ada = town.settle("ada", 0, List.of("ada"), SEEDS.subList(0, 1));
        ada.unresolved.add("bob:7400");
        ada.start();
        town.loop.run(LONG);
        assertThat(ada.bootstrapped).isEmpty();
        assertThat(ada.membership().status().disagreement().orElseThrow()).contains("bob:7400");

        ada.unresolved.clear();
        town.loop.run(Duration.ofSeconds(20));
        assertThat(ada.bootstrapped).hasSize(1);
    }

    @Test
    void aSoleMemberBootstrapsANewClusterWhoseNodesStartInAnyOrder() {
        for (long seed = 0; seed < RUNS; seed++) {
            MembershipFixture town = new MembershipFixture(seed);
            town.network.lose(town.random.nextDouble(0.2));
            List<Endpoint> seeds = SEEDS.subList(0, 3);
            List<Resident> residents = List.of(town.settle("ada", 0, List.of("ada"), seeds),
                    town.settle("bob", 1, List.of(), seeds), town.settle("cyd", 2, List.of(), seeds.subList(1, 2)));
            residents.forEach(resident -> town.loop.schedule(randomUpTo(town, 30), resident::start));
            town.loop.run(LONG);
            assertOneBootstrapRecord(seed, residents);
        }
    }

    @Test
    void aSoleMemberAcceptsASeedThatAdvertisesAnotherAddress() {
        MembershipFixture town = new MembershipFixture(1);
        Resident ada = town.settle("ada", 0, List.of("ada"), SEEDS.subList(0, 2));
        Resident bob = town.settle("bob", 2, List.of(), SEEDS.subList(0, 1));
        ada.start();
        bob.start();
        town.loop.run(LONG);
        bob.listenAlsoAt(1);
        town.loop.run(LONG);
        assertOneBootstrapRecord(1, List.of(ada, bob));
    }

    /** Starts a sole initial member with these seeds, and two nodes that join it. */
    private static List<Resident> grownCluster(MembershipFixture town, List<Endpoint> seeds) {
        List<Resident> residents = List.of(town.settle("ada", 0, List.of("ada"), seeds),
                town.settle("bob", 1, List.of(), SEEDS), town.settle("cyd", 2, List.of(), SEEDS));
        residents.forEach(Resident::start);
        town.loop.run(LONG);
        assertThat(residents).allSatisfy(resident -> assertThat(resident.bootstrapped).hasSize(1));
        return residents;
    }

    @Test
    void allMembersBootstrapOneClusterInAnyOrderAndUnderLoss() {
        for (long seed = 0; seed < RUNS; seed++) {
            MembershipFixture town = new MembershipFixture(seed);
            town.network.lose(town.random.nextDouble(0.3));
            List<Resident> residents = residents(town);
            residents.forEach(resident -> town.loop.schedule(randomUpTo(town, 20), resident::start));
            town.loop.run(LONG);
            assertOneBootstrapRecord(seed, residents);
        }
    }

    @Test
    void aCoordinatorThatLosesItsDiskNeverLeavesTwoBootstrapRecords() {
        for (long seed = 0; seed < 5 * RUNS; seed++) {
            MembershipFixture town = new MembershipFixture(seed);
            town.network.lose(town.random.nextDouble(0.4));
            town.network.delayUpTo(Duration.ofMillis(1 + town.random.nextInt(1_500)));
            List<Resident> residents = residents(town);
            residents.forEach(Resident::start);
            Resident coordinator = coordinator(residents);
            for (int i = 0; i < 3; i++) {
                town.loop.run(randomUpTo(town, 6));
                coordinator.crash();
                coordinator.loseDisk();
                coordinator.start();
            }
            town.network.lose(0.05);
            town.loop.run(LONG);
            assertOneBootstrapRecord(seed, residents);
        }
    }

    @Test
    void crashesDuringBootstrapNeverLeaveTwoRecords() {
        for (long seed = 0; seed < RUNS; seed++) {
            MembershipFixture town = new MembershipFixture(seed);
            town.network.lose(town.random.nextDouble(0.3));
            List<Resident> residents = residents(town);
            residents.forEach(Resident::start);
            for (int i = 0; i < 10; i++) {
                town.loop.run(randomUpTo(town, 2));
                Resident unlucky = residents.get(town.random.nextInt(residents.size()));
                unlucky.crash();
                unlucky.start();
            }
            town.loop.run(LONG);
            assertOneBootstrapRecord(seed, residents);
        }
    }

    @Test
    void aCoordinatorWithAConfirmedRecordRestartsAlone() {
        MembershipFixture town = new MembershipFixture(5);
        List<Resident> residents = residents(town);
        residents.forEach(Resident::start);
        town.loop.run(LONG);
        assertOneBootstrapRecord(5, residents);
        residents.forEach(Resident::crash);
        Resident coordinator = coordinator(residents);
        coordinator.bootstrapped.clear();
        coordinator.start();
        town.loop.run(LONG);
        assertThat(coordinator.bootstrapped).hasSize(1);
    }

    @Test
    void waitsForEveryMemberAndNamesTheMissing() {
        MembershipFixture town = new MembershipFixture(7);
        List<Resident> residents = residents(town);
        Resident late = residents.stream().filter(resident -> resident != coordinator(residents)).findFirst()
                .orElseThrow();
        residents.stream().filter(resident -> resident != late).forEach(Resident::start);
        town.loop.run(LONG);
        assertThat(residents).allSatisfy(resident -> assertThat(resident.bootstrapped).isEmpty());
        assertThat(residents.stream().filter(resident -> resident != late))
                .allSatisfy(
                        resident -> assertThat(resident.membership().status().missing()).containsExactly(late.name));

        late.start();
        town.loop.run(Duration.ofSeconds(20));
        assertOneBootstrapRecord(7, residents);
    }

    @Test
    void differentListsAreReportedByName() {
        MembershipFixture town = new MembershipFixture(3);
        List<Resident> residents = residents(town);
        Resident coordinator = coordinator(residents);
        int odd = residents.getFirst() == coordinator ? 1 : 0;
        Resident misled = town.settle(residents.get(odd).name, odd, NAMES.subList(0, 4), SEEDS);
        Stream.concat(residents.stream().filter(resident -> !resident.name.equals(misled.name)), Stream.of(misled))
                .forEach(Resident::start);
        town.loop.run(LONG);
        assertThat(coordinator.bootstrapped).isEmpty();
        assertThat(coordinator.membership().status().disagreement()).hasValueSatisfying(
                reason -> assertThat(reason).contains(misled.name, "[ada, bob, cyd, dot]"));
        assertThat(misled.membership().status().disagreement()).isPresent();
    }

    @Test
    void aJoinerLearnsTheClusterButIsNoMember() {
        MembershipFixture town = new MembershipFixture(4);
        List<Resident> residents = residents(town);
        residents.forEach(Resident::start);
        town.loop.run(Duration.ofSeconds(20));
        Resident joiner = town.settle("fay", 9, List.of(), SEEDS);
        joiner.start();
        town.loop.run(Duration.ofSeconds(20));
        assertThat(joiner.bootstrapped).isEqualTo(residents.getFirst().bootstrapped);
        assertThat(joiner.bootstrapped.getFirst().members()).doesNotContain(joiner.local().asMember());
        assertThat(joiner.events).filteredOn(event -> event instanceof NodeEvent.BootstrapAdopted)
                .containsExactly(new NodeEvent.BootstrapAdopted(joiner.bootstrapped.getFirst().clusterId(), 5));
    }

    @Test
    void aMemberWithANewDiskDoesNotTakeTheOldOnesPlace() {
        MembershipFixture town = new MembershipFixture(5);
        List<Resident> residents = residents(town);
        residents.forEach(Resident::start);
        town.loop.run(Duration.ofSeconds(20));
        BootstrapRecord bootstrapRecord = residents.getFirst().bootstrapped.getFirst();
        Resident coordinator = coordinator(residents);
        coordinator.crash();
        coordinator.loseDisk();
        coordinator.start();
        town.loop.run(LONG);
        assertThat(coordinator.bootstrapped.getLast()).isEqualTo(bootstrapRecord);
        assertThat(bootstrapRecord.members()).doesNotContain(coordinator.local().asMember());
        assertOneBootstrapRecord(5, residents);
    }

    @Test
    void remembersTheClusterAfterARestartOfAllNodes() {
        MembershipFixture town = new MembershipFixture(6);
        List<Resident> residents = residents(town);
        residents.forEach(Resident::start);
        town.loop.run(Duration.ofSeconds(20));
        residents.forEach(Resident::crash);
        residents.forEach(Resident::start);
        town.loop.run(Duration.ofSeconds(20));
        assertThat(residents).allSatisfy(resident -> assertThat(resident.bootstrapped).hasSize(2));
        assertOneBootstrapRecord(6, residents);
    }

    @Test
    void twoClustersOfOneNameAreAFatalConflict() {
        MembershipFixture town = new MembershipFixture(8);
        Resident ada = town.settle("ada", 0, List.of("ada"), List.of());
        Resident bob = town.settle("bob", 1, List.of("bob"), SEEDS.subList(1, 2));
        Resident cyd = town.settle("cyd", 2, List.of(), SEEDS.subList(0, 2));
        List.of(bob, cyd).forEach(Resident::start);
        town.loop.run(LONG);
        ada.start();
        town.loop.run(LONG);
        assertThat(ada.conflicts).isNotEmpty().first().asString().contains("cyd", "another cluster");
        assertThat(cyd.conflicts).isNotEmpty();
    }

    private static List<Resident> residents(MembershipFixture town) {
        return IntStream.range(0, NAMES.size()).mapToObj(i -> town.settle(NAMES.get(i), i, NAMES, SEEDS)).toList();
    }

    private static Resident coordinator(List<Resident> residents) {
        return residents.stream().min(Comparator.comparing(resident -> resident.local().id())).orElseThrow();
    }

    private static Duration randomUpTo(MembershipFixture town, int seconds) {
        return Duration.ofMillis(town.random.nextInt(seconds * 1_000));
    }

    private static void assertOneBootstrapRecord(long seed, List<Resident> residents) {
        assertThat(residents).as("seed %d", seed).allSatisfy(resident -> {
            assertThat(resident.bootstrapped).as(resident.name).isNotEmpty();
            assertThat(resident.conflicts).as(resident.name).isEmpty();
        });
        assertThat(residents.stream().flatMap(resident -> resident.bootstrapped.stream()).distinct())
                .as("seed %d", seed).hasSize(1);
    }
}
