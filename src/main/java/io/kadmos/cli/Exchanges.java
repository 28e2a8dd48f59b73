package io.kadmos.cli;

import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Sends one request to one node. The time limit counts only time without progress, so a transfer may take any time.
 * Redirects are not followed, so the token reaches only the given URLs.
 */
final class Exchanges {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    /** Above this size, the node may reject a body before it is sent. */
    private static final int SMALL_BODY_BYTES = 1 << 20;
    private static final long CHECK_MILLIS = 500;
    /** The slowest rate at which a cluster is expected to store a body that a proxy has buffered. */
    private static final long STORED_BYTES_PER_SECOND = 1 << 20;
    /** Keeps a retry within the ten minutes in which nodes recognize it. */
    private static final long MAX_STORING_SECONDS = 480;
    private static final int MAX_ERROR_PAGE_BYTES = 8 << 10;
    /** In the words of Tomcat, nginx and Go. */
    private static final Pattern TLS_REQUIRED = Pattern.compile("requires TLS|to HTTPS port|to an HTTPS server");

    private final HttpClient client;
    private final Supplier<Optional<String>> token;

    Exchanges(SSLContext tls, Supplier<Optional<String>> token) {
        this.client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(CONNECT_TIMEOUT)
                .sslContext(tls).build();
        this.token = token;
    }

    /** Ends the client's thread. The JVM would otherwise wait 300 ms at exit, because that thread is in native code. */
    void close() {
        client.shutdownNow();
    }

    /** Returns when the response headers have arrived. The caller must close the response. */
    Response send(String url, Request request) throws IOException {
        HttpRequest.Builder builder = HttpRequest.newBuilder(URI.create(url + request.target()));
        request.headers().forEach(builder::header);
        token.get().ifPresent(text -> builder.header("Authorization", "Bearer " + text));
        Request.Body body = request.body();
        IdleClock clock = new IdleClock(request.idleLimit());
        builder.method(request.method(), publisher(body, clock))
                .expectContinue(body != null && (body.length() < 0 || body.length() > SMALL_BODY_BYTES));
        HttpResponse<InputStream> response = await(client.sendAsync(builder.build(), BodyHandlers.ofInputStream()),
                clock);
        InputStream content = new WatchedBody(response.body(), clock);
        boolean mayRequireTls = response.statusCode() == HttpURLConnection.HTTP_BAD_REQUEST
                && response.sslSession().isEmpty()
                && !response.headers().firstValue("Content-Type").orElse("").contains("json");
        return new Response(url, response.statusCode(), response.headers(),
                mayRequireTls ? unlessTlsIsRequired(url, content) : content);
    }

    /** Reads the body of a 400, and returns it. @throws Failure if a TLS port has rejected plain HTTP with it */
    private static InputStream unlessTlsIsRequired(String url, InputStream body) throws IOException {
        try (body) {
            byte[] text = body.readNBytes(MAX_ERROR_PAGE_BYTES);
            if (TLS_REQUIRED.matcher(new String(text, StandardCharsets.ISO_8859_1)).find()) {
                throw new Failure("the port of " + url + " requires TLS, so the URL must begin with https://");
            }
            return new ByteArrayInputStream(text);
        }
    }

    private static BodyPublisher publisher(Request.@Nullable Body body, IdleClock clock) {
        if (body == null || body.length() == 0) {
            return BodyPublishers.noBody();
        }
        BodyPublisher stream = BodyPublishers.ofInputStream(() -> new SentBody(body, clock));
        return body.length() < 0 ? stream : BodyPublishers.fromPublisher(stream, body.length());
    }

    private static <T> T await(CompletableFuture<T> pending, IdleClock clock) throws IOException {
        while (!clock.hasExpired()) {
            try {
                return pending.get(CHECK_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException _) { // the clock decides
            } catch (InterruptedException _) {
                pending.cancel(true);
                throw Nodes.interrupted();
            } catch (ExecutionException e) {
                throw switch (e.getCause()) {
                    case Failure failure -> throw failure;
                    case IOException cause -> cause;
                    case null, default -> new IOException(e.getCause());
                };
            }
        }
        pending.cancel(true);
        throw clock.timeout();
    }

    /** Measures the time since the latest progress. Thread-safe. */
    private static final class IdleClock {

        private final Duration limit;
        private volatile long sinceNanos = System.nanoTime();
        private volatile long extraSeconds;

        IdleClock(Duration limit) {
            this.limit = limit;
        }

        void restart() {
            restart(0);
        }

        void restart(long secondsBeyondLimit) {
            sinceNanos = System.nanoTime();
            extraSeconds = secondsBeyondLimit;
        }

        boolean hasExpired() {
            return System.nanoTime() - sinceNanos > limit.plusSeconds(extraSeconds).toNanos();
        }

        IOException timeout() {
            return new HttpTimeoutException("no response for " + (limit.toSeconds() + extraSeconds) + " seconds");
        }
    }

    /** A request body that reports its progress. Behind a buffering proxy, the node's work only begins at its end. */
    private static final class SentBody extends FilterInputStream {

        private final IdleClock clock;
        private final long total;
        private long sent;

        SentBody(Request.Body body, IdleClock clock) {
            super(body.open().get());
            this.total = body.length();
            this.clock = clock;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            int count = in.read(into, offset, length);
            sent += Math.max(0, count);
            boolean hasEnded = count < 0 || sent == total;
            clock.restart(hasEnded ? Math.min(sent / STORED_BYTES_PER_SECOND, MAX_STORING_SECONDS) : 0);
            return count;
        }
    }

    /** A response body that closes itself if a read blocks for too long. The client has no such timeout. */
    private static final class WatchedBody extends FilterInputStream {

        private final IdleClock clock;
        private volatile boolean isReading;
        private volatile boolean hasTimedOut;
        private volatile boolean isClosed;

        WatchedBody(InputStream body, IdleClock clock) {
            super(body);
            this.clock = clock;
            Thread.ofPlatform().daemon().start(this::watch);
        }

        private void watch() {
            try {
                while (!isClosed && !(isReading && clock.hasExpired())) {
                    Thread.sleep(CHECK_MILLIS);
                }
                hasTimedOut = !isClosed;
                in.close();
            } catch (InterruptedException | IOException e) {
                throw new IllegalStateException("cannot end a response", e);
            }
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            clock.restart();
            isReading = true;
            try {
                int count = in.read(into, offset, length);
                if (hasTimedOut) {
                    throw clock.timeout();
                }
                return count;
            } catch (IOException e) {
                throw hasTimedOut ? clock.timeout() : new IOException("the connection broke during the response", e);
            } finally {
                isReading = false;
            }
        }

        @Override
        public void close() throws IOException {
            isClosed = true;
            in.close();
        }
    }
}
