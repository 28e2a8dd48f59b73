package io.kadmos.access.issuer;

import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import java.io.IOException;
import java.text.ParseException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.dht.text.Counts;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * The signing keys of one issuer, which a thread of its own fetches. The last keys stay in use through an outage of
 * any length, and a token with a known key never waits. Thread-safe.
 */
final class SigningKeys implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SigningKeys.class);

    private static final Duration INTERVAL = Duration.ofMinutes(5);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(10);
    /** Anyone can send a token with an unknown key ID, so the fetches and the waiting requests are limited. */
    private static final Duration MIN_INTERVAL = Duration.ofSeconds(2);
    private static final int MAX_WAITING = 32;
    private static final Duration MAX_WAIT = Duration.ofSeconds(8);
    private static final int MIN_RSA_BITS = 2_048;

    private final String name;
    private final KeySource source;
    private final Semaphore demand = new Semaphore(0);
    private final Semaphore waiting = new Semaphore(MAX_WAITING);
    /** Completes with the success of the next fetch that begins. */
    private final AtomicReference<CompletableFuture<Boolean>> next = new AtomicReference<>(new CompletableFuture<>());
    private final Thread thread;
    private volatile @Nullable Known known;
    private volatile @Nullable String failure;
    private volatile boolean isClosed;

    /** The result of the latest successful fetch. */
    record Known(String issuer, JWKSet keys) {}

    SigningKeys(String name, KeySource source) {
        this.name = name;
        this.source = source;
        this.thread = Thread.ofPlatform().name("signing-keys").daemon().start(this::run);
    }

    Optional<Known> known() {
        return Optional.ofNullable(known);
    }

    boolean isFailing() {
        return failure != null;
    }

    /**
     * Waits for keys that are newer than this call.
     *
     * @throws Problem, which a client may retry, if there are none
     */
    Known awaitFresh() {
        if (waiting.tryAcquire()) {
            try {
                CompletableFuture<Boolean> fetch = Objects.requireNonNull(next.get()).copy();
                demand.release();
                if (fetch.completeOnTimeout(false, MAX_WAIT.toSeconds(), TimeUnit.SECONDS).join()) {
                    return known().orElseThrow();
                }
            } finally {
                waiting.release();
            }
        }
        throw new Problem(Kind.NOT_APPLIED, "this node does not have the token's signing key, and cannot fetch the keys"
                + " of the issuer " + name + " now; see its log").withHeader("Retry-After", "2")
                .with("retryable", true);
    }

    private void run() {
        try {
            while (!isClosed) {
                demand.drainPermits();
                Objects.requireNonNull(next.getAndSet(new CompletableFuture<>())).complete(fetch());
                Thread.sleep(MIN_INTERVAL);
                var _ = demand.tryAcquire((isFailing() ? RETRY_INTERVAL : INTERVAL).toSeconds(), TimeUnit.SECONDS);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns whether the issuer has sent a key set. A set without a usable key withdraws the earlier keys too. */
    private boolean fetch() {
        try {
            KeySource.Published published = source.fetch();
            List<JWK> keys = JWKSet.parse(published.keySet()).toPublicJWKSet().getKeys().stream()
                    .filter(key -> key instanceof ECKey || (key instanceof RSAKey && key.size() >= MIN_RSA_BITS))
                    .toList();
            boolean isNews = known == null || isFailing();
            known = new Known(published.issuer(), new JWKSet(keys));
            if (keys.isEmpty()) {
                fail("its tokens get 401", "the key set has no ECDSA key and no RSA key of " + MIN_RSA_BITS + " bits");
            } else {
                failure = null;
                if (isNews) {
                    LOG.info("the issuer {} ({}) has {}", name, published.issuer(),
                            Counts.of(keys.size(), "signing key"));
                }
            }
            return true;
        } catch (IOException | ParseException | RuntimeException e) { // top-level handler of this thread
            fail(known().filter(last -> !last.keys().isEmpty()).isPresent()
                    ? "the previous keys stay in use"
                    : "its tokens get 503", Objects.toString(e.getMessage(), e.toString()));
            return false;
        }
    }

    private void fail(String consequence, String cause) {
        if (!cause.equals(failure) && !isClosed) {
            LOG.warn("cannot fetch the signing keys of the issuer {}, so {}: {}", name, consequence, cause);
        }
        failure = cause;
    }

    @Override
    public void close() {
        isClosed = true;
        thread.interrupt();
    }
}
