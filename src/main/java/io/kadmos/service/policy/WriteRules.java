package io.kadmos.service.policy;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.id.Key;
import io.kadmos.dht.record.Marks;
import io.kadmos.dht.record.Version;
import io.kadmos.dht.register.Expiry;
import io.kadmos.dht.register.transaction.Transaction.Step;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.store.ClientWrite;
import io.kadmos.service.value.FolderMarker;

/**
 * Decides what a policy makes of one write: whether it is refused, and otherwise the marks and the expiry of its value.
 * Single writes and transactions both obey these decisions, and keep only their own reading, waiting and archiving. A
 * key without a policy has rules too, because it may hold the entry of a former cache.
 *
 * <p>
 * The rules are pure, so an update applies them on the event loop, to the value that its round has found. A put needs
 * the present value only if it keeps the expiry or its key is write-once.
 *
 * @param timeToLive the TTL that the client has sent
 * @param keepsExpiry whether an existing value keeps its expiry, so that the TTL applies only to a new key
 */
record WriteRules(@Nullable Policy policy, Key key, Intent intent, @Nullable Duration timeToLive, boolean keepsExpiry) {

    /** The kinds of write that the policies tell apart. */
    enum Intent {
        PUT, UPDATE, LOCK, DELETE,
        /** Writes the marker of a folder without a state. Markers are neither write-once nor archived. */
        MARK,
        /** Writes the marker of an unfinished transfer, which protects files and therefore must not expire. */
        MARK_DESTINATION,
        /** The same for the source of a move, whose files must be able to leave a full quota. */
        MARK_SOURCE,
        /** Removes a marker. */
        UNMARK
    }

    /** What a single write must pass on its way to the store. */
    enum Gate {
        NONE, HISTORY, LOCK_ALLOWANCE, CACHE, QUOTA
    }

    /** The requested bytes, compared with the present ones. {@code OTHER} also stands for "not compared". */
    enum NewBytes {
        SAME, LONGER, OTHER
    }

    /**
     * The value that a write meets.
     *
     * @param version null in an update, whose function sees only the value
     */
    record Present(Marks marks, @Nullable Version version, NewBytes newBytes) {}

    /** What becomes of a write. */
    sealed interface Decision {}

    /** Apply nothing. */
    record Refuse(Problem problem) implements Decision {}

    /** Report success without a write. */
    record Unchanged() implements Decision {}

    /** Store the requested bytes and encoding. */
    record Store(Marks marks, Expiry expiry) implements Decision {}

    /** Store the present bytes and encoding again. */
    record Rewrite(Marks marks, Expiry expiry) implements Decision {}

    static WriteRules of(@Nullable Policy policy, ClientWrite write) {
        Intent intent = switch (write.kind()) {
            case PUT -> Intent.PUT;
            case ADD, APPEND, TOUCH, MERGE_PATCH -> Intent.UPDATE;
            case LOCK -> Intent.LOCK;
            case DELETE, UNLOCK -> Intent.DELETE;
            case MARKER -> write.change() instanceof ClientWrite.Put(var marker)
                    ? FolderMarker.parse(marker.contentType()).map(WriteRules::intentOf).orElse(Intent.MARK)
                    : Intent.UNMARK;
            case RENEW, RELEASE -> throw new IllegalArgumentException("a lease must not depend on a policy");
        };
        return new WriteRules(policy, write.key(), intent, write.options().timeToLive(), write.options().keepsExpiry());
    }

    static WriteRules of(@Nullable Policy policy, Step.Put put) {
        return new WriteRules(policy, put.key(), Intent.PUT, put.timeToLive(), put.keepsExpiry());
    }

    private static Intent intentOf(FolderMarker state) {
        return state.role() == FolderMarker.Role.MOVE_SOURCE ? Intent.MARK_SOURCE : Intent.MARK_DESTINATION;
    }

    Gate gate() {
        if (policy == null) {
            return Gate.NONE;
        }
        Gate space = policy.isCache() ? Gate.CACHE : Gate.QUOTA;
        return switch (intent) {
            case PUT, UPDATE -> policy.keepsHistory() ? Gate.HISTORY : space;
            case DELETE -> policy.keepsHistory() ? Gate.HISTORY : Gate.NONE;
            case LOCK -> policy.limitBytes() > 0 ? Gate.LOCK_ALLOWANCE : Gate.NONE;
            case MARK -> space;
            case MARK_DESTINATION -> Gate.QUOTA;
            case MARK_SOURCE, UNMARK -> Gate.NONE;
        };
    }

    /** Whether the write may store only into an absent key. */
    boolean isWriteOnce() {
        return policy != null && policy.isWriteOnce(key) && switch (intent) {
            case PUT, UPDATE, LOCK -> true;
            case DELETE, MARK, MARK_DESTINATION, MARK_SOURCE, UNMARK -> false;
        };
    }

    /** The TTL of a value that the write creates. */
    @Nullable Duration ttlOfNewValue() {
        return timeToLive != null ? timeToLive : defaultTtl();
    }

    private @Nullable Duration defaultTtl() {
        return policy == null ? null : switch (intent) {
            case PUT, UPDATE, MARK -> policy.defaultTtl();
            case LOCK, DELETE, MARK_DESTINATION, MARK_SOURCE, UNMARK -> null;
        };
    }

    /**
     * Checks what does not depend on the present value.
     *
     * @throws Problem if the write is refused
     */
    void requireAllowed() {
        Problem refusal = refusalOfAnyValue();
        if (refusal != null) {
            throw refusal;
        }
    }

    private @Nullable Problem refusalOfAnyValue() {
        if (policy == null) {
            return null;
        }
        if (gate() == Gate.HISTORY && timeToLive != null && intent != Intent.UPDATE) {
            return noTtlInHistory(policy);
        }
        if (policy.isArchive() && intent != Intent.DELETE && intent != Intent.UNMARK) {
            return new Problem(Kind.FORBIDDEN, "the prefix " + policy.prefix() + " holds a history, whose keys can only"
                    + " be read and deleted");
        }
        if (isWriteOnce() && (timeToLive != null || (intent == Intent.PUT && keepsExpiry))) {
            return writeOnce(policy, timeToLive != null ? "its keys cannot have a TTL" : "its keys cannot be changed");
        }
        return isWriteOnce() && intent != Intent.PUT ? writeOnce(policy, "its keys cannot be updated or locked") : null;
    }

    /**
     * Decides a write that stores a value.
     *
     * @param requested the marks of a put, or of the result of an update
     * @param present null if the key is absent, or if a put does not need its value
     */
    Decision decide(Marks requested, @Nullable Present present) {
        Problem refusal = refusalOfAnyValue();
        return refusal != null ? new Refuse(refusal) : switch (intent) {
            case PUT -> keepsExpiry ? putKeepingExpiry(requested, present) : put(requested, present);
            case UPDATE -> update(requested, present);
            case LOCK -> new Store(requested, timeToLive == null ? Expiry.KEPT : Expiry.after(timeToLive));
            case MARK, MARK_DESTINATION, MARK_SOURCE -> newValue(requested);
            case DELETE, UNMARK -> throw new IllegalStateException("a delete stores no value");
        };
    }

    /**
     * Like {@link #decide}, unless the write meets a write-once value.
     *
     * @throws Problem if the write is refused
     */
    Store decideStore(Marks requested, @Nullable Present present) {
        return switch (decide(requested, present)) {
            case Store store -> store;
            case Refuse(var problem) -> throw problem;
            case Unchanged _, Rewrite _ -> throw new IllegalStateException("the write has met a write-once value");
        };
    }

    /** A write-once value that has the right bytes is written again only to remove the expiry that a cache gave it. */
    private Decision put(Marks requested, @Nullable Present present) {
        if (policy == null || present == null || !isWriteOnce()) {
            return newValue(requested);
        }
        if (present.newBytes != NewBytes.SAME || present.marks.isLock()) {
            Problem problem = writeOnce(policy, "this key already has other content; use another key");
            return new Refuse(present.version == null ? problem : problem.with("etag", present.version.text()));
        }
        return present.marks.hasCacheExpiry()
                ? new Rewrite(present.marks.asPlain(), Expiry.after(defaultTtl()))
                : new Unchanged();
    }

    /** The value takes over the cache mark, which says where the expiry came from, and is then treated as updated. */
    private Decision putKeepingExpiry(Marks requested, @Nullable Present present) {
        if (present == null) { // a single write has failed its condition instead
            return new Refuse(new Problem(Kind.UNSUITABLE_VALUE, "the key must exist to keep its expiry; compare it"
                    + " with \"ifMatch\" to run \"else\" instead"));
        }
        return switch (present.marks.role()) {
            case Marks.Plain() -> changedValue(requested, present.marks);
            case Marks.CacheEntry entry -> {
                Marks marks = requested.asCacheEntry(entry);
                yield marks.fits() ? changedValue(marks, present.marks) : tooLongForCache(marks);
            }
            // A lock is exempt from caches and histories, so its expiry must not pass to a value that is not.
            case Marks.Lock _ -> new Refuse(new Problem(Kind.UNSUITABLE_VALUE, "the key holds a lock, whose expiry a"
                    + " put cannot keep; renew or release the lock instead"));
        };
    }

    private Decision update(Marks next, @Nullable Present present) {
        boolean dropsTtl = keepsExpiry && present != null && present.marks.hasCacheExpiry();
        if (policy != null && policy.keepsHistory() && timeToLive != null && !dropsTtl && !next.isLock()) {
            return new Refuse(noTtlInHistory(policy));
        }
        if (present == null) {
            return newValue(next);
        }
        if (policy != null && policy.isCache() && present.marks.isLock() && present.newBytes == NewBytes.LONGER) {
            return new Refuse(LockAllowance.exceeded(policy, "an update must not enlarge a lock"));
        }
        return changedValue(next, present.marks);
    }

    /** A value that owes nothing to the one that it replaces. */
    private Decision newValue(Marks requested) {
        Expiry expiry = Expiry.after(ttlOfNewValue());
        if (gate() != Gate.CACHE) {
            return new Store(requested, expiry);
        }
        Marks marks = requested.asCacheEntry(new Marks.CacheEntry(timeToLive != null));
        return marks.fits() ? new Store(marks, expiry) : tooLongForCache(marks);
    }

    /**
     * A value that continues the one that it replaces. In a cache, only an entry stays an entry. Outside a cache, an
     * entry becomes an ordinary value, and an expiry that the cache gave it ends.
     */
    private Decision changedValue(Marks next, Marks present) {
        Expiry requested = keepsExpiry ? Expiry.KEPT : Expiry.after(ttlOfNewValue());
        if (!present.isCacheEntry()) {
            return new Store(next, requested);
        }
        if (gate() == Gate.CACHE) {
            return keepsExpiry ? new Store(next, requested) : newValue(next);
        }
        return new Store(next.asPlain(),
                keepsExpiry && present.hasCacheExpiry() ? Expiry.after(defaultTtl()) : requested);
    }

    private static Refuse tooLongForCache(Marks marks) {
        return new Refuse(new Problem(Kind.BAD_REQUEST, "in a cache, Content-Type must be at most "
                + marks.maxMediaTypeLength() + " bytes"));
    }

    /** An expiry would remove a value without a copy. The holder of a lock may still renew it. */
    private static Problem noTtlInHistory(Policy policy) {
        return new Problem(Kind.BAD_TTL, "the prefix " + policy.prefix() + " keeps a history, so only its locks can"
                + " have a TTL");
    }

    static Problem writeOnce(Policy policy, String consequence) {
        return new Problem(Kind.WRITE_ONCE, "the prefix " + policy.prefix() + " is write-once, and " + consequence)
                .with("prefix", policy.prefix());
    }
}
