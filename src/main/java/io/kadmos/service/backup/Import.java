package io.kadmos.service.backup;

import java.io.IOException;
import java.io.InputStream;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.OpId;
import io.kadmos.dht.register.Commit;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.Mutation;
import io.kadmos.dht.register.Mutation.Effect;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.OutcomeUnknown;
import io.kadmos.dht.register.PreconditionFailed;
import io.kadmos.dht.register.Refused;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.service.backup.BackupLine.End;
import io.kadmos.service.backup.BackupLine.Entry;
import io.kadmos.service.backup.BackupLine.Header;
import io.kadmos.service.backup.BackupLine.LargeEntry;
import io.kadmos.service.policy.ConditionalWrite;
import io.kadmos.service.store.OperationIds;
import io.kadmos.service.store.RetryPolicy;

/**
 * Streams a backup into the cluster, writing each key independently and with its expiry. Keys before a malformed line
 * stay written. Small keys are first tried in {@link ImportGroups groups}. One thread reads; the writes run on other
 * threads.
 */
public final class Import {

    /** The number of failed keys at which the import stops. */
    static final int MAX_FAILURES = 100;
    private static final int MAX_NAMED_CONFLICTS = 10;
    private static final Conditions IF_ABSENT = new Conditions(null, new Conditions.Tags.Any());
    /** Enough small writes to share datagrams and disk syncs. */
    static final int MAX_IN_FLIGHT = 128;
    /** The memory of a write besides its value: the key, a thread and the messages. */
    private static final int WRITE_BYTES = 8 << 10;

    private final Rules rules;
    private final Target target;
    private final Uploads uploads;
    private final RetryPolicy retries;
    /** The memory for values, in values of 1 MiB, besides the one that is being read. */
    private final int values;
    private final InstantSource clock;
    private final Tally tally = new Tally();
    private final ImportGroups groups = new ImportGroups();
    /** Shared by all single writes, including those of the keys that a group has not created. */
    private final Semaphore singleWrites = new Semaphore(MAX_IN_FLIGHT);

    Import(Rules rules, Target target, Uploads uploads, RetryPolicy retries, int values, InstantSource clock) {
        this.rules = rules;
        this.target = target;
        this.uploads = uploads;
        this.retries = retries;
        this.values = values;
        this.clock = clock;
    }

    /**
     * How keys are written.
     *
     * @param name of this import: a key that is written again under the same name is written once
     * @param isKeysOnly whether the cluster may lack the {@link Protections} of the backup
     */
    public record Rules(String name, Existing existing, boolean isKeysOnly) {}

    /** What becomes of a key that exists. */
    public enum Existing {
        /** It stays, and counts as a conflict if it has other content. */
        REFUSE, KEEP, REPLACE
    }

    /** What the import writes to. Callable from many threads. */
    @FunctionalInterface
    interface Target {

        /** Applies a mutation once. */
        WriteOutcome write(Key key, Mutation mutation);

        /** Tries many puts of this total size at once, and returns the keys that it has created. Others may be too. */
        default Collection<Key> createAll(Map<Key, Mutation> puts, int bytes) {
            return List.of();
        }

        /** Runs a write that may replace a value, after the policy of the key has kept that value. */
        default WriteOutcome replace(Key key, ConditionalWrite write, boolean isRepeatable) throws IOException {
            return write.apply(Conditions.NONE);
        }

        /** Whether a key has a value with this content, which does not expire if it must be permanent. */
        default boolean has(Key key, ContentHash content, boolean isPermanent) throws IOException {
            return false;
        }
    }

    /** Where the import stores large values. */
    @FunctionalInterface
    interface Uploads {

        /**
         * Stores all bytes of a stream, and then applies the commit.
         *
         * @throws Problem of kind {@code VALUE_TOO_LARGE} if the length exceeds the limit, or if the upload fails
         */
        WriteOutcome write(Key key, int length, InputStream value, Supplier<Commit> commit) throws IOException;
    }

    /**
     * The number of keys by outcome. The writing threads count, because a denial discards the results of the tasks
     * that are in flight.
     */
    public static final class Tally {

        private long imported;
        private long skipped;
        private long failed;
        private long conflicts;
        private final List<String> conflicting = new ArrayList<>();
        private @Nullable String firstFailure;
        private @Nullable End end;

        public synchronized long imported() {
            return imported;
        }

        public synchronized long skipped() {
            return skipped;
        }

        public synchronized long failed() {
            return failed;
        }

        /** The number of keys that exist with other content. They count as skipped too. */
        synchronized long conflicts() {
            return conflicts;
        }

        /** The first of those keys. */
        synchronized List<String> conflicting() {
            return List.copyOf(conflicting);
        }

        /** The last line of the backup, if it says that the export left keys out. */
        public Optional<End> partial() {
            return Optional.ofNullable(end).filter(End::isPartial);
        }

        /** Whether the last line of the backup says that it is not consistent. */
        public boolean isInconsistent() {
            return end != null && end.isInconsistent();
        }

        /** Whether no key was reached. */
        synchronized boolean isEmpty() {
            return imported + skipped + failed == 0;
        }

        /** The reason why the first failed key was not written. */
        synchronized Optional<String> firstFailure() {
            return Optional.ofNullable(firstFailure);
        }

        private synchronized void countImported(int keys) {
            imported += keys;
        }

        private synchronized Ending count(Ending ending) {
            switch (ending) {
                case Ending.Imported() -> imported++;
                case Ending.Skipped() -> skipped++;
                case Ending.Conflict(var key) -> {
                    skipped++;
                    if (++conflicts <= MAX_NAMED_CONFLICTS) {
                        conflicting.add(key.text());
                    }
                }
                case Ending.Failed(var why) -> {
                    failed++;
                    firstFailure = firstFailure == null ? why : firstFailure;
                }
                case Ending.Omitted() -> {}
            }
            return ending;
        }
    }

    /** The outcome of a task. */
    private sealed interface Result {}

    /** The outcome of a group: how many of its keys it has created. */
    private record Tried(int keys, int created, Duration took) implements Result {}

    /** The outcome of one key. */
    private sealed interface Ending extends Result {

        record Imported() implements Ending {}

        record Skipped() implements Ending {}

        record Conflict(Key key) implements Ending {}

        record Failed(String why) implements Ending {}

        /** The import has stopped after too many failures. */
        record Omitted() implements Ending {}
    }

    /** The numbers so far. */
    Tally tally() {
        return tally;
    }

    /**
     * Reads to the end, or until {@link #MAX_FAILURES} keys have failed.
     *
     * @param beforeWrites receives the header before the first key is written
     * @throws Problem that names the line if one is malformed, or if the end is missing
     */
    void read(BackupReader lines, Consumer<Header> beforeWrites) throws IOException {
        beforeWrites.accept((Header) Objects.requireNonNull(lines.next()));
        try (Pipeline<Result> writes = Pipeline.forWrites(values * Body.MAX_VALUE_BYTES, this::take)) {
            try {
                readKeys(lines, writes);
            } finally {
                writes.finish();
            }
        }
    }

    private void take(Result result) {
        if (result instanceof Tried(int keys, int created, var took)) {
            groups.ended(keys, created, took);
        }
    }

    private void readKeys(BackupReader lines, Pipeline<Result> writes) throws IOException {
        for (BackupLine line = lines.next(); line != null && tally.failed() < MAX_FAILURES; line = lines.next()) {
            if (line instanceof Entry entry) {
                checkExpiry(entry.expiresAt(), lines);
                add(entry, writes);
            } else if (line instanceof LargeEntry entry) {
                checkExpiry(entry.expiresAt(), lines);
                upload(entry, lines);
            } else if (line instanceof End end) {
                tally.end = end;
            }
        }
    }

    private void add(Entry entry, Pipeline<Result> writes) throws IOException {
        int groupWeight = Math.max(ImportGroups.MAX_MEMORY_BYTES,
                values * Body.MAX_VALUE_BYTES / groups.maxConcurrent());
        if (!groups.offer(entry, group -> writes.add(groupWeight, () -> write(group), group::complete))) {
            writes.add(weight(entry), () -> write(entry));
        }
    }

    /** Tries a group, and then writes each key that it has not created, as a retry with the same operation ID. */
    private Tried write(ImportGroups.Group group) throws IOException, InterruptedException {
        List<Entry> entries = group.await();
        long beganNanos = System.nanoTime();
        Set<Key> created = create(entries, group.memoryBytes());
        Duration took = Duration.ofNanos(System.nanoTime() - beganNanos);
        List<Entry> left = entries.stream().filter(entry -> !created.contains(entry.key())).toList();
        tally.countImported(entries.size() - left.size());
        try (Pipeline<Ending> writes = Pipeline.forWrites(MAX_IN_FLIGHT, _ -> {})) {
            for (Entry entry : left) {
                writes.add(() -> write(entry));
            }
            writes.finish();
        }
        return new Tried(entries.size(), entries.size() - left.size(), took);
    }

    private Set<Key> create(List<Entry> entries, int bytes) {
        Map<Key, Mutation> puts = new LinkedHashMap<>();
        for (Entry entry : entries) {
            putOf(entry, conditions()).ifPresent(put -> puts.putIfAbsent(entry.key(), put));
        }
        try {
            return Set.copyOf(target.createAll(puts, bytes));
        } catch (Problem problem) {
            if (problem.isDenial()) {
                throw problem;
            }
            return Set.of(); // the single writes meet the problem again, and retry or report it
        }
    }

    private int weight(Entry entry) {
        int bytes = Math.min(entry.body().value().length() + WRITE_BYTES, Body.MAX_VALUE_BYTES);
        return Math.max(bytes, values * Body.MAX_VALUE_BYTES / MAX_IN_FLIGHT);
    }

    private void checkExpiry(@Nullable Instant expiresAt, BackupReader lines) {
        try {
            BackupFormat.checkExpiry(expiresAt, clock);
        } catch (Problem problem) {
            throw problem.kind() == Problem.Kind.BAD_REQUEST
                    ? lines.bad(String.valueOf(problem.getMessage()))
                    : problem;
        }
    }

    /** Stores a large value on this thread, as its lines arrive. */
    private void upload(LargeEntry entry, BackupReader lines) throws IOException {
        OpId op = operationOf(entry.key());
        ChunkLines value = new ChunkLines(lines, entry.length());
        Ending ending;
        try {
            MessageDigest sha256 = ContentHash.newDigest();
            InputStream bytes = rules.existing() == Existing.REFUSE ? new DigestInputStream(value, sha256) : value;
            WriteOutcome outcome = apply(entry.key(), false, conditions -> uploads.write(entry.key(), entry.length(),
                    bytes, () -> commit(entry, op, conditions)));
            ending = ending(outcome, entry.key(), entry.expiresAt() == null,
                    () -> ContentHash.of(entry.contentType(), entry.contentEncoding(), sha256));
        } catch (ExpiredException _) {
            ending = new Ending.Skipped();
        } catch (Problem problem) {
            if (value.isMalformed() || problem.isDenial()) {
                throw problem;
            }
            if (problem.kind() == Problem.Kind.VALUE_TOO_LARGE) {
                throw lines.bad(String.valueOf(problem.getMessage()));
            }
            ending = new Ending.Failed(String.valueOf(problem.getMessage()));
        }
        value.skipRest();
        if (!value.isAborted()) {
            tally.count(ending);
        }
    }

    /** Runs after the last chunk, so that the duration of the upload does not extend the TTL. */
    private Commit commit(LargeEntry entry, OpId op, Conditions conditions) {
        Duration left = timeLeft(entry.expiresAt());
        if (left != null && !left.isPositive()) {
            throw new ExpiredException();
        }
        return new Commit(op, conditions, entry.contentType(), entry.contentEncoding(), left);
    }

    /** Abandons the write of a value that has expired. */
    private static final class ExpiredException extends RuntimeException {

        private static final long serialVersionUID = 1;
    }

    private @Nullable Duration timeLeft(@Nullable Instant expiresAt) {
        return expiresAt == null ? null : Duration.between(clock.instant(), expiresAt);
    }

    private Ending write(Entry entry) throws InterruptedException {
        singleWrites.acquire();
        try {
            return tally.count(tally.failed() >= MAX_FAILURES ? new Ending.Omitted() : writeWithRetries(entry));
        } finally {
            singleWrites.release();
        }
    }

    private Ending writeWithRetries(Entry entry) throws InterruptedException {
        try {
            return retries.retry(() -> writeOnce(entry));
        } catch (Problem problem) {
            if (problem.isDenial()) {
                throw problem;
            }
            return new Ending.Failed(String.valueOf(problem.getMessage()));
        }
    }

    private Ending writeOnce(Entry entry) {
        try {
            if (putOf(entry, conditions()).isEmpty()) { // before the old value is archived
                return new Ending.Skipped();
            }
            WriteOutcome outcome = apply(entry.key(), true, writeOf(entry));
            return ending(outcome, entry.key(), entry.expiresAt() == null, () -> ContentHash.of(entry.body()));
        } catch (ExpiredException _) {
            return new Ending.Skipped();
        } catch (IOException e) {
            return new Ending.Failed(String.valueOf(e.getMessage()));
        }
    }

    /** Copies of unchanged values, as from a repeated restore, would push the replaced ones out of a history. */
    private ConditionalWrite writeOf(Entry entry) {
        return ConditionalWrite.restoring(entry.body(), entry.expiresAt(),
                conditions -> target.write(entry.key(), putOf(entry, conditions).orElseThrow(ExpiredException::new)));
    }

    private WriteOutcome apply(Key key, boolean isRepeatable, ConditionalWrite write) throws IOException {
        return rules.existing() == Existing.REPLACE ? target.replace(key, write, isRepeatable) : write.apply(IF_ABSENT);
    }

    private Conditions conditions() {
        return rules.existing() == Existing.REPLACE ? Conditions.NONE : IF_ABSENT;
    }

    /** The mutation that writes an entry now; empty if the entry has expired. */
    private Optional<Mutation> putOf(Entry entry, Conditions conditions) {
        Duration left = timeLeft(entry.expiresAt());
        return left != null && !left.isPositive()
                ? Optional.empty()
                : Optional.of(
                        new Mutation(operationOf(entry.key()), conditions, new Effect.Put(entry.body(), left)));
    }

    private OpId operationOf(Key key) {
        return OperationIds.hash(rules.name(), "IMPORT", key);
    }

    private Ending ending(WriteOutcome outcome, Key key, boolean isPermanent, Supplier<ContentHash> content)
            throws IOException {
        return switch (outcome) {
            case Written _ -> new Ending.Imported();
            case PreconditionFailed _ ->
                rules.existing() == Existing.REFUSE && !target.has(key, content.get(), isPermanent)
                        ? new Ending.Conflict(key)
                        : new Ending.Skipped();
            case Refused _ -> throw new IllegalStateException("an import must not apply an update function");
            case NotApplied(var reason) -> throw Outcomes.notApplied(reason);
            case OutcomeUnknown unknown -> throw Outcomes.unknown(operationOf(key), unknown.cause(), true);
        };
    }
}
