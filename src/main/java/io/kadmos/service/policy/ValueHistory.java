package io.kadmos.service.policy;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Manifest;
import io.kadmos.dht.record.Marks;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.record.WriteHistory;
import io.kadmos.dht.register.ArchivingWrite;
import io.kadmos.dht.register.Conditions;
import io.kadmos.dht.register.NotApplied;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.ReadOutcome;
import io.kadmos.dht.register.WriteOutcome;
import io.kadmos.dht.register.Written;
import io.kadmos.problem.Outcomes;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.api.Content;
import io.kadmos.service.api.Requester;
import io.kadmos.service.api.WriteOptions;
import io.kadmos.service.limits.Reserved;
import io.kadmos.service.store.ClientWrite;
import io.kadmos.service.store.KeyOperations;
import io.kadmos.service.store.LargeValues;
import io.kadmos.service.value.Representation;

/** Runs an {@link ArchivingWrite} on the thread of a request. Archived values are ordinary keys. Thread-safe. */
record ValueHistory(KeyOperations store, LargeValues large, HistoryLimit limit, int maxKeyBytes) {

    private static final int MAX_ATTEMPTS = 16;
    /** Without colons, which file systems reject. */
    private static final DateTimeFormatter TIME = DateTimeFormatter
            .ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final int NAME_BYTES = name(new Version(0, 0)).length();
    private static final Pattern ENDS_WITH_HASH = Pattern.compile("~[0-9a-f]{40}/$");

    WriteOutcome write(Policy policy, ClientWrite write) throws IOException {
        if (!(write.change() instanceof ClientWrite.Delete)) {
            requireShortKey(policy, write.key());
        }
        WriteOutcome earlier = store.idempotency().skipIfRepeated(write);
        if (earlier != null) {
            return earlier;
        }
        return run(new Steps(policy, write.requester(), write.key(), conditions -> store.write(write.with(conditions)),
                write.change() instanceof ClientWrite.Delete), write.options().conditions(),
                !(write.change() instanceof ClientWrite.Upload));
    }

    /**
     * Archives the value of a key, and then runs a write on the condition that the key is unchanged. The write
     * must store a value.
     *
     * @param isRepeatable whether the write can run again, after another one has come between
     */
    WriteOutcome replace(Policy policy, Requester requester, Key key, ConditionalWrite write, boolean isRepeatable)
            throws IOException {
        return run(new Steps(policy, requester, key, write, false), Conditions.NONE, isRepeatable);
    }

    private WriteOutcome run(Steps steps, Conditions conditions, boolean isRepeatable) throws IOException {
        List<WriteOutcome> outcome = new ArrayList<>(1);
        try (steps) {
            new ArchivingWrite(steps, conditions, outcome::add).start(isRepeatable ? MAX_ATTEMPTS : 1);
        } catch (UncheckedIOException e) {
            throw Objects.requireNonNull(e.getCause());
        }
        if (outcome.getFirst() instanceof Written) {
            limit.enforce(steps.policy);
        }
        return outcome.getFirst();
    }

    /**
     * Checks a key that is about to get a value.
     *
     * @throws Problem if the key of its copy would be too long
     */
    void requireShortKey(Policy policy, Key key) {
        requireShortKey(folder(policy, key), key);
    }

    /**
     * The key under which a version is kept.
     *
     * @throws Problem if that would be too long
     */
    Key keyOfCopy(Policy policy, Key key, Version version) {
        requireShortKey(folder(policy, key), key);
        return Key.of(folder(policy, key) + name(version));
    }

    /**
     * Copies the value of a key that a transaction holds. It must not be large.
     *
     * @throws Problem if that fails
     */
    void save(Policy policy, Requester requester, Key key, WriteHistory writes) {
        try (Steps steps = new Steps(policy, requester, key, _ -> {
            throw new IllegalStateException("the transaction writes the key");
        }, false);
                var found = store.readLocked(requester, key)) {
            steps.writes = writes;
            found.get().ifPresent(value -> steps.archive(value, outcome -> {
                if (!(outcome instanceof Written)) {
                    throw Outcomes.notApplied(
                            outcome instanceof NotApplied(var reason) ? reason : NotApplied.Reason.TIMED_OUT);
                }
            }));
        }
    }

    /** Starts to record that a write has deleted the value of a key. */
    DeletionRecord recordDeletion(Policy policy, Key key, Version deleted, Version deletion) {
        String folder = folder(policy, key);
        return DeletionRecord.start(store, Objects.requireNonNull(policy.history()), folder,
                new KeyWrite(deletion, KeyWrite.linkTo(deleted), true),
                keyOf(policy, folder).isPresent() ? "" : key.text());
    }

    /** Runs a write into a history. It expires after {@code keep}, or never if the node has no trusted time. */
    static WriteOutcome writeKept(Policy.History history, Function<WriteOptions, WriteOutcome> write) {
        WriteOutcome outcome = write.apply(WriteOptions.NONE.withTimeToLive(history.keep()));
        return outcome.equals(new NotApplied(NotApplied.Reason.CLOCK_SKEW)) ? write.apply(WriteOptions.NONE) : outcome;
    }

    /** Fails only if the history prefix itself leaves no space for a hash. */
    private void requireShortKey(String folder, Key key) {
        int excess = length(folder) + NAME_BYTES - maxKeyBytes;
        if (excess > 0) {
            throw new Problem(Kind.BAD_KEY, "this prefix keeps a history, whose keys are longer, so a key must be"
                    + " at most " + (key.length() - excess) + " bytes long");
        }
    }

    /** The prefix of a key's copies. If the key leaves no space for their names, its hash replaces its end. */
    String folder(Policy policy, Key key) {
        String prefix = Objects.requireNonNull(policy.history()).prefix();
        String whole = prefix + key.text().substring(policy.prefix().length());
        String hash = "~" + key.id().hex() + "/";
        int space = maxKeyBytes - NAME_BYTES - hash.length();
        if (length(whole) + 1 + NAME_BYTES <= maxKeyBytes || length(prefix) > space) {
            return whole + "/";
        }
        CharBuffer kept = CharBuffer.wrap(whole);
        StandardCharsets.UTF_8.newEncoder().encode(kept, ByteBuffer.allocate(space), true); // stops before a character
        return whole.substring(0, kept.position()) + hash;
    }

    /** The key whose copies are in a folder. Empty if the folder is named with a hash, or belongs to no key. */
    static Optional<Key> keyOf(Policy policy, String folder) {
        String whole = policy.prefix() + folder.substring(Objects.requireNonNull(policy.history()).prefix().length());
        return whole.length() < 2 || length(whole) - 1 > Key.MAX_BYTES || ENDS_WITH_HASH.matcher(whole).find()
                ? Optional.empty()
                : Optional.of(Key.of(whole.substring(0, whole.length() - 1)));
    }

    private static int length(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }

    private static String name(Version version) {
        return TIME.format(version.time()) + "-" + version.text();
    }

    private final class Steps implements ArchivingWrite.Steps, AutoCloseable {

        private final Policy policy;
        private final String folder;
        private final Requester requester;
        private final Key key;
        private final ConditionalWrite write;
        private final boolean isDelete;
        private Reserved<Optional<Read.Value>> found = new Reserved<>(Optional.empty(), () -> {});
        private WriteHistory writes = WriteHistory.beginningIn(0);

        Steps(Policy policy, Requester requester, Key key, ConditionalWrite write, boolean isDelete) {
            this.policy = policy;
            this.requester = requester;
            this.key = key;
            this.folder = folder(policy, key);
            this.write = write;
            this.isDelete = isDelete;
        }

        @Override
        public void read(Consumer<ReadOutcome> done) {
            Reserved<KeyOperations.Traced> read = store.readTraced(requester, key);
            found = new Reserved<>(read.get().value(), read::close);
            writes = read.get().history();
            done.accept(new Read(found.get()));
        }

        @Override
        public void archive(Read.Value value, Consumer<WriteOutcome> done) {
            requireShortKey(folder, key);
            done.accept(write.restores(value)
                    ? WriteOnce.unchanged(value)
                    : writeKept(Objects.requireNonNull(policy.history()), options -> copy(value, options)));
        }

        /**
         * Copies the bytes of a large value, because its chunks have one owner (protocol.md L5). The copy announces no
         * length, so that a size limit that was lowered later does not refuse it. A value that has lost a chunk counts
         * as saved, or it could never be replaced.
         */
        private WriteOutcome copy(Read.Value value, WriteOptions options) {
            Representation of = Representation.of(value.body());
            String type = of.marks().asPlain().after(KeyWrite.linkBefore(value.version(), writes)).stored();
            try (InputStream bytes = large.open(requester, value.body())) {
                return store.write(new ClientWrite(requester, Key.of(folder + name(value.version())),
                        ClientWrite.Kind.PUT, options, Manifest.isIn(value.body())
                                ? new ClientWrite.Upload(new Content(type, of.contentEncoding(), -1, bytes))
                                : new ClientWrite.Put(new Body(type, of.contentEncoding(), value.body().value()))));
            } catch (Problem problem) { // the client's key is unchanged, whatever became of the copy
                if (LargeValues.isMissingChunk(problem)) {
                    return WriteOnce.unchanged(value);
                }
                throw problem.kind() == Kind.OUTCOME_UNKNOWN
                        ? Outcomes.notApplied(NotApplied.Reason.TIMED_OUT)
                        : problem;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void write(Conditions conditions, Consumer<WriteOutcome> done) {
            Optional<Written> unchanged = found.get().filter(write::restores).map(WriteOnce::unchanged);
            Optional<Version> deleted = found.get().filter(value -> isDelete && !Marks.isLock(value.body()))
                    .map(Read.Value::version);
            close();
            try {
                WriteOutcome outcome = unchanged.isPresent() ? unchanged.get() : write.apply(conditions);
                if (deleted.isPresent() && outcome instanceof Written(var applied, _, _) && !applied.isReplay()) {
                    DeletionRecord.await(List.of(recordDeletion(policy, key, deleted.get(), applied.version())));
                }
                done.accept(outcome);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void close() {
            found.close();
        }
    }
}
