package io.kadmos.client;

import java.util.Base64;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

import io.kadmos.client.internal.ClientFailure;
import io.kadmos.client.internal.Request;
import io.kadmos.format.Json;

/**
 * A read, write or check of one key in a {@linkplain KadmosClient#batch batch} or a {@linkplain KadmosClient#transact
 * transaction}. Immutable.
 */
public final class Operation {

    static final String TEXT = "text/plain;charset=utf-8";
    static final String BINARY = "application/octet-stream";

    private static final String CHECK = "check";

    private final String verb;
    private final String key;
    private final Json fields;
    private final Json conditions;

    private Operation(String verb, String key, Json fields, WriteOption... options) {
        this.verb = verb;
        this.key = KadmosException.translating(() -> Request.requireUnicode(key));
        this.fields = fields.putAll(WriteOption.properties(options));
        this.conditions = WriteOption.conditions(options);
    }

    public static Operation get(String key) {
        return new Operation("get", key, new Json());
    }

    public static Operation put(String key, String value, WriteOption... options) {
        return put(key, utf8(value), TEXT, options);
    }

    public static Operation put(String key, byte[] value, WriteOption... options) {
        return put(key, value, BINARY, options);
    }

    public static Operation delete(String key, WriteOption... options) {
        return new Operation("delete", key, new Json(), options);
    }

    /**
     * A condition of a transaction on a key that it need not write. The result is empty. A batch rejects a check.
     *
     * @param condition {@link WriteOption#ifMatch} or {@link WriteOption#ifAbsent}
     */
    public static Operation check(String key, WriteOption condition) {
        if (!condition.isCondition()) {
            throw new KadmosException(ClientFailure.invalid("the condition of a check must be ifMatch or ifAbsent"));
        }
        return new Operation(CHECK, key, new Json(), condition);
    }

    private static Operation put(String key, byte[] value, String type, WriteOption[] options) {
        return new Operation("put", key, content(value, type), options);
    }

    /** A put that keeps the expiry, the content type and the encoding of an entry. */
    static Operation replace(Entry entry, String value) {
        return new Operation("put", entry.key(), content(utf8(value), entry.contentType()).put("ttl", "keep")
                .put("contentEncoding", entry.contentEncoding().isEmpty() ? null : entry.contentEncoding()));
    }

    private static Json content(byte[] value, String type) {
        return new Json().put("contentType", type).put("value", Base64.getEncoder().encodeToString(value));
    }

    private static byte[] utf8(String text) {
        return KadmosException.translating(() -> Request.utf8(text));
    }

    String key() {
        return key;
    }

    boolean isWrite() {
        return !verb.equals("get") && !isCheck();
    }

    boolean isCheck() {
        return verb.equals(CHECK);
    }

    /** A new copy of the operation's line in a batch. */
    Json line() {
        return unconditionalLine().putAll(conditions);
    }

    /** The operation in a transaction, which has its conditions in a separate list. */
    Json unconditionalLine() {
        return new Json().put(verb, key).putAll(fields);
    }

    /** The operation's element in the conditions of a transaction, if it has one. */
    Optional<Json> condition() {
        return conditions.has("ifMatch") || conditions.has("ifNoneMatch")
                ? Optional.of(new Json().put("key", key).putAll(conditions))
                : Optional.empty();
    }

    /** The result of one operation. Its methods throw the operation's failure, so that it cannot be overlooked. */
    public static final class Result {

        private final @Nullable Entry entry;
        private final @Nullable String etag;
        private final @Nullable KadmosException failure;

        Result(@Nullable Entry entry, @Nullable String etag, @Nullable KadmosException failure) {
            this.entry = entry;
            this.etag = etag;
            this.failure = failure;
        }

        /** Why the operation has failed; empty if it has succeeded. An absent key is no failure of a get. */
        public Optional<KadmosException> failure() {
            return Optional.ofNullable(failure);
        }

        /**
         * What a get has found; empty for an absent key and for a write.
         *
         * @throws KadmosException if the operation has failed
         */
        public Optional<Entry> entry() {
            return unlessFailed(entry);
        }

        /**
         * The version that was read or written; empty for an absent or deleted key.
         *
         * @throws KadmosException if the operation has failed
         */
        public Optional<String> etag() {
            return unlessFailed(etag);
        }

        private <T> Optional<T> unlessFailed(@Nullable T value) {
            if (failure != null) {
                throw failure;
            }
            return Optional.ofNullable(value);
        }
    }
}
