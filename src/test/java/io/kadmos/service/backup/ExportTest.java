package io.kadmos.service.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Bytes;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.record.Slot;
import io.kadmos.dht.record.UploadId;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.FailureCause;
import io.kadmos.dht.register.KeyPage;
import io.kadmos.dht.register.Read.Value;
import io.kadmos.format.KeyNames;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.api.ValueSink;
import io.kadmos.service.backup.BackupLine.End;
import io.kadmos.service.backup.BackupLine.Header;

final class ExportTest {

    private static final Header HEADER = new Header("c", "0123", Instant.EPOCH);
    private static final int PAGE = 3;
    private static final int KEYS_OF_A_SLOT = 8;
    private static final int SLOTS = 40;

    private final BackupFormat format = new BackupFormat(new KeyNames(100), 100);
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    @Test
    void writesEveryValueOfEveryPageOfEverySlotAndTheirNumber() throws IOException {
        assertThat(new Export(new Shelf(), format, 4, out).write(HEADER, SLOTS, false).keys())
                .isEqualTo(SLOTS * KEYS_OF_A_SLOT);
        List<String> lines = lines();
        assertThat(lines.getFirst() + "\n").isEqualTo(new String(format.header(HEADER), UTF_8));
        assertThat(lines.subList(1, lines.size() - 1)).isEqualTo(IntStream.range(0, SLOTS).boxed()
                .flatMap(slot -> keysOf(new Slot(slot)))
                .map(key -> new String(format.entry(key, value(key)), UTF_8).strip()).toList());
        assertThat(format.parse(BackupFormat.read(new ByteArrayInputStream(lines.getLast().getBytes(UTF_8)))))
                .isEqualTo(new End(SLOTS * KEYS_OF_A_SLOT));
    }

    @Test
    void leavesOutKeysThatHoldNothing() throws IOException {
        Shelf shelf = new Shelf() {
            @Override
            public Optional<Value> get(Key key) {
                return key.text().endsWith("-0") ? Optional.of(value(key)) : Optional.empty();
            }
        };
        assertThat(new Export(shelf, format, 4, out).write(HEADER, SLOTS, false).keys()).isEqualTo(SLOTS);
    }

    @Test
    void namesInTheLastLineWhatIsCorrupt() throws IOException {
        Shelf shelf = new Shelf() {
            @Override
            public Optional<Value> get(Key key) {
                if (key.text().equals("3-1")) {
                    throw Outcomes.notApplied(new FailureCause.CorruptKey(key, List.of()));
                }
                return super.get(key);
            }
        };
        Export export = new Export(shelf, format, 4, out);
        assertThat(export.write(HEADER, SLOTS, false).keys()).isEqualTo(SLOTS * KEYS_OF_A_SLOT - 1);
        assertThat(lines().getLast()).isEqualTo("{\"keys\":319,\"missing\":1,\"damaged\":[\"3-1\"]}");
        assertThat(format.parse(BackupFormat.read(new ByteArrayInputStream(lines().getLast().getBytes(UTF_8)))))
                .isEqualTo(new End(319, 1, List.of("3-1"), List.of(), false));
    }

    @Test
    void endsWithAnErrorIfSomethingCannotBeRead() {
        Shelf shelf = new Shelf() {
            @Override
            public KeyPage list(Slot slot, @Nullable Key after) {
                if (slot.index() == 5 && after != null) {
                    throw new Problem(Kind.NOT_APPLIED, "no majority");
                }
                return super.list(slot, after);
            }
        };
        assertThatThrownBy(() -> new Export(shelf, format, 4, out).write(HEADER, SLOTS, false))
                .hasMessage("no majority");
        assertThat(lines().getLast()).isEqualTo("{\"error\":\"no majority\"}");
    }

    @Test
    void readsNotFarAheadOfASlowReader() {
        Shelf shelf = new Shelf();
        OutputStream stuck = new OutputStream() {
            private int lines;

            @Override
            public void write(int one) {
                throw new AssertionError("lines are written as a whole");
            }

            @Override
            public void write(byte[] line) throws IOException {
                if (++lines == 2) {
                    throw new IOException("full");
                }
            }
        };
        assertThatThrownBy(() -> new Export(shelf, format, 4, stuck).write(HEADER, SLOTS, false)).hasMessage("full");
        assertThat(shelf.gets.get()).isLessThanOrEqualTo(4);
    }

    @ParameterizedTest
    @CsvSource({"100, 64", "100000, 4"})
    void readsFurtherAheadOnlyAmongSmallValues(int valueBytes, int readsAhead) throws IOException {
        AtomicInteger listed = new AtomicInteger();
        AtomicInteger written = new AtomicInteger();
        IntSummaryStatistics ahead = new IntSummaryStatistics();
        Shelf shelf = new Shelf() {
            @Override
            public KeyPage list(Slot slot, @Nullable Key after) {
                ahead.accept(listed.get() - written.get());
                return KeyPage.of(List.of(Key.of("k" + listed.incrementAndGet())), Set.of(), listed.get() < 400);
            }

            @Override
            public Optional<Value> get(Key key) {
                return Optional.of(valueOfLength(valueBytes));
            }

            @Override
            public boolean includes(Key key, Value value) {
                written.incrementAndGet();
                return false;
            }
        };

        assertThat(new Export(shelf, format, 4, out).write(HEADER, 1, false).keys()).isZero();
        assertThat(ahead.getMax()).isEqualTo(readsAhead);
    }

    @Test
    void readsAnUnexpectedlyLargeValueAgainWhenItsTurnComes() throws IOException {
        Key large = Key.of("38-3");
        Shelf shelf = new Shelf() {
            @Override
            public Optional<Value> get(Key key) {
                return super.get(key).map(small -> key.equals(large) ? valueOfLength(100_000) : small);
            }
        };

        assertThat(new Export(shelf, format, 4, out).write(HEADER, SLOTS, false).keys())
                .isEqualTo(SLOTS * KEYS_OF_A_SLOT);
        assertThat(lines()).contains(new String(format.entry(large, valueOfLength(100_000)), UTF_8).strip());
        assertThat(shelf.gets).hasValue(SLOTS * KEYS_OF_A_SLOT + 1);
    }

    @Test
    void readsNoValueThatCameWithItsPage() throws IOException {
        Shelf shelf = new Shelf() {
            @Override
            public KeyPage list(Slot slot, @Nullable Key after) {
                KeyPage page = super.list(slot, after);
                return new KeyPage(page.keys(), Set.of(), false, page.last(),
                        page.keys().stream().collect(Collectors.toMap(key -> key, ExportTest::value)));
            }
        };

        assertThat(new Export(shelf, format, 4, out).write(HEADER, SLOTS, false).keys())
                .isEqualTo(SLOTS * KEYS_OF_A_SLOT);
        assertThat(shelf.gets).hasValue(0);
    }

    @Test
    void writesTheCurrentValueIfTheSnapshotIsLostWithinALargeOne() throws IOException {
        Manifest manifest = new Manifest(new UploadId(new Version(1, 2), 3), 2_000_000, 1_000_000, "a/b", "");
        AtomicBoolean hasSnapshot = new AtomicBoolean(true);
        Shelf shelf = new Shelf() {
            @Override
            public Optional<Value> get(Key key) {
                return Optional.of(new Value(new Version(1, 2), manifest.body(), null))
                        .filter(_ -> hasSnapshot.get() && key.text().equals("0-0")).or(() -> super.get(key));
            }

            @Override
            public boolean isConsistent() {
                return hasSnapshot.get();
            }

            @Override
            public void download(Manifest large, ValueSink sink) {
                hasSnapshot.set(false);
                throw new Problem(Kind.NOT_APPLIED, "lost");
            }
        };

        assertThat(new Export(shelf, format, 4, out).write(HEADER, 1, false).keys()).isEqualTo(KEYS_OF_A_SLOT);
        assertThat(lines()).containsSequence("{\"aborted\":\"lost\"}",
                new String(format.entry(Key.of("0-0"), value(Key.of("0-0"))), UTF_8).strip())
                .endsWith("{\"keys\":8,\"consistent\":false}");
    }

    private static Value valueOfLength(int bytes) {
        return new Value(new Version(1, 2), new Body("a/b", Bytes.wrap(new byte[bytes])), null);
    }

    private List<String> lines() {
        return out.toString(UTF_8).lines().toList();
    }

    private static Stream<Key> keysOf(Slot slot) {
        return IntStream.range(0, KEYS_OF_A_SLOT).mapToObj(i -> Key.of(slot.index() + "-" + i));
    }

    private static Value value(Key key) {
        return new Value(new Version(1, 2), new Body("a/b", Bytes.wrap(key.text().getBytes(UTF_8))), null);
    }

    /** A source with several keys in each slot, listed in small pages. */
    private static class Shelf implements Export.Source {

        private final AtomicInteger gets = new AtomicInteger();

        @Override
        public KeyPage list(Slot slot, @Nullable Key after) {
            List<Key> rest = keysOf(slot).filter(key -> after == null || key.compareTo(after) > 0).toList();
            return KeyPage.of(rest.subList(0, Math.min(PAGE, rest.size())), Set.of(), rest.size() > PAGE);
        }

        @Override
        public Optional<Value> get(Key key) {
            gets.incrementAndGet();
            return Optional.of(value(key));
        }

        @Override
        public boolean isConsistent() {
            return true;
        }

        @Override
        public boolean includes(Key key, Value value) {
            return true;
        }

        @Override
        public void download(Manifest manifest, ValueSink sink) {
            throw new AssertionError("the shelf has no large values");
        }
    }
}
