package io.kadmos.dht.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Ballot;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.ChangePoint;
import io.kadmos.dht.record.HybridClock;
import io.kadmos.dht.record.KeyPrefixes;
import io.kadmos.dht.record.RecordHeader;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.StoredRecord;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.record.WriteHistory;
import io.kadmos.dht.runtime.FakeLoop;
import io.kadmos.dht.storage.KeyChangeLog.Page;

class KeyChangeLogTest {

    private static final KeyPrefixes ALL = new KeyPrefixes(List.of(Bytes.EMPTY));

    private final HybridClock clock = new HybridClock(HybridClock.at(FakeLoop.NOW));
    private final KeyChangeLog log = new KeyChangeLog();
    private final List<String> heard = new ArrayList<>();

    @Test
    void reportsTheLatestChangeOfEachKeyAfterAPoint() {
        open();
        store("a", "b", "a", "c");
        Page first = log.changesAfter(new ChangePoint(7, 0), ALL).orElseThrow();
        assertThat(keys(first)).containsExactly("b", "a", "c");
        assertThat(first.isAll()).isTrue();
        store("b");
        assertThat(keys(log.changesAfter(first.upTo(), ALL).orElseThrow())).containsExactly("b");
        assertThat(keys(log.changesAfter(new ChangePoint(7, 0), new KeyPrefixes(List.of(bytes("a")))).orElseThrow()))
                .containsExactly("a");
        assertThat(heard).containsExactly("a", "b", "a", "c", "b");
    }

    @Test
    void reportsNothingBeforeItIsDurable() {
        open();
        long before = clock.latest();
        Runnable durable = log.storing(Key.of("a"), record(clock.latest()), () -> {});
        clock.tick(FakeLoop.NOW.plusSeconds(1));
        assertThat(keys(log.changesAfter(log.end(), ALL).orElseThrow())).isEmpty();
        assertThat(log.complete()).as("a write is under way since then").isEqualTo(before);
        durable.run();
        assertThat(heard).containsExactly("a");
        assertThat(log.complete()).isEqualTo(clock.latest());
    }

    @Test
    void reportsAWriteThatBeganBeforeAnyWatch() {
        Runnable durable = log.storing(Key.of("a"), record(clock.latest()), () -> {});
        open();
        assertThat(log.complete()).as("it is not known what is under way").isZero();
        durable.run();
        assertThat(heard).containsExactly("a");
        assertThat(log.complete()).isEqualTo(clock.latest());
    }

    @Test
    void forgetsTheOldestChangesAndReportsIt() {
        open();
        int most = KeyChangeLog.MAX_BYTES / 350;
        IntStream.range(0, most + 10).forEach(i -> store("key-" + i));
        assertThat(log.changesAfter(new ChangePoint(7, 0), ALL)).isEmpty();
        Optional<Page> reported = log.changesAfter(new ChangePoint(7, most), ALL);
        assertThat(keys(reported.orElseThrow())).hasSize(10);
        assertThat(log.changesAfter(new ChangePoint(6, most), ALL)).as("another log").isEmpty();
        assertThat(log.changesAfter(new ChangePoint(7, Long.MAX_VALUE), ALL)).as("a point that never was").isEmpty();
    }

    @Test
    void knowsWhatIsInProgressWhenItIsClosedAndOpenedMeanwhile() {
        open();
        long before = clock.latest();
        Runnable durable = log.storing(Key.of("a"), record(before), () -> {});
        clock.tick(FakeLoop.NOW.plusSeconds(1));
        log.close();
        open();
        Runnable next = log.storing(Key.of("b"), record(clock.latest()), () -> {});
        assertThat(log.complete()).isEqualTo(before);
        durable.run();
        next.run();
        assertThat(heard).containsExactly("a", "b");
        assertThat(log.complete()).isEqualTo(clock.latest());
    }

    @Test
    void aKeyThatChangesOftenTakesNoMoreSpaceThanAnother() {
        open();
        store("a");
        IntStream.range(0, KeyChangeLog.MAX_BYTES / 350).forEach(i -> store("b"));
        assertThat(keys(log.changesAfter(new ChangePoint(7, 0), ALL).orElseThrow())).containsExactly("a", "b");
    }

    @Test
    void aLogThatWasClosedBeginsAgain() {
        open();
        IntStream.range(0, KeyChangeLog.MAX_BYTES / 400).forEach(i -> store("key-" + i));
        Runnable begunBefore = log.storing(Key.of("before"), record(clock.latest()), () -> {});
        log.close();
        Runnable begunMeanwhile = log.storing(Key.of("meanwhile"), record(clock.latest()), () -> {});
        log.open(clock, 8, key -> heard.add(key.text()));
        ChangePoint begin = log.end();
        clock.tick(FakeLoop.NOW.plusSeconds(1));
        begunBefore.run();
        begunMeanwhile.run();
        assertThat(log.complete()).as("nothing is under way").isEqualTo(clock.latest());
        assertThat(keys(log.changesAfter(begin, ALL).orElseThrow())).containsExactly("before", "meanwhile");
        IntStream.range(0, KeyChangeLog.MAX_BYTES / 350).forEach(i -> store("key-" + i));
        assertThat(log.changesAfter(begin, ALL)).as("its bound is that of before").isEmpty();
    }

    @Test
    void reportsMuchInSeveralParts() {
        open();
        IntStream.range(0, 500).forEach(i -> store("key-" + i + "x".repeat(400)));
        List<Page> parts = new ArrayList<>(List.of(log.changesAfter(new ChangePoint(7, 0), ALL).orElseThrow()));
        while (!parts.getLast().isAll()) {
            parts.add(log.changesAfter(parts.getLast().upTo(), ALL).orElseThrow());
        }
        assertThat(parts).allMatch(part -> part.rows().size() < KeyChangeLog.MAX_RESPONSE_BYTES / 400);
        assertThat(parts.stream().flatMap(part -> keys(part).stream())).hasSize(500).doesNotHaveDuplicates();
    }

    @Test
    void knowsWhetherARecordOfAnotherReplicaMayBeNews() {
        assertThat(log.isRecent(record(before(KeyChangeLog.RECENT) - 1))).as("while nobody follows").isTrue();
        open();
        assertThat(log.isRecent(record(before(KeyChangeLog.RECENT)))).isTrue();
        assertThat(log.isRecent(record(before(KeyChangeLog.RECENT) - 1))).isFalse();
    }

    /** Since the round began, the node's clock may have adopted a timestamp far ahead from another node. */
    @Test
    void logsEveryAcceptanceHoweverOldItsBallot() {
        ManualDisk disk = new ManualDisk();
        FakeLoop loop = new FakeLoop();
        Rows rows = PlainRows.of(disk, new PromiseCeiling(new NodeMetadata(disk), loop), 1 << 20, event -> {});
        rows.changes().open(clock, 7, key -> heard.add(key.text()));
        StoredRecord old = record(before(KeyChangeLog.RECENT) - 1);
        rows.cover(old, () -> {
            rows.load(new Slot(1), Key.of("accepted"), row -> rows.store(row, old, () -> {}));
            rows.load(new Slot(1), Key.of("taken over"), row -> rows.storeTransferred(row, old));
        });
        IntStream.range(0, 5).forEach(_ -> {
            disk.sync();
            loop.run();
        });
        assertThat(heard).containsExactly("accepted");
    }

    @Test
    void aLogThatWasClosedDoesNotContinue() {
        open();
        ChangePoint end = log.end();
        log.close();
        store("a");
        open();
        store("b");
        assertThat(log.changesAfter(end, ALL)).isEmpty();
    }

    private long before(Duration span) {
        return clock.latest() - HybridClock.span(span);
    }

    private void open() {
        log.open(clock, 7, key -> heard.add(key.text()));
    }

    private void store(String... keys) {
        for (String key : keys) {
            store(Key.of(key), clock.latest());
        }
    }

    private void store(Key key, long hlc) {
        log.storing(key, record(hlc), () -> {}).run();
    }

    private static StoredRecord record(long hlc) {
        return new StoredRecord(new RecordHeader(new Ballot(1, hlc, 1), new Version(hlc, 1), false, RecordHeader.NEVER,
                WriteHistory.beginningIn(1)), new Body("text/plain", bytes("x")));
    }

    private static List<String> keys(Page reported) {
        return reported.rows().stream().map(row -> row.key().text()).toList();
    }

    private static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(UTF_8));
    }
}
