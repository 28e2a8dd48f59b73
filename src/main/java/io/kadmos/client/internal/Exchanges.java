package io.kadmos.client.internal;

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
 * Redirects are not followed, so the token reaches only the given URLs. Thread-safe.
 */
public final class Exchanges {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    /** Above this size, the node may reject a body before it is sent. */
    private static final int SMALL_BODY_BYTES = 1 << 20;
    private static final int MAX_ERROR_PAGE_BYTES = 8 << 10;
    /** In the words of Tomcat, nginx and Go. */
    private static final Pattern TLS_REQUIRED = Pattern.compile("requires TLS|to HTTPS port|to an HTTPS server");
    /**
     * The client of Java 17 has no shutdown, and ends when it is unreachable. Before 17.0.17, it also hangs if a node
     * rejects a request with {@code Expect: 100-continue} (JDK-8286171).
     */
    private static final boolean HAS_RECENT_CLIENT = Runtime.version().feature() >= 21;

    private final HttpClient client;
    private final Supplier<Optional<String>> token;
    private final OptionNames names;
    private volatile boolean isClosed;

    /** Creates an HTTP client, which asks for the token before each request. */
    public Exchanges(SSLContext tls, Supplier<Optional<String>> token, OptionNames names) {
        this.client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(CONNECT_TIMEOUT)
                .sslContext(tls).build();
        this.token = token;
        this.names = names;
    }

    /** Ends the client's thread. The JVM would otherwise wait 300 ms at exit, because that thread is in native code. */
    public void close() {
        isClosed = true;
        if (HAS_RECENT_CLIENT) {
            try {
                HttpClient.class.getMethod("shutdownNow").invoke(client);
            } catch (ReflectiveOperationException e) {
                throw new LinkageError("cannot shut down the HTTP client", e);
            }
        }
    }

    public boolean isClosed() {
        return isClosed;
    }

    OptionNames names() {
        return names;
    }

    /** Returns when the response headers have arrived. The caller must close the response. */
    Response send(String url, Request request, Attempt attempt) throws IOException {
        HttpRequest.Builder builder = HttpRequest.newBuilder(URI.create(url + request.target()));
        request.headers().forEach(builder::header);
        token.get().ifPresent(text -> builder.header("Authorization", "Bearer " + text));
        Request.Body body = request.body();
        builder.method(request.method(), publisher(body, attempt))
                .expectContinue(HAS_RECENT_CLIENT && body != null
                        && (body.length() < 0 || body.length() > SMALL_BODY_BYTES));
        HttpResponse<InputStream> response = await(builder.build(), attempt);
        InputStream content = response.body();
        boolean mayRequireTls = response.statusCode() == HttpURLConnection.HTTP_BAD_REQUEST
                && response.sslSession().isEmpty()
                && !response.headers().firstValue("Content-Type").orElse("").contains("json");
        return new Response(url, response.statusCode(), response.headers(),
                mayRequireTls ? unlessTlsIsRequired(url, content) : content, names, attempt);
    }

    /** Reads the body of a 400, and returns it. @throws ClientFailure if a TLS port has rejected plain HTTP with it */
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
        BodyPublisher stream = BodyPublishers.ofInputStream(() -> new SentBody(body, attempt));
        return body.length() < 0 ? stream : BodyPublishers.fromPublisher(stream, body.length());
    }

    private HttpResponse<InputStream> await(HttpRequest request, Attempt attempt) throws IOException {
        long waitNanos = attempt.nextWaitNanos(this::isClosed);
        ReceivedBody body = new ReceivedBody(attempt, this::isClosed);
        CompletableFuture<HttpResponse<InputStream>> pending = client.sendAsync(request, headers -> body);
        HttpResponse<InputStream> response = null;
        try {
            while ((response = poll(pending, waitNanos)) == null) {
                waitNanos = attempt.nextWaitNanos(this::isClosed);
            }
            return response;
        } finally {
            if (response == null) {
                pending.cancel(true);
                body.close();
            }
        }
    }

    private static <T> @Nullable T poll(CompletableFuture<T> pending, long waitNanos) throws IOException {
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
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        }
    }

    /** A request body that reports its progress. */
    private static final class SentBody extends FilterInputStream {

        private final Attempt attempt;
        private final long total;
        private long sent;

        SentBody(Request.Body body, Attempt attempt) {
            super(body.open().get());
            this.total = body.length();
            this.attempt = attempt;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            int count = in.read(into, offset, length);
            sent += Math.max(0, count);
            if (count < 0 || sent == total) {
                attempt.sent(sent);
            } else {
                attempt.progressed();
            }
            return count;
        }
    }
}
