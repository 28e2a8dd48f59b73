package io.kadmos.dht.register.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.message.Response;
import io.kadmos.dht.message.RowDigest;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.BootstrapRecord;
import io.kadmos.dht.record.Configuration;
import io.kadmos.dht.record.ConfigurationTransition;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.SlotEpoch;
import io.kadmos.dht.record.SlotSpace;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.record.WriteHistory;
import io.kadmos.dht.runtime.FakeLoop;
import io.kadmos.dht.slot.DiskTrust;
import io.kadmos.dht.slot.SlotTable;
import io.kadmos.dht.storage.ManualDisk;
import io.kadmos.dht.storage.NodeMetadata;
import io.kadmos.dht.storage.PlainRows;
import io.kadmos.dht.storage.PromiseCeiling;
import io.kadmos.dht.storage.Rows;
import io.kadmos.dht.storage.SlotStates;

class OldTombstonesTest {

    private static final Member SELF = new Member(Id.ofNode("c", "self"), new DiskId(1, 1));
    private static final Key KEY = Key.of("a deleted key");
    private static final Slot SLOT = SlotSpace.DEFAULT.slotOf(KEY.id());
    private static final SlotEpoch SECOND = new SlotEpoch(SLOT, 2);
    private static final Response.Rows NOTHING_LEFT = new Response.Rows(List.of(), false);

    private final ManualDisk disk = new ManualDisk();
    private final FakeLoop loop = new FakeLoop();
    private final Rows rows = PlainRows.of(disk, new PromiseCeiling(new NodeMetadata(disk), loop), 1 << 20,
            event -> {});
    private final SlotTable table = new SlotTable(SELF, new SlotStates(disk), rows, new DiskTrust(SELF, 0));
    private final OldTombstones tombstones = new OldTombstones(table, rows, loop);

    /** The key is deleted in epoch 1, and the same member serves epoch 2. */
    @BeforeEach
    void anEpochFollowsTheDelete() {
        table.adopt(new BootstrapRecord(List.of(SELF), 1, SlotSpace.DEFAULT));
        store(KEY, tombstone(1));
        ConfigurationTransition second = transition(2);
        table.learn(SLOT, second);
        table.activate(SLOT, second, Set.of(), () -> {});
        disk.sync();
        assertThat(record(KEY)).isPresent();
    }

    @Test
    void dropsWhatAnotherMemberHasDroppedInTheSameEpoch() {
        tombstones.forgetLike(SECOND, null, NOTHING_LEFT);
        assertThat(record(KEY)).isEmpty();
    }

    /** The other member responded before the key was deleted, and its response was delayed for a long time. */
    @Test
    void concludesNothingFromAResponseOfAnEarlierEpoch() {
        tombstones.forgetLike(new SlotEpoch(SLOT, 1), null, NOTHING_LEFT);
        assertThat(record(KEY)).isPresent();
    }

    @Test
    void concludesNothingOnceItsOwnEpochIsOver() {
        table.learn(SLOT, transition(3));
        tombstones.forgetLike(SECOND, null, NOTHING_LEFT);
        assertThat(record(KEY)).isPresent();
    }

    @Test
    void keepsWhatTheOtherMemberHasAndWhatLiesAfterItsPage() {
        List<Key> keys = Stream.of("a", "b", "c").map(Key::of).sorted(Key.BY_ID).toList();
        keys.forEach(key -> store(key, tombstone(1)));
        RowDigest middle = new RowDigest(keys.get(1), tombstone(1).accepted());
        tombstones.forgetLike(SECOND, null, new Response.Rows(List.of(), true));
        assertThat(keys).as("an answer that contradicts itself").allMatch(key -> record(key).isPresent());
        tombstones.forgetLike(SECOND, null, new Response.Rows(List.of(middle), true));
        assertThat(keys).filteredOn(key -> record(key).isPresent()).containsExactly(keys.get(1), keys.get(2));
    }

    @Test
    void dropsAllOfEarlierEpochsHoweverManyThereAre() {
        List<Key> keys = IntStream.rangeClosed(0, Response.Rows.MAX_ROWS).mapToObj(i -> Key.of("key-" + i)).toList();
        keys.forEach(key -> store(key, tombstone(1)));
        Key present = Key.of("deleted in the present epoch");
        store(present, tombstone(2));
        tombstones.forgetAll(SECOND);
        assertThat(keys).allMatch(key -> record(key).isEmpty());
        assertThat(record(present)).isPresent();
    }

    @Test
    void pausesAfterEachPageOfALargeSlot() {
        IntStream.range(1, 5_000).forEach(i -> store(Key.of("key-" + i), tombstone(1)));

        tombstones.forgetAll(SECOND);

        assertThat(rows.tombstones(SLOT)).isEqualTo(5_000 - Response.Rows.MAX_ROWS);
        assertThat(tombstones.isPending(SLOT)).isTrue();
        IntStream.range(0, 10).forEach(_ -> loop.fireTimers());
        assertThat(rows.tombstones(SLOT)).isZero();
        assertThat(tombstones.isPending(SLOT)).isFalse();
    }

    /** Simulates the state after a restart, when no row is cached. */
    @Test
    void keepsAKeyThatIsWrittenAgainWhileItsTombstoneIsLookedUp() {
        Rows started = PlainRows.of(disk, new PromiseCeiling(new NodeMetadata(disk), loop), 1 << 20, event -> {});
        started.start(problem -> assertThat(problem).isEmpty());
        StoredRecord again = tombstone(2);
        started.cover(again, () -> {});
        disk.sync();
        disk.keepNextResponse();
        started.load(SLOT, KEY, row -> started.store(row, again, () -> {}));
        new OldTombstones(table, started, loop).forgetAll(SECOND);
        disk.reply();
        disk.sync();
        started.load(SLOT, KEY, row -> assertThat(row.record()).contains(again));
    }

    private void store(Key key, StoredRecord record) {
        rows.cover(record, () -> rows.load(SLOT, key, row -> rows.store(row, record, () -> {})));
        disk.sync();
        loop.fireTimers();
        disk.sync();
    }

    private Optional<StoredRecord> record(Key key) {
        AtomicReference<Optional<StoredRecord>> found = new AtomicReference<>(Optional.empty());
        rows.load(SLOT, key, row -> found.set(row.record()));
        return found.get();
    }

    private static StoredRecord tombstone(int epoch) {
        Ballot ballot = new Ballot(epoch, HybridClock.at(FakeLoop.NOW), 7);
        return new StoredRecord(new RecordHeader(ballot, new Version(ballot.hlc(), 7), true, RecordHeader.NEVER,
                WriteHistory.beginningIn(1)), Body.NONE);
    }

    private static ConfigurationTransition transition(int epoch) {
        return new ConfigurationTransition(new Configuration(epoch - 1, List.of(SELF)),
                new Configuration(epoch, List.of(SELF)));
    }
}
