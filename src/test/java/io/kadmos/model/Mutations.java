package io.kadmos.model;

import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.LongStream;

import io.kadmos.access.Action;
import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Body;
import io.kadmos.dht.record.Marks;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.RangePage;
import io.kadmos.dht.register.Read;
import io.kadmos.dht.register.Written;
import io.kadmos.dht.register.transaction.Review;
import io.kadmos.dht.register.transaction.Transaction;
import io.kadmos.dht.runtime.Disk;
import io.kadmos.platform.MemoryDisk;
import io.kadmos.problem.Problem;
import io.kadmos.service.CopyService;
import io.kadmos.service.KeyValueService;
import io.kadmos.service.api.Content;
import io.kadmos.service.api.Requester;
import io.kadmos.service.api.WriteOptions;
import io.kadmos.service.policy.Policy;
import io.kadmos.service.policy.TransactionReview;
import io.kadmos.service.value.FolderMarker;
import io.kadmos.service.value.Lease;

/**
 * Mistakes that the model must find. Each method replaces the one of the same name that {@link ModelMutantsIT} lists,
 * and takes its receiver first.
 */
public final class Mutations {

    private Mutations() {}

    /** No transfer sees that another one is unfinished. */
    public static Optional<FolderMarker> parse(String contentType) {
        return Optional.empty();
    }

    public static boolean overwrites(CopyService.Transfer transfer) {
        return true;
    }

    /** A move deletes a source that has changed, and a transfer takes a destination that another one owns. */
    public static WriteOptions ifUnchanged(Optional<Version> read) {
        return WriteOptions.NONE;
    }

    public static boolean hasCacheExpiry(Marks marks) {
        return false;
    }

    /** Locks have no limit. */
    public static long limitBytes(Policy policy) {
        return 0;
    }

    /** A value that has lost a chunk can never be archived. */
    public static boolean isMissingChunk(Problem problem) {
        return false;
    }

    /** A revocation does not stop an open request. */
    public static Runnable permission(Requester requester) {
        return () -> {};
    }

    /** A history has no size limit. */
    public static long maxBytes(Policy.History history) {
        return 0;
    }

    /** A write that changed nothing is logged as applied. */
    public static boolean hasChanged(Written written) {
        return true;
    }

    /** Any lease renews or releases any lock. */
    public static boolean isOn(Lease lease, Body value) {
        return value != null;
    }

    /** A transaction ignores the lease in a condition. */
    public static boolean holds(Transaction.Comparison comparison, Optional<RangePage.Found> value) {
        return comparison.conditions().hold(value.map(RangePage.Found::version));
    }

    /** A put with ttl=keep stores a value that never expires. */
    public static boolean keepsExpiry(WriteOptions options) {
        return false;
    }

    /** A PUT loses its Content-Encoding. */
    public static String contentEncoding(Content content) {
        return "";
    }

    /** A snapshot shows the current keys. */
    public static Disk.Snapshot snapshot(MemoryDisk disk) {
        return new Disk.Snapshot() {
            @Override
            public void get(byte[] key, Consumer<Disk.Reading> reply) {
                disk.get(key, reply);
            }

            @Override
            public void scan(byte[] from, byte[] to, Disk.Bounds bounds, Consumer<Disk.Scanned> reply) {
                disk.scan(from, to, bounds, reply);
            }

            @Override
            public void close() {
                // It keeps nothing.
            }
        };
    }

    /** A transaction obeys no policy. */
    public static List<Transaction.Step> review(TransactionReview review, Review.Draft draft) {
        return draft.steps();
    }

    /** A value that came with its listing is not audited. */
    public static void readListed(KeyValueService service, Requester requester, Key key, Read.Value value) {
        requester.principal().require(Action.READ, key);
    }

    /** Folders and the UNLOCK of a holder ignore the header. */
    public static Optional<String> wellFormedIdempotencyKey(HttpServletRequest request) {
        return Optional.empty();
    }

    /** Prints the first seed from the first argument on that breaks a rule, and tries as many as the second says. */
    public static void main(String[] arguments) {
        try (Search search = new Search()) {
            LongStream.iterate(Long.parseLong(arguments[0]), seed -> seed + 1).limit(Long.parseLong(arguments[1]))
                    .mapToObj(search::run).flatMap(Optional::stream).findFirst().ifPresent(failure -> System.out
                            .println("seed " + failure.seed() + " breaks the rule: " + failure.violation().rule()));
        }
    }
}
