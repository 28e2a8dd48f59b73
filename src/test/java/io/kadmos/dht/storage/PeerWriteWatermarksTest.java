package io.kadmos.dht.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Id;
import io.kadmos.dht.record.DiskId;
import io.kadmos.dht.record.Member;
import io.kadmos.dht.runtime.FakeLoop;

class PeerWriteWatermarksTest {

    private static final Member ONE = member(1);

    private final ManualDisk disk = new ManualDisk();
    private final FakeLoop loop = new FakeLoop();

    @Test
    void knowsTheGreatestNumberThatItSaw() {
        PeerWriteWatermarks watermarks = load();
        assertThat(watermarks.of(ONE)).isZero();
        watermarks.seen(ONE, 9);
        watermarks.seen(ONE, 4);
        assertThat(watermarks.of(ONE)).isEqualTo(9);
        assertThat(watermarks.of(member(2))).isZero();
    }

    @Test
    void writesManyAtOnceAndCountsThem() {
        PeerWriteWatermarks watermarks = load();
        watermarks.seen(ONE, 9);
        watermarks.seen(member(2), 5);
        watermarks.seen(ONE, 10);
        assertThat(disk.count('m')).isZero();
        loop.fireTimers();
        assertThat(disk.count('m')).isEqualTo(2);
        assertThat(watermarks.writtenEdits()).isEqualTo(2);
        assertThat(load().of(ONE)).isEqualTo(10);
    }

    @Test
    void doesNotWriteUnchangedWatermarks() {
        PeerWriteWatermarks watermarks = load();
        watermarks.seen(ONE, 9);
        loop.fireTimers();
        watermarks.seen(ONE, 9);
        loop.fireTimers();
        assertThat(watermarks.writtenEdits()).isEqualTo(1);
        watermarks.seen(ONE, 10);
        loop.fireTimers();
        assertThat(watermarks.writtenEdits()).isEqualTo(2);
        assertThat(load().of(ONE)).isEqualTo(10);
    }

    @Test
    void forgetsWhomItDidNotHearOfForTheLongestTime() {
        PeerWriteWatermarks watermarks = load();
        for (int i = 0; i < PeerWriteWatermarks.MAX_WATERMARKS; i++) {
            watermarks.seen(member(i), 1);
        }
        loop.fireTimers();
        watermarks.seen(member(0), 2);
        watermarks.seen(member(PeerWriteWatermarks.MAX_WATERMARKS), 1);
        assertThat(watermarks.of(ONE)).isZero();
        assertThat(watermarks.of(member(0))).isEqualTo(2);
        loop.fireTimers();
        assertThat(disk.count('m')).isEqualTo(PeerWriteWatermarks.MAX_WATERMARKS);
        assertThat(load().of(ONE)).isZero();
    }

    @Test
    void aCorruptWatermarkStopsTheStart() {
        load().seen(ONE, 9);
        loop.fireTimers();
        disk.corrupt('m');
        List<StorageException> problems = new ArrayList<>();
        new PeerWriteWatermarks(disk, loop).load(problem -> problem.ifPresent(problems::add));
        assertThat(problems).singleElement().satisfies(problem -> assertThat(problem).hasMessageContaining("marks"));
    }

    @Test
    void aDiskThatIsForceRemovedStaysSoAndItsWatermarkIsCountedLikeAnyOther() {
        PeerWriteWatermarks watermarks = load();
        watermarks.forceRemove(List.of(ONE), () -> {});
        disk.sync();
        assertThat(watermarks.writtenEdits()).isEqualTo(disk.durableEdits());
        assertThat(load().isForceRemoved(ONE)).isTrue();
    }

    @Test
    void aForceRemovedDiskStaysSoHoweverManyOtherDisksAreSeen() {
        PeerWriteWatermarks watermarks = load();
        watermarks.forceRemove(List.of(ONE), () -> {});
        seeAsManyAsFit(watermarks);
        assertThat(watermarks.isForceRemoved(ONE)).isTrue();

        PeerWriteWatermarks restarted = load();
        restarted.seen(member(0), 1);
        loop.fireTimers();
        assertThat(restarted.isForceRemoved(ONE)).isTrue();
        assertThat(load().isForceRemoved(ONE)).isTrue();
    }

    @Test
    void aForceRemovalSurvivesARestartWhenTheTableIsFull() {
        PeerWriteWatermarks watermarks = load();
        seeAsManyAsFit(watermarks);
        Member last = member(PeerWriteWatermarks.MAX_WATERMARKS + 2);
        watermarks.forceRemove(List.of(ONE, last), () -> {});
        disk.sync();

        PeerWriteWatermarks restarted = load();
        assertThat(List.of(ONE, last)).allMatch(restarted::isForceRemoved);
        assertThat(restarted.of(member(PeerWriteWatermarks.MAX_WATERMARKS + 1))).isEqualTo(1);
    }

    @Test
    void aPendingWatermarkDoesNotUndoAForceRemoval() {
        PeerWriteWatermarks watermarks = load();
        watermarks.seen(ONE, 9);
        watermarks.forceRemove(List.of(ONE), () -> {});
        watermarks.seen(ONE, 10);
        loop.fireTimers();
        assertThat(load().isForceRemoved(ONE)).isTrue();
    }

    /** Sees the disks from number 2 on, and writes their watermarks. */
    private void seeAsManyAsFit(PeerWriteWatermarks watermarks) {
        for (int i = 0; i < PeerWriteWatermarks.MAX_WATERMARKS; i++) {
            watermarks.seen(member(i + 2), 1);
        }
        loop.fireTimers();
    }

    private PeerWriteWatermarks load() {
        PeerWriteWatermarks watermarks = new PeerWriteWatermarks(disk, loop);
        List<Optional<StorageException>> loaded = new ArrayList<>();
        watermarks.load(loaded::add);
        assertThat(loaded).containsExactly(Optional.empty());
        return watermarks;
    }

    private static Member member(int disk) {
        return new Member(Id.ofNode("c", "node"), new DiskId(0, disk));
    }
}
