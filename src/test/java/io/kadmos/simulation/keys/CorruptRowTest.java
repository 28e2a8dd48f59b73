package io.kadmos.simulation.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.call.Call;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.node.Consistency;
import io.kadmos.dht.node.Node;
import io.kadmos.dht.record.KeyRange;
import io.kadmos.dht.record.KeyRanges;
import io.kadmos.dht.record.RecoveryOrder;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.KeyPage;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.RangePage;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.dht.register.ResumePoint;
import io.kadmos.dht.register.WatchHandle;
import io.kadmos.dht.register.WatchedKeys;
import io.kadmos.dht.register.Written;
import io.kadmos.dht.storage.DurableRows;
import io.kadmos.simulation.SimulationOptions;
import io.kadmos.simulation.clients.RecordingSubscriber;
import io.kadmos.simulation.runtime.Partition;
import io.kadmos.simulation.runtime.RowName;
import io.kadmos.simulation.script.Scenario;

/** Tests that a row with too few intact copies blocks its key until an operator intervenes (protocol.md R18). */
@Tag("long")
class CorruptRowTest {

    private static final String KEY = "k-1";

    private Scenario scenario = new Scenario(options(1));

    @AfterEach
    void nothingWasFound() {
        assertThat(scenario.world().findings().all()).isEmpty();
    }

    @Test
    void aNodeAloneCanWriteTheKeyAgain() {
        corrupt(1, 1);
        assertThat(discard()).isEqualTo(new Read(Optional.empty()));
        writesAgain();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void whatOneMemberCanStillReadIsTheValue(int members) {
        corrupt(members, members - 1);
        assertThat(text(discard())).isEqualTo("hello");
        writesAgain();
    }

    @Test
    void discardDoesNotWaitForTheBackgroundRepair() {
        scenario.put(0, KEY, "hello");
        corruptRowsOf(1);
        // The read finds the corruption and starts a repair, which retries until its deadline.
        var read = scenario.machine(0).node().orElseThrow().get(Key.of(KEY), Consistency.LINEARIZABLE,
                Call.within(Scenario.TIMEOUT));
        scenario.pass(Duration.ofMillis(100));

        assertThat(discardWithin(Duration.ofSeconds(1))).isEqualTo(new Read(Optional.empty()));
        assertThat(scenario.join(read)).isEqualTo(new Read(Optional.empty()));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void discardDoesNotWaitForTheWritesThatItUnblocks(int members) {
        corrupt(members, Math.max(1, members - 1));
        scenario.pass(Duration.ofSeconds(2)); // a gateway that has just seen the corruption would not wait
        var writes = IntStream.range(0, members).mapToObj(i -> scenario.machine(i).node().orElseThrow().write(
                Key.of(KEY), scenario.mutation(new Effect.Put(Scenario.body("waiting"), null)),
                Call.within(Scenario.TIMEOUT))).toList();

        assertThat(discard()).isInstanceOf(Read.class);
        assertThat(writes).allSatisfy(write -> assertThat(scenario.join(write)).isInstanceOf(Written.class));
        assertThat(text(scenario.get(0, KEY))).isEqualTo("waiting");
    }

    @Test
    void subscribersThatResumeReceiveTheOtherKeysAndLaterTheDiscardedOne() {
        scenario.put(0, KEY, "first");
        long since = ((Written) scenario.put(0, KEY, "hello")).applied().version().hlc();
        corruptCopiesOf(1);
        scenario.put(0, "k-2", "missed");
        List<RecordingSubscriber> subscribers = Stream.generate(RecordingSubscriber::new).limit(20).toList();
        WatchedKeys keys = new WatchedKeys.Many(new KeyRanges(List.of(KeyRange.of("k-", ""))));

        subscribers.forEach(each -> scenario.machine(0).node().orElseThrow().watch(keys, ResumePoint.at(since), each));
        scenario.pass(Duration.ofSeconds(5));
        assertThat(subscribers).allSatisfy(each -> assertThat(each.reported()).singleElement().asString()
                .contains("k-2"));

        assertThat(discard()).isInstanceOf(Read.class);
        scenario.pass(Duration.ofSeconds(5));
        assertThat(subscribers).allSatisfy(each -> assertThat(each.reported().getLast()).contains(KEY));
    }

    @Test
    void subscribersCatchUpAfterEveryGapAndOnlyThoseOfTheCorruptKeyKeepTheirPosition() {
        corrupt(3, 2);
        List<RecordingSubscriber> subscribers = List.of(new RecordingSubscriber(), new RecordingSubscriber());
        Node gateway = scenario.machine(0).node().orElseThrow();
        WatchHandle all = gateway.watch(new WatchedKeys.Many(new KeyRanges(List.of(KeyRange.of("", "")))),
                ResumePoint.NOW, subscribers.getFirst());
        WatchHandle one = gateway.watch(new WatchedKeys.One(Key.of("other")), ResumePoint.NOW, subscribers.getLast());
        scenario.pass(Duration.ofSeconds(2));

        for (int gap = 0; gap < 2; gap++) {
            Partition away = scenario.isolate(0);
            Version missed = ((Written) scenario.put(1, "other", "value")).applied().version();
            scenario.pass(Duration.ofMillis(2_100));
            List.of(1, 2).forEach(member -> scenario.machine(member).crash());
            scenario.network().heal(away);
            scenario.cluster().bootAll();
            scenario.pass(Duration.ofSeconds(15));

            assertThat(subscribers).allSatisfy(each -> assertThat(each.versions()).contains(missed));
            assertThat(one.position()).isGreaterThan(missed.hlc()).isGreaterThan(all.position());
        }
    }

    @Test
    void aCorruptKeyThatWasNeverOverwrittenIsListedWithItsVersionUntilItIsDiscarded() {
        Version version = ((Written) scenario.put(0, KEY, "hello")).applied().version();
        corruptRowsOf(1);
        assertThat(listedVersions()).containsExactly(version);

        assertThat(discard()).isEqualTo(new Read(Optional.empty()));
        scenario.put(0, "another key", "evicts the row");
        assertThat(listedVersions()).isEmpty();
    }

    @Test
    void nothingIsDiscardedWhileAMemberIsSilent() {
        corrupt(2, 1);
        scenario.machine(1).crash();
        assertThat(discard()).isInstanceOf(NotApplied.class);
        scenario.cluster().bootAll();
        scenario.untilReady();
        assertThat(text(discard())).isEqualTo("hello");
    }

    @Test
    void aMemberWhoseDiskWasForceRemovedIsNotWaitedFor() {
        corrupt(3, 2);
        scenario.machine(1).crash();
        scenario.pass(Duration.ofSeconds(15));
        assertThat(discard()).isInstanceOf(NotApplied.class);
        scenario.join(scenario.machine(2).node().orElseThrow()
                .recover(new RecoveryOrder(Set.of(scenario.machine(1).member()), RecoveryOrder.Intent.FORCE_REMOVE)));
        assertThat(text(discard())).isEqualTo("hello");
        writesAgain();
    }

    @Test
    void aCorruptRowKeepsNoOtherSlotFromAJoiner() {
        scenario = new Scenario(options(2).withSpares(1, 2));
        scenario.put(0, KEY, "hello");
        scenario.machine(1).drain(() -> {});
        scenario.until(() -> slotsWithOneMember().size() == SimulationOptions.FEW_SLOTS.count());
        corruptCopiesOf(1);

        scenario.cluster().boot(scenario.machine(2));
        scenario.pass(Duration.ofMinutes(1));
        assertThat(slotsWithOneMember()).containsExactly(slot());

        assertThat(discard()).isInstanceOf(Read.class);
        scenario.until(() -> slotsWithOneMember().isEmpty());
    }

    @Test
    void aRowThatNoMemberCanReadBlocksOnlyItsKeyInTheNextEpoch() {
        corrupt(2, 2);
        scenario.machine(1).drain(() -> {});
        scenario.until(() -> scenario.cluster().state(scenario.machine(0), slot())
                .filter(state -> state.isActiveIn(2)).isPresent());

        assertThat(scenario.get(0, KEY)).isInstanceOf(NotApplied.class);
        assertThat(discard()).isEqualTo(new Read(Optional.empty()));
        writesAgain();
    }

    /** The rows of both members have the same digest, and the value is not on the first page of the slot. */
    @Test
    void aDrainReplacesACorruptValueBeforeTheOnlyIntactCopyLeaves() {
        scenario = new Scenario(options(2));
        List<Key> keys = keysOfSlot(140);
        keys.reversed().forEach(key -> scenario.put(0, key.text(), key.equals(keys.getLast()) ? "v".repeat(99) : ""));
        scenario.machine(0).disk().lose(RowName::isBody);

        scenario.machine(1).drain(() -> {});
        scenario.until(() -> scenario.cluster().state(scenario.machine(0), slot())
                .filter(state -> state.isActiveIn(2)).isPresent());
        scenario.machine(1).crash();

        assertThat(text(scenario.get(0, keys.getLast().text()))).hasSize(99);
    }

    /** Nothing has read the row since it became corrupt, and it is not on the first page of its slot. */
    @Test
    void aDrainReplacesAnUndetectedCorruptRowBeforeTheOnlyIntactCopyLeaves() {
        scenario = new Scenario(options(2));
        List<Key> keys = keysOfSlot(140);
        keys.reversed().forEach(key -> scenario.put(0, key.text(), "hello"));
        scenario.pass(Duration.ofSeconds(1));
        scenario.machine(0).disk().corrupt(new RowName(DurableRows.nameOf(slot(), keys.getLast())));

        AtomicBoolean isDrained = new AtomicBoolean();
        scenario.machine(1).drain(() -> isDrained.set(true));
        scenario.until(isDrained::get);
        scenario.machine(1).crash();

        assertThat(text(scenario.get(0, keys.getLast().text()))).isEqualTo("hello");
    }

    private static List<Key> keysOfSlot(int count) {
        return IntStream.iterate(0, i -> i + 1).mapToObj(i -> Key.of("row-" + i))
                .filter(key -> SimulationOptions.FEW_SLOTS.slotOf(key.id()).equals(slot())).limit(count)
                .sorted(Key.BY_ID).toList();
    }

    private List<Slot> slotsWithOneMember() {
        return IntStream.range(0, SimulationOptions.FEW_SLOTS.count()).mapToObj(Slot::new)
                .filter(slot -> scenario.cluster().configurations(slot).getFirst().members().size() == 1).toList();
    }

    private void corrupt(int members, int corrupt) {
        scenario = new Scenario(options(members));
        scenario.put(0, KEY, "first"); // the key index has no summary of an overwritten value
        scenario.put(0, KEY, "hello");
        corruptCopiesOf(corrupt);
    }

    private void corruptRowsOf(int corrupt) {
        scenario.pass(Duration.ofSeconds(1));
        scenario.put(0, "another key, in whose place the first one leaves the memory", "");
        scenario.pass(Duration.ofSeconds(1));
        for (int i = 0; i < corrupt; i++) {
            scenario.machine(i).disk().corrupt(new RowName(DurableRows.nameOf(slot(), Key.of(KEY))));
        }
    }

    private void corruptCopiesOf(int corrupt) {
        corruptRowsOf(corrupt);
        assertThat(scenario.get(0, KEY)).isInstanceOf(NotApplied.class);
        assertThat(scenario.put(0, KEY, "again")).isInstanceOf(NotApplied.class);
        assertThat(scenario.join(scenario.machine(0).node().orElseThrow().list(slot(), null,
                Call.within(Scenario.TIMEOUT)))).isInstanceOfSatisfying(KeyPage.class,
                        page -> assertThat(page.corrupt()).isEqualTo(Set.of(Key.of(KEY))));
    }

    private Stream<Version> listedVersions() {
        return ((RangePage) scenario.join(scenario.machine(0).node().orElseThrow()
                .list(new KeyRanges(List.of(KeyRange.of("k-", ""))), 10, Call.within(Scenario.TIMEOUT)))).keys()
                .stream().map(RangePage.Found::version);
    }

    private ReadOutcome discard() {
        return discardWithin(Scenario.TIMEOUT);
    }

    private ReadOutcome discardWithin(Duration timeout) {
        return scenario.join(scenario.machine(0).node().orElseThrow().discardCorruptCopies(Key.of(KEY),
                Call.within(timeout)));
    }

    private void writesAgain() {
        assertThat(scenario.put(0, KEY, "again")).isInstanceOf(Written.class);
        assertThat(text(scenario.get(0, KEY))).isEqualTo("again");
    }

    private static String text(ReadOutcome outcome) {
        return outcome instanceof Read(var value)
                ? new String(value.orElseThrow().body().value().array(), StandardCharsets.UTF_8)
                : outcome.toString();
    }

    private static Slot slot() {
        return SimulationOptions.FEW_SLOTS.slotOf(Key.of(KEY).id());
    }

    private static SimulationOptions options(int members) {
        return SimulationOptions.calm(3, members).withSpares(0, members).withTinyCache();
    }
}
