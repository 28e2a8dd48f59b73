package io.kadmos.client;

import static io.kadmos.client.KadmosException.translating;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

import io.kadmos.client.internal.Claim;
import io.kadmos.client.internal.ClientFailure;
import io.kadmos.client.internal.Deadline;
import io.kadmos.client.internal.Download;
import io.kadmos.client.internal.Environment;
import io.kadmos.client.internal.Exchanges;
import io.kadmos.client.internal.Lease;
import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.OptionNames;
import io.kadmos.client.internal.Request;
import io.kadmos.client.internal.Tls;
import io.kadmos.client.internal.TlsFiles;
import io.kadmos.client.internal.TokenFile;
import io.kadmos.format.Json;

/**
 * A client of a Kadmos cluster. Create one for the application, and share it among all threads.
 *
 * <pre>{@code
 * try (KadmosClient kadmos = KadmosClient.connect("http://node-0:8080", "http://node-1:8080")) {
 *     kadmos.put("greeting", "hello");
 * }
 * }</pre>
 *
 * <p>
 * All methods block. After a temporary failure, the client repeats the request on the next node, and a repeated write
 * is applied at most once. Every failure is a {@link KadmosException}, also an interrupt, whose flag stays set.
 */
public final class KadmosClient implements AutoCloseable {

    static final Logger LOG = System.getLogger(KadmosClient.class.getPackageName());

    private static final OptionNames NAMES = new OptionNames("the URL", "Builder.token", "Builder.sslContext");
    private static final OptionNames VARIABLES = new OptionNames("KADMOS_URL", "KADMOS_TOKEN",
            "KADMOS_CA_FILE and KADMOS_CERT_FILE");

    private final Exchanges exchanges;
    private final Nodes nodes;

    /** Opens the bytes of a value, which must be the same each time. */
    @FunctionalInterface
    public interface Source {

        /** Returns a new stream, which the client closes. The upload fails if it is shorter than an earlier one. */
        InputStream open() throws IOException;
    }

    private KadmosClient(Exchanges exchanges, Nodes nodes) {
        this.exchanges = exchanges;
        this.nodes = nodes;
    }

    /** A client with the default options, as from {@link #builder}. */
    public static KadmosClient connect(String... urls) {
        return builder(urls).build();
    }

    /**
     * Begins a client of one or more nodes or load balancers, which it tries in this order.
     *
     * @param urls such as {@code http://host:8080}
     * @throws IllegalArgumentException if there is no URL, or one is malformed
     */
    public static Builder builder(String... urls) {
        if (urls.length == 0) {
            throw new IllegalArgumentException("there must be at least one URL");
        }
        return configuring(() -> new Builder(
                Stream.of(urls).map(url -> Environment.checkedUrl(url.strip(), NAMES)).toList(), NAMES));
    }

    /** A client with the default options, as from {@link #builderFromEnvironment()}. */
    public static KadmosClient fromEnvironment() {
        return builderFromEnvironment().build();
    }

    /**
     * Begins a client with the variables of the command line: {@code KADMOS_URL}, {@code KADMOS_TOKEN} or
     * {@code KADMOS_TOKEN_FILE}, {@code KADMOS_CA_FILE}, {@code KADMOS_CERT_FILE} and {@code KADMOS_KEY_FILE}. Each is
     * optional, and the default URL is {@code http://localhost:8080}. The files are read again when they change.
     *
     * @throws IllegalArgumentException if a variable is malformed, or its file cannot be used
     */
    public static Builder builderFromEnvironment() {
        return builderFrom(System.getenv());
    }

    static Builder builderFrom(Map<String, String> variables) {
        Environment environment = new Environment(
                name -> Optional.ofNullable(variables.get(name)).map(String::strip).filter(value -> !value.isEmpty()),
                VARIABLES);
        return configuring(() -> {
            Builder builder = new Builder(environment.urls(null), VARIABLES);
            environment.token().ifPresent(token -> builder.token(() -> token));
            Optional.ofNullable(environment.tokenFile(null)).map(TokenFile::new).ifPresent(builder::token);
            Tls tls = environment.tls(null, null, null);
            if (Tls.isUsedBy(builder.urls) && !tls.isEmpty()) {
                builder.tls = new TlsFiles(tls, warning -> LOG.log(Logger.Level.WARNING, warning));
            }
            return builder;
        });
    }

    private static Builder configuring(Supplier<Builder> step) {
        try {
            return step.get();
        } catch (ClientFailure e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** Reads a key with a value of at most 64 MiB; empty if the key does not exist. */
    public Optional<Entry> get(String key) {
        return call(() -> Entry.read(nodes, key));
    }

    /** Stores a text in UTF-8, and returns the new ETag. */
    public String put(String key, String value, WriteOption... options) {
        return call(() -> put(putRequest(key, Operation.TEXT, options), constant(Request.utf8(value))));
    }

    /** Stores bytes, and returns the new ETag. */
    public String put(String key, byte[] value, WriteOption... options) {
        return call(() -> put(putRequest(key, Operation.BINARY, options), constant(value.clone())));
    }

    /** Stores a value of any size without holding it in memory, and returns the new ETag. */
    public String upload(String key, Source value, WriteOption... options) {
        try (Upload upload = new Upload(nodes, value)) {
            return call(() -> put(putRequest(key, Operation.BINARY, options).unlimited(), upload::nextAttempt));
        }
    }

    /**
     * Writes one version of a value of any size to a stream, which stays open. After a failure, the stream may have
     * received a part of the value.
     *
     * @return false if the key does not exist
     * @throws IOException if the stream fails
     */
    public boolean download(String key, OutputStream out) throws IOException {
        try {
            Download.run(nodes, key, response -> {}, (block, length) -> {
                try {
                    out.write(block, 0, length);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
            return true;
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (ClientFailure failure) {
            if (failure.type().equals("/problems/not-found")) {
                return false;
            }
            throw new KadmosException(failure);
        }
    }

    /** Deletes a key, which need not exist. */
    public void delete(String key, WriteOption... options) {
        call(() -> nodes.send(write("DELETE", key, WriteOption.fields(options)),
                response -> response.confirmedBy("Kadmos-Replicas").status()));
    }

    /**
     * Adds to a counter, atomically and at most once. A key that does not exist counts as zero.
     *
     * @return the sum; empty if the amount was added, but the response was lost and the key has changed since
     */
    public OptionalLong add(String key, long amount) {
        return call(() -> add(Request.ofKey("POST", key), amount));
    }

    /** Like {@link #add(String, long)}, with a TTL that applies only if the addition creates the key. */
    public OptionalLong add(String key, long amount, Duration initialTtl) {
        return call(
                () -> add(Request.ofKey("POST", key).parameter("initialTtl", Request.text(initialTtl)), amount));
    }

    /**
     * Replaces a text with a function of it, atomically and at most once, and returns the new text. The key keeps its
     * expiry and its content type. The function gets an empty argument if the key does not exist. It is called again
     * whenever another client has changed the key in between, so it must have no side effects.
     */
    public String update(String key, Function<Optional<String>, String> function) {
        return new String(call(() -> new Update(nodes, key, Operation.TEXT)
                .run(current -> Request.utf8(result(function.apply(current.map(Entry::text)))))),
                StandardCharsets.UTF_8);
    }

    /** Like {@link #update}, for a binary value. */
    public byte[] updateBytes(String key, Function<Optional<byte[]>, byte[]> function) {
        return call(() -> new Update(nodes, key, Operation.BINARY)
                .run(current -> result(function.apply(current.map(Entry::bytes)))));
    }

    private static <T> T result(@Nullable T value) {
        return Objects.requireNonNull(value, "the function of an update must return a value");
    }

    /**
     * Changes several texts atomically and at most once. The function edits a map of the keys that exist: it puts a key
     * to write it, and removes a key to delete it. A replaced value keeps its expiry and its content type. The function
     * is called again whenever another client has changed one of the keys in between, so it must have no side effects.
     * The limits are those of {@link #transact}.
     *
     * @param keys all keys that the function reads or changes
     * @return the map as it was stored
     */
    public Map<String, String> updateAll(List<String> keys, Consumer<Map<String, String>> function) {
        return call(() -> new MultiKeyUpdate(nodes, null, keys).run(function));
    }

    /** Like {@link #updateAll(List, Consumer)}, guarded by a lock as in {@link #transact(Lock, List)}. */
    public Map<String, String> updateAll(Lock guard, List<String> keys, Consumer<Map<String, String>> function) {
        return call(() -> new MultiKeyUpdate(nodes, guard.lease(), keys).run(function));
    }

    /**
     * Runs operations atomically and at most once, and returns their results in the same order. Gets alone read one
     * consistent state. A transaction has at most 128 keys and 512 KiB in total, and writes each key at most once.
     *
     * @throws KadmosException with status 412 if a check or the condition of a write does not hold before the first
     *     operation; no operation is applied then
     */
    public List<Operation.Result> transact(List<Operation> operations) {
        return call(() -> Transaction.run(nodes, null, List.copyOf(operations)));
    }

    /**
     * Like {@link #transact(List)}, but takes effect only while a lock is held, so never after a write of the next
     * holder.
     *
     * @throws KadmosException with status 412 and the type {@code /problems/lock-lost} if the lock is lost or closed
     */
    public List<Operation.Result> transact(Lock guard, List<Operation> operations) {
        return call(() -> Transaction.run(nodes, guard.lease(), List.copyOf(operations)));
    }

    /** The keys with a prefix, in byte order. The stream reads pages as it is consumed, and need not be closed. */
    public Stream<String> keys(String prefix) {
        return keys(KeyRange.prefix(prefix));
    }

    /** Like {@link #keys(String)}, between bounds. */
    public Stream<String> keys(KeyRange range) {
        return Listing.ofKeys(nodes, range).map(fields -> fields.text("key"));
    }

    /** Like {@link #keys}, with the values. Unlike a {@link #snapshot}, a listing can mix states. */
    public Stream<Entry> list(String prefix) {
        return list(KeyRange.prefix(prefix));
    }

    /** Like {@link #list(String)}, between bounds. */
    public Stream<Entry> list(KeyRange range) {
        return Listing.withValues(nodes, range)
                .flatMap(fields -> call(() -> Entry.of(nodes, fields.text("key"), fields)).stream());
    }

    /**
     * Runs any number of operations in few requests, and returns their results in the same order. A batch is not
     * atomic: each operation succeeds or fails on its own, so check every result. Operations on the same key take
     * effect in their order. A put has at most 1 MiB.
     */
    public List<Operation.Result> batch(List<Operation> operations) {
        return call(() -> Batch.run(nodes, List.copyOf(operations)));
    }

    /**
     * Acquires a lock, and waits as long as another client holds it. Clients get it in the order of their arrival.
     *
     * @param ttl how long the lock outlives a client that has crashed; at least one second
     */
    public Lock lock(String key, Duration ttl) {
        return lock(new Claim(key, ttl, null));
    }

    /**
     * Like {@link #lock(String, Duration)}, with a text that others read with {@link Entry#lockValue}.
     *
     * @param value such as the holder's address; at most 900 bytes in UTF-8, including the escapes of JSON
     */
    public Lock lock(String key, Duration ttl, String value) {
        return lock(new Claim(key, ttl, Objects.requireNonNull(value, "value")));
    }

    private Lock lock(Claim claim) {
        return new Lock(translating(() -> Lease.acquire(nodes, claim, Deadline.never(), null)).orElseThrow());
    }

    /**
     * Like {@link #lock}, but empty if another client still holds the lock after the wait, which may be zero. An outage
     * is retried for the whole wait. The method throws at most eight seconds later if no node has responded by then.
     */
    public Optional<Lock> tryLock(String key, Duration ttl, Duration wait) {
        return translating(() -> Lease.tryAcquire(nodes, new Claim(key, ttl, null), wait)).map(Lock::new);
    }

    /** Like {@link #tryLock(String, Duration, Duration)}, with a {@linkplain #lock(String, Duration, String) value}. */
    public Optional<Lock> tryLock(String key, Duration ttl, Duration wait, String value) {
        Claim claim = new Claim(key, ttl, Objects.requireNonNull(value, "value"));
        return translating(() -> Lease.tryAcquire(nodes, claim, wait)).map(Lock::new);
    }

    /**
     * Reads all keys with a prefix at one moment, and returns an unmodifiable map in byte order.
     *
     * @throws KadmosException with status 413 if the prefix is too large for a snapshot
     */
    public Map<String, Entry> snapshot(String prefix) {
        return call(() -> new SnapshotReader(nodes, Objects.requireNonNull(prefix, "prefix"), false).poll()
                .orElseThrow());
    }

    /** Like {@link #snapshot}, and again whenever the keys have changed. The iteration sends the first request. */
    public Snapshots snapshots(String prefix) {
        return new Snapshots(nodes, Objects.requireNonNull(prefix, "prefix"));
    }

    /** Copies all keys with a prefix into memory, returns when they have arrived, and then keeps them up to date. */
    public Mirror mirror(String prefix) {
        return translating(() -> Mirror.open(nodes, Objects.requireNonNull(prefix, "prefix")));
    }

    /**
     * Ends all requests, mirrors and snapshots, and waits up to five seconds for acquisitions of locks to clean up.
     * A lock that is still open is no longer renewed, so it is lost unless it is closed soon.
     */
    @Override
    public void close() {
        exchanges.close();
    }

    private <T> T call(Supplier<T> work) {
        return translating(() -> nodes.asOneCall(work));
    }

    private OptionalLong add(Request request, long amount) {
        return nodes.send(request.parameter("add", Long.toString(amount)).idempotent(),
                response -> response.confirmedBy("Kadmos-Version").status() == 200
                        ? OptionalLong.of(response.integer())
                        : OptionalLong.empty());
    }

    private static Supplier<Request.Body> constant(byte[] value) {
        return () -> Request.Body.of(value);
    }

    private static Request putRequest(String key, String type, WriteOption[] options) {
        return write("PUT", key, new Json().put("contentType", type).putAll(WriteOption.fields(options)));
    }

    private String put(Request request, Supplier<Request.Body> bodies) {
        return nodes.resume(() -> request.body(bodies.get()).slowIfLarge(),
                response -> String.valueOf(response.confirmedBy("Kadmos-Version").header("Kadmos-Version")));
    }

    private static Request write(String method, String key, Json options) {
        Function<String, @Nullable String> option = name -> options.has(name) ? options.text(name) : null;
        return Request.ofKey(method, key).quick().idempotent().parameter("ttl", option.apply("ttl"))
                .header("If-Match", option.apply("ifMatch")).header("If-None-Match", option.apply("ifNoneMatch"))
                .header("Content-Type", option.apply("contentType"));
    }

    /** The options of a client. */
    public static final class Builder {

        private static final Duration DEFAULT_RETRY_TIME = Duration.ofSeconds(30);

        private final List<String> urls;
        private final OptionNames names;
        private Supplier<Optional<String>> token = Optional::empty;
        private @Nullable Supplier<SSLContext> tls;
        private Duration retryFor = DEFAULT_RETRY_TIME;
        private @Nullable Duration callTimeout;

        private Builder(List<String> urls, OptionNames names) {
            this.names = names;
            this.urls = urls;
        }

        /** Authenticates with a token. The supplier is called for each request, so the token can be replaced. */
        public Builder token(Supplier<String> supplier) {
            Objects.requireNonNull(supplier, "supplier");
            token = () -> Optional.of(checkedToken(supplier));
            return this;
        }

        /**
         * Authenticates with the token in a file, which is read again for each request. While the file is missing or
         * malformed, the previous token is used.
         *
         * @throws IllegalArgumentException unless the file contains a token now
         */
        public Builder tokenFile(Path file) {
            return configuring(() -> token(new TokenFile(file)));
        }

        /** Sets the certificates to trust, and a client certificate. The default is the JVM's default context. */
        public Builder sslContext(SSLContext context) {
            Objects.requireNonNull(context, "context");
            tls = () -> context;
            return this;
        }

        /**
         * Sets how long a request is repeated after its first temporary failure. The default is 30 seconds. With zero,
         * each node is still tried once. To limit a whole call, use {@link #callTimeout}.
         *
         * @throws IllegalArgumentException unless the time is between zero and nine minutes
         */
        public Builder retryFor(Duration time) {
            if (time.isNegative() || time.compareTo(Nodes.RETRY_WINDOW) > 0) {
                throw new IllegalArgumentException("retryFor must be between zero and nine minutes, not " + time);
            }
            retryFor = time;
            return this;
        }

        /**
         * Limits each call with all its requests and retries, and each page of a listing. The limit does not apply to
         * locks, mirrors and {@link KadmosClient#snapshots}. By default, there is none.
         *
         * @throws IllegalArgumentException unless the time is positive
         */
        public Builder callTimeout(Duration time) {
            if (time.isNegative() || time.isZero()) {
                throw new IllegalArgumentException("callTimeout must be positive, not " + time);
            }
            callTimeout = time;
            return this;
        }

        /** Creates the client, without sending a request. */
        public KadmosClient build() {
            return build(InstantSource.system());
        }

        KadmosClient build(InstantSource clock) {
            Exchanges exchanges = tls == null
                    ? new Exchanges(defaultTls(), token, names)
                    : new Exchanges(tls, token, names);
            return new KadmosClient(exchanges,
                    new Nodes(urls, exchanges, retryFor, warning -> LOG.log(Logger.Level.DEBUG, warning))
                            .retryingRefusals().withClock(clock).withCallTimeout(callTimeout));
        }

        /** A failure here must not hide that an earlier attempt may have been applied, nor show the token. */
        private static String checkedToken(Supplier<String> supplier) {
            String token;
            try {
                token = Objects.requireNonNullElse(supplier.get(), "").strip();
            } catch (RuntimeException e) {
                throw new ClientFailure("cannot get the token: " + e, e);
            }
            if (!token.matches("[!-~]+")) {
                throw ClientFailure.invalid("the token must be one line of visible ASCII characters");
            }
            return token;
        }

        private static SSLContext defaultTls() {
            try {
                return SSLContext.getDefault();
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException("this Java runtime has no default TLS context", e);
            }
        }
    }
}
