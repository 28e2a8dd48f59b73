package io.kadmos.service.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Applied;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.OutcomeUnknown;
import io.kadmos.dht.register.PreconditionFailed;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.format.KeyNames;
import io.kadmos.problem.Problem;
import io.kadmos.service.store.OperationIds;
import io.kadmos.service.store.RetryPolicy;

final class ImportTest {

    private static final String HEADER = "{\"kadmos\":1,\"cluster\":\"c\",\"clusterId\":\"1\","
            + "\"startedAt\":\"2026-01-01T00:00:00Z\"}\n";
    private static final Instant NOW = Instant.parse("2026-01-02T00:00:00Z");

    private final Map<String, Mutation> written = new ConcurrentHashMap<>();
    private final Map<Key, Mutation> grouped = new ConcurrentHashMap<>();

    @Test
    void importsValuesWithTheirExpiry() throws IOException {
        Import running = running(this::write, Duration.ZERO);
        running.read(lines(HEADER + entry("a", "") + entry("b", ",\"expiresAt\":\"2026-01-02T00:00:01.5Z\"")
                + entry("over", ",\"expiresAt\":\"2026-01-02T00:00:00Z\"") + "{\"keys\":3}\n"), _ -> {});
        assertTally(running, 2, 1, 0);
        assertThat(written).containsOnlyKeys("a", "b");
        assertThat(timeToLive("a")).isEmpty();
        assertThat(timeToLive("b")).contains(Duration.ofMillis(1500));
        assertThat(mutation("a").conditions()).isEqualTo(Conditions.NONE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"2036-01-05T00:00:00.001Z", "9999-12-31T23:59:59Z", "+292278994-08-17T07:12:55.808Z",
            "+1000000000-12-31T23:59:59.999999999Z"})
    void refusesAnExpiryThatNoWriteMakes(String expiry) {
        assertThatThrownBy(() -> running(this::write, Duration.ZERO).read(
                lines(HEADER + entry("a", ",\"expiresAt\":\"" + expiry + "\"") + "{\"keys\":1}\n"), _ -> {}))
                .isInstanceOf(Problem.class).hasMessageContaining("line 2").hasMessageContaining("at most 10 years");
        assertThat(written).isEmpty();
    }

    @Test
    void acceptsTheLongestTtlAndSkipsExpiredValues() throws IOException {
        Import running = running(this::write, Duration.ZERO);
        running.read(lines(HEADER + entry("a", ",\"expiresAt\":\"2036-01-02T00:00:00Z\"")
                + entry("b", ",\"expiresAt\":\"-1000000000-01-01T00:00:00Z\"") + "{\"keys\":2}\n"), _ -> {});
        assertTally(running, 1, 1, 0);
    }

    @Test
    void derivesOperationIdsFromImportIdAndKey() throws IOException {
        running(this::write, Duration.ZERO).read(lines(HEADER + entry("a", "") + entry("b", "") + "{\"keys\":2}"),
                _ -> {});
        assertThat(mutation("a").op()).isEqualTo(OperationIds.hash("name", "IMPORT", Key.of("a")));
        assertThat(mutation("b").op()).isEqualTo(OperationIds.hash("name", "IMPORT", Key.of("b")));
    }

    @Test
    void retriesTransientFailuresWithTheSameOperationId() throws IOException {
        AtomicInteger tries = new AtomicInteger();
        Import running = running((key, mutation) -> switch (tries.incrementAndGet()) {
            case 1 -> new NotApplied(NotApplied.Reason.TIMED_OUT);
            case 2 -> {
                write(key, mutation);
                yield new OutcomeUnknown(new Version(1, 2), mutation.op(), OutcomeUnknown.Cause.TIMEOUT);
            }
            default -> {
                assertThat(mutation.op()).isEqualTo(mutation("a").op());
                yield write(key, mutation);
            }
        }, Duration.ofMinutes(1));
        running.read(lines(HEADER + entry("a", "") + "{\"keys\":1}"), _ -> {});
        assertTally(running, 1, 0, 0);
        assertThat(tries).hasValue(3);
    }

    @Test
    void countsWhatExistsAsSkippedAndWhatFailsAsFailed() throws IOException {
        Import running = running((key, mutation) -> switch (key.text()) {
            case "exists" -> new PreconditionFailed(Optional.empty());
            case "full" -> new NotApplied(NotApplied.Reason.STORAGE_FULL);
            default -> write(key, mutation);
        }, Duration.ofMinutes(1));
        running.read(lines(HEADER + entry("exists", "") + entry("full", "") + entry("a", "") + "{\"keys\":3}"),
                _ -> {});
        assertTally(running, 1, 1, 1);
        assertThat(running.tally().firstFailure())
                .hasValueSatisfying(why -> assertThat(why).contains("too little free disk space"));
    }

    @Test
    void writesSinglyWhatItsGroupHasNotCreated() throws IOException {
        Import running = running(grouping(key -> !key.text().endsWith("7")), Duration.ZERO);
        running.read(lines(HEADER + entries(1_000) + "{\"keys\":1000}"), _ -> {});
        assertTally(running, 1_000, 0, 0);
        assertThat(written).hasSize(100)
                .allSatisfy((key, mutation) -> assertThat(mutation).isEqualTo(grouped.get(Key.of(key))));
    }

    @Test
    void triesFewGroupsWhileTheyCreateNothing() throws IOException {
        Import running = running(grouping(_ -> false), Duration.ZERO);
        running.read(lines(HEADER + entries(50_000) + "{\"keys\":50000}"), _ -> {});
        assertTally(running, 50_000, 0, 0);
        assertThat(grouped).hasSizeLessThan(6_000);
    }

    @Test
    void returnsToGroupsAfterTheKeysThatExist() throws IOException {
        Import running = running(grouping(key -> Integer.parseInt(key.text().substring(1)) >= 10_000), Duration.ZERO);
        running.read(lines(HEADER + entries(50_000) + "{\"keys\":50000}"), _ -> {});
        assertTally(running, 50_000, 0, 0);
        assertThat(written).hasSizeLessThan(20_000);
    }

    @Test
    void countsTheKeysThatWereStoredBeforeADenial() {
        Import.Target groups = grouping(key -> !key.text().equals("k0"));
        Import running = running(new Import.Target() {
            @Override
            public WriteOutcome write(Key key, Mutation mutation) {
                throw new Problem(Problem.Kind.FORBIDDEN, "the token was revoked");
            }

            @Override
            public Collection<Key> createAll(Map<Key, Mutation> puts, int bytes) {
                return groups.createAll(puts, bytes);
            }
        }, Duration.ZERO);
        assertThatThrownBy(() -> running.read(lines(HEADER + entries(1_000) + "{\"keys\":1000}"), _ -> {}))
                .isInstanceOf(Problem.class).hasMessageContaining("revoked");
        assertTally(running, grouped.size() - 1, 0, 0);
    }

    @Test
    void countsTheWritesThatEndAfterADenial() {
        CountDownLatch started = new CountDownLatch(3);
        Import running = running((key, mutation) -> {
            started.countDown();
            try {
                started.await();
                if (key.text().equals("denied")) {
                    throw new Problem(Problem.Kind.FORBIDDEN, "the token was revoked");
                }
                Thread.sleep(200);
            } catch (InterruptedException _) {
                throw Pipeline.interrupted();
            }
            return key.text().equals("exists") ? new PreconditionFailed(Optional.empty()) : write(key, mutation);
        }, Duration.ZERO);
        String keys = entry("denied", "") + entry("exists", "") + entry("new", "");
        assertThatThrownBy(() -> running.read(lines(HEADER + keys + "{\"keys\":3}"), _ -> {}))
                .isInstanceOf(Problem.class).hasMessageContaining("revoked");
        assertTally(running, 1, 1, 0);
    }

    private Import.Target grouping(Predicate<Key> isNew) {
        return new Import.Target() {
            @Override
            public WriteOutcome write(Key key, Mutation mutation) {
                return ImportTest.this.write(key, mutation);
            }

            @Override
            public Collection<Key> createAll(Map<Key, Mutation> puts, int bytes) {
                grouped.putAll(puts);
                return puts.keySet().stream().filter(isNew).toList();
            }
        };
    }

    private static String entries(int count) {
        return IntStream.range(0, count).mapToObj(i -> entry("k" + i, "")).collect(Collectors.joining());
    }

    @Test
    void abortsAfterTooManyFailures() throws IOException {
        Import running = running((key, mutation) -> new NotApplied(NotApplied.Reason.STORAGE_FULL), Duration.ZERO);
        running.read(lines(HEADER + entries(10_000)), _ -> {});
        assertThat(running.tally().failed()).isBetween((long) Import.MAX_FAILURES,
                (long) Import.MAX_FAILURES + Import.MAX_IN_FLIGHT);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"'' | line 1: a backup must begin with its header",
            "k | line 1: a backup must begin with its header", "h | line 2: the backup is truncated after 0 keys",
            "hk | line 3: the backup is truncated after 1 key", "hkx | line 3: invalid JSON at column",
            "hkh | line 3: a backup must have only one header", "hk2 | line 3: the last line says that the backup has 2"
                    + " keys, but it has 1",
            "hk1k | line 4: nothing must follow the last line of a backup",
            "hkb | line 3: the export failed here: no majority"})
    void reportsWhichLineIsWrong(String shape, String problem) {
        String text = shape.chars().mapToObj(c -> switch (c) {
            case 'h' -> HEADER;
            case 'k' -> entry("a", "");
            case 'b' -> "{\"error\":\"no majority\"}\n";
            case 'x' -> "x\n";
            default -> "{\"keys\":" + (char) c + "}\n";
        }).collect(Collectors.joining());
        Import running = running(this::write, Duration.ZERO);
        assertThatThrownBy(() -> running.read(lines(text), _ -> {})).isInstanceOf(Problem.class)
                .hasMessageStartingWith(problem);
        assertTally(running, shape.startsWith("hk") ? 1 : 0, 0, 0);
    }

    private static void assertTally(Import running, long imported, long skipped, long failed) {
        assertThat(running.tally()).extracting(Import.Tally::imported, Import.Tally::skipped, Import.Tally::failed)
                .containsExactly(imported, skipped, failed);
    }

    private Optional<Duration> timeToLive(String key) {
        return mutation(key).effect() instanceof Effect.Put(_, var timeToLive)
                ? Optional.ofNullable(timeToLive)
                : Optional.empty();
    }

    private Mutation mutation(String key) {
        return Objects.requireNonNull(written.get(key));
    }

    private WriteOutcome write(Key key, Mutation mutation) {
        written.put(key.text(), mutation);
        return new Written(new Applied(new Version(1, 2), true, null, OptionalLong.of(1), null), 3, 3);
    }

    private static Import running(Import.Target target, Duration waitLimit) {
        Import.Uploads none = (_, _, _, _) -> {
            throw new AssertionError("the backup has no large values");
        };
        return new Import(new Import.Rules("name", Import.Existing.REPLACE, false), target, none,
                new RetryPolicy(waitLimit),
                4,
                InstantSource.fixed(NOW));
    }

    private static String entry(String key, String more) {
        return "{\"key\":\"" + key + "\",\"contentType\":\"a/b\",\"value\":\"aGVsbG8=\"" + more + "}\n";
    }

    private static BackupReader lines(String text) {
        BackupFormat format = new BackupFormat(new KeyNames(100), 100);
        return new BackupReader(new ByteArrayInputStream(text.getBytes(UTF_8)), format);
    }
}
