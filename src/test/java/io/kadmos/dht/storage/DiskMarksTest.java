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

class DiskMarksTest {

    private static final Member ONE = member(1);

    private final ManualDisk disk = new ManualDisk();
    private final FakeLoop loop = new FakeLoop();

    @Test
    void knowsTheGreatestNumberThatItSaw() {
        DiskMarks marks = load();
        assertThat(marks.of(ONE)).isZero();
        marks.seen(ONE, 9);
        marks.seen(ONE, 4);
        assertThat(marks.of(ONE)).isEqualTo(9);
        assertThat(marks.of(member(2))).isZero();
    }

    @Test
    void writesManyAtOnceAndCountsThem() {
        DiskMarks marks = load();
        marks.seen(ONE, 9);
        marks.seen(member(2), 5);
        marks.seen(ONE, 10);
        assertThat(disk.count('m')).isZero();
        loop.fireTimers();
        assertThat(disk.count('m')).isEqualTo(2);
        assertThat(marks.writtenEdits()).isEqualTo(2);
        assertThat(load().of(ONE)).isEqualTo(10);
    }

    @Test
    void writesNothingThatIsNoNews() {
        DiskMarks marks = load();
        marks.seen(ONE, 9);
        loop.fireTimers();
        marks.seen(ONE, 9);
        loop.fireTimers();
        assertThat(marks.writtenEdits()).isEqualTo(1);
        marks.seen(ONE, 10);
        loop.fireTimers();
        assertThat(marks.writtenEdits()).isEqualTo(2);
        assertThat(load().of(ONE)).isEqualTo(10);
    }

    @Test
    void forgetsWhomItDidNotHearOfForTheLongestTime() {
        DiskMarks marks = load();
        for (int i = 0; i < DiskMarks.MAX_MARKS; i++) {
            marks.seen(member(i), 1);
        }
        loop.fireTimers();
        marks.seen(member(0), 2);
        marks.seen(member(DiskMarks.MAX_MARKS), 1);
        assertThat(marks.of(ONE)).isZero();
        assertThat(marks.of(member(0))).isEqualTo(2);
        loop.fireTimers();
        assertThat(disk.count('m')).isEqualTo(DiskMarks.MAX_MARKS);
        assertThat(load().of(ONE)).isZero();
    }

    @Test
    void aDamagedMarkStopsTheStart() {
        load().seen(ONE, 9);
        loop.fireTimers();
        disk.damage('m');
        List<StorageException> problems = new ArrayList<>();
        new DiskMarks(disk, loop).load(problem -> problem.ifPresent(problems::add));
        assertThat(problems).singleElement().satisfies(problem -> assertThat(problem).hasMessageContaining("marks"));
    }

    @Test
    void aDiskThatIsGivenUpStaysSoAndItsMarkIsCountedLikeAnyOther() {
        DiskMarks marks = load();
        marks.giveUp(List.of(ONE), () -> {});
        disk.sync();
        assertThat(marks.writtenEdits()).isEqualTo(disk.durableEdits());
        assertThat(load().isGivenUp(ONE)).isTrue();
    }

    private DiskMarks load() {
        DiskMarks marks = new DiskMarks(disk, loop);
        List<Optional<StorageException>> loaded = new ArrayList<>();
        marks.load(loaded::add);
        assertThat(loaded).containsExactly(Optional.empty());
        return marks;
    }

    private static Member member(int disk) {
        return new Member(Id.ofNode("c", "node"), new DiskId(0, disk));
    }
}
