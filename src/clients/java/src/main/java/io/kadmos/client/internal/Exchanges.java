package io.kadmos.client.internal;

import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Sends one request to one node. The time limit counts only time without progress, so a transfer may take any time.
 * Redirects are not followed, so the token reaches only the given URLs. Thread-safe.
 *
 * <p>
 * {@code HttpClient.sendAsync} completes through the common pool, which the application can occupy. Each request
 * therefore calls {@code send} on a thread of this class, while the caller watches the time limits.
 */
public final class Exchanges {

    private static final Duration LINGER_TIME = Duration.ofSeconds(1);
    /** Enough for a cancelled request to linger, and for {@link Nodes#sendDespiteCancellation}. */
    private static final Duration CLOSE_TIME = Duration.ofSeconds(5);
    /** Above this size, the node may reject a body before it is sent. */
    private static final int SMALL_BODY_BYTES = 1 << 20;
    private static final int MAX_ERROR_PAGE_BYTES = 8 << 10;
    /** In the words of Tomcat, nginx and Go. */
    private static final Pattern TLS_REQUIRED = Pattern.compile("requires TLS|to HTTPS port|to an HTTPS server");

    private final Supplier<SSLContext> tls;
    private final ConnectionPools pools;
    private final Tokens tokens;
    private final OptionNames names;
    private final ExecutorService threads = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "kadmos-request");
        thread.setDaemon(true);
        return thread;
    });
    private final CountDownLatch closed = new CountDownLatch(1);
    /** Work that delays {@link #close} holds the read lock. */
    private final ReadWriteLock unfinished = new ReentrantReadWriteLock();

    /** Creates an HTTP client with fixed certificates. */
    public Exchanges(SSLContext tls, Supplier<Optional<String>> token, OptionNames names) {
        this(() -> tls, token, names);
    }

    /** Creates an HTTP client, which asks for the certificates and the token before each request. */
    public Exchanges(Supplier<SSLContext> tls, Supplier<Optional<String>> token, OptionNames names) {
        this.tls = tls;
        this.pools = new ConnectionPools(tls);
        this.tokens = new Tokens(token);
        this.names = names;
    }

    /** A client with the same options, which is closed separately. */
    Exchanges another() {
        return new Exchanges(tls, tokens::current, names);
    }

    /** Ends the client's threads. The JVM would otherwise wait 300 ms at exit, because one is in native code. */
    public void close() {
        closed.countDown();
        awaitUninterruptibly(CLOSE_TIME, nanos -> {
            if (unfinished.writeLock().tryLock(nanos, TimeUnit.NANOSECONDS)) {
                unfinished.writeLock().unlock();
            }
        });
        threads.shutdownNow();
        pools.close();
    }

    public boolean isClosed() {
        return closed.getCount() == 0;
    }

    /** Runs work that cleans up after its requests fail. {@link #close} ends the requests, and waits for the work. */
    <T> T delayingClose(Supplier<T> work) {
        unfinished.readLock().lock();
        try {
            return work.get();
        } finally {
            unfinished.readLock().unlock();
        }
    }

    /**
     * Sleeps, but no longer than the client is open.
     *
     * @throws ClientFailure if it is closed, or at an interrupt
     */
    void pause(Duration duration) {
        try {
            if (closed.await(duration.toNanos(), TimeUnit.NANOSECONDS)) {
                throw ClientFailure.closed();
            }
        } catch (InterruptedException e) {
            throw ClientFailure.interrupted();
        }
    }

    /** Runs a task at once on another thread. */
    void execute(Runnable task) {
        try {
            threads.execute(task);
        } catch (RejectedExecutionException e) {
            throw ClientFailure.closed();
        }
    }

    OptionNames names() {
        return names;
    }

    /** Calls the handler when the response headers have arrived, and then closes the response. */
    <T> T send(String url, Request request, Attempt attempt, Nodes.Handler<T> handler) throws IOException {
        ConnectionPools.Pool pool = pools.acquire();
        try (Response response = open(pool, url, request, attempt)) {
            T result = handler.handle(response);
            pool.succeeded();
            return result;
        } catch (IOException e) {
            pool.failed(e, attempt);
            throw e;
        } finally {
            pool.release();
        }
    }

    private Response open(ConnectionPools.Pool pool, String url, Request request, Attempt attempt) throws IOException {
        HttpRequest.Builder builder = HttpRequest.newBuilder(URI.create(url + request.target()));
        builder.header("Accept-Encoding", "identity"); // without it, Traefik and Caddy decompress stored values
        request.headers().forEach(builder::setHeader);
        (request.isUrgent() ? tokens.currentOrPrevious(this::execute) : tokens.current())
                .ifPresent(text -> builder.header("Authorization", "Bearer " + text));
        Request.Body body = request.body();
        builder.method(request.method(), publisher(body, attempt))
                .expectContinue(ConnectionPools.HAS_RECENT_CLIENT && body != null
                        && (body.length() < 0 || body.length() > SMALL_BODY_BYTES));
        HttpResponse<InputStream> response = await(pool.client(), builder.build(), attempt, request.isLingering());
        attempt.responded();
        pool.received(response.headers());
        InputStream content = response.body();
        boolean mayRequireTls = response.statusCode() == HttpURLConnection.HTTP_BAD_REQUEST
                && response.sslSession().isEmpty()
                && !response.headers().firstValue("Content-Type").orElse("").contains("json");
        return new Response(url, response.statusCode(), response.headers(),
                mayRequireTls ? unlessTlsIsRequired(url, content) : content, names, attempt);
    }

    /**
     * Reads the body of a 400, and returns it.
     *
     * @throws ClientFailure if a TLS port has rejected plain HTTP with it
     */
    private static InputStream unlessTlsIsRequired(String url, InputStream body) throws IOException {
        try (body) {
            byte[] text = body.readNBytes(MAX_ERROR_PAGE_BYTES);
            if (TLS_REQUIRED.matcher(new String(text, StandardCharsets.ISO_8859_1)).find()) {
                throw new ClientFailure(HttpURLConnection.HTTP_BAD_REQUEST, "",
                        "the port of " + url + " requires TLS, so the URL must begin with https://");
            }
            return new ByteArrayInputStream(text);
        }
    }

    private static BodyPublisher publisher(Request.@Nullable Body body, Attempt attempt) {
        if (body == null || body.length() == 0) {
            attempt.sent(0);
            return BodyPublishers.noBody();
        }
        BodyPublisher stream = BodyPublishers.ofInputStream(() -> new SentBody(body, attempt, !attempt.openBody()));
        return body.length() < 0 ? stream : BodyPublishers.fromPublisher(stream, body.length());
    }

    private HttpResponse<InputStream> await(HttpClient client, HttpRequest request, Attempt attempt,
            boolean isLingering) throws IOException {
        long waitNanos = attempt.nextWaitNanos(this::isClosed);
        ReceivedBody body = new ReceivedBody(attempt, this::isClosed);
        FutureTask<HttpResponse<InputStream>> pending = new FutureTask<>(() -> client.send(request, body::of));
        execute(pending);
        HttpResponse<InputStream> response = null;
        try {
            while ((response = poll(pending, waitNanos, attempt)) == null) {
                waitNanos = attempt.nextWaitNanos(this::isClosed);
            }
            body.headersReturned();
            return response;
        } finally {
            if (response == null) {
                attempt.end();
                if (isLingering && attempt.retryWindow() != null && isCancelled()) {
                    linger(pending);
                }
                pending.cancel(true);
                body.close();
            }
        }
    }

    /** Whether the client is closed or this thread is interrupted. */
    boolean isCancelled() {
        return isClosed() || Thread.currentThread().isInterrupted();
    }

    private static void linger(Future<?> pending) {
        awaitUninterruptibly(LINGER_TIME, nanos -> {
            try {
                pending.get(nanos, TimeUnit.NANOSECONDS);
            } catch (ExecutionException | TimeoutException e) { // the caller reports the cancellation instead
            }
        });
    }

    static void pauseUninterruptibly(Duration duration) {
        awaitUninterruptibly(duration, TimeUnit.NANOSECONDS::sleep);
    }

    private static void awaitUninterruptibly(Duration limit, Wait wait) {
        Deadline deadline = Deadline.after(limit);
        boolean wasInterrupted = false;
        for (boolean isOver = false; !isOver;) {
            try {
                wait.atMost(deadline.remaining().toNanos());
                isOver = true;
            } catch (InterruptedException e) {
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private <T> @Nullable T poll(Future<T> pending, long waitNanos, Attempt attempt) throws IOException {
        try {
            return pending.get(waitNanos, TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            return null;
        } catch (InterruptedException e) {
            throw ClientFailure.interrupted();
        } catch (ExecutionException e) {
            for (Throwable cause = e.getCause(); cause != null; cause = cause.getCause()) {
                if (cause instanceof ClientFailure ofBody) {
                    throw ofBody;
                }
            }
            if (isClosed()) {
                throw ClientFailure.closed();
            }
            if (e.getCause() instanceof ConnectException && attempt.hasOpenedBody()) { // the JDK tried to resend
                throw new IOException("the connection broke during the request", e.getCause());
            }
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        }
    }

    @FunctionalInterface
    private interface Wait {

        void atMost(long nanos) throws InterruptedException;
    }

    /**
     * A request body that reports its progress. It fails if the JDK resends it, because it may be readable only once,
     * and because {@link Nodes} must know of every attempt. Some JDKs take a checked exception for the end of the body.
     */
    private static final class SentBody extends FilterInputStream {

        private final Attempt attempt;
        private final long total;
        private final boolean isResent;
        private long sent;

        SentBody(Request.Body body, Attempt attempt, boolean isResent) {
            super(isResent ? nullInputStream() : body.open().get());
            this.total = body.length();
            this.attempt = attempt;
            this.isResent = isResent;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            int count = in.read(into, offset, length);
            sent += Math.max(0, count);
            if (isResent || !attempt.admit(sent, count < 0 || sent == total)) {
                String reason = "the connection broke during the request";
                throw new UncheckedIOException(reason, new IOException(reason));
            }
            return count;
        }
    }
}
