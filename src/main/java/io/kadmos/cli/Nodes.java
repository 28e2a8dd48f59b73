package io.kadmos.cli;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpConnectTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

import io.kadmos.format.Json;

/**
 * Sends requests to the cluster. After a temporary failure, it repeats the request on the next node, until the retry
 * time has passed and every node has been tried. If every connection has been refused, one attempt per node
 * suffices by default, since the URL is most likely wrong. A timeout is no such evidence, because the first TLS
 * handshake of a JVM can be slow. Every request that is sent through this class must be safe to repeat.
 */
final class Nodes {

    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final List<String> urls;
    private final Exchanges exchanges;
    private final Duration retryFor;
    private final Terminal terminal;
    /** The latest failure of each node since the latest progress. */
    private final Map<String, String> failures = new LinkedHashMap<>();
    private final Set<String> roots = new HashSet<>();
    private long firstFailureNanos;
    private int current;
    private boolean mayBeReachable;
    private boolean retriesRefusals;

    /** Consumes a response. An {@link IOException} causes a retry, and a {@link Failure} ends the command. */
    @FunctionalInterface
    interface Handler<T> {

        T handle(Response response) throws IOException;
    }

    Nodes(List<String> urls, Exchanges exchanges, Duration retryFor, Terminal terminal) {
        this.urls = urls;
        this.exchanges = exchanges;
        this.retryFor = retryFor;
        this.terminal = terminal;
    }

    /** Also retries if no node has accepted a connection yet. A new pod may have no network for several seconds. */
    Nodes retryingRefusals() {
        retriesRefusals = true;
        return this;
    }

    /** One client per node, each without failover. Among several, a node that is down does not delay the others. */
    List<Nodes> each() {
        return urls.size() == 1
                ? List.of(this)
                : urls.stream().map(url -> new Nodes(List.of(url), exchanges, retryFor, terminal)).toList();
    }

    /** Sends a request to every node without a retry, and passes on the URL and the reason of each failure. */
    void sendOnceToEach(Request request, Handler<?> handler, BiConsumer<String, String> failed) {
        for (String url : urls) {
            try (Response response = exchanges.send(url, request)) {
                var _ = handler.handle(response);
            } catch (IOException e) {
                failed.accept(url, describe(e));
            } catch (Failure e) {
                failed.accept(url, Failure.describe(e));
            }
        }
    }

    /** Reads a description of the cluster or its nodes. */
    Json get(String path) {
        return send(new Request("GET", path), response -> response.jsonWith("slots", "nodes"));
    }

    <T> T send(Request request, Handler<T> handler) {
        return resume(() -> request, handler);
    }

    /** Builds a new request for each attempt, so that it can continue where the previous attempt ended. */
    <T> T resume(Supplier<Request> requests, Handler<T> handler) {
        progressed();
        boolean mayBeApplied = false;
        for (int attempt = 1;; attempt++) {
            Request request = requests.get();
            boolean isSent = false;
            try {
                requireRoot(urls.get(current));
                isSent = true;
                return exchange(request, handler);
            } catch (IOException e) {
                mayBeApplied |= isSent && !request.method().equals("GET") && !isNotApplied(e);
                if (!mayRetryAfter(e)) {
                    throw new Failure((mayBeApplied ? "the request may or may not have been applied: " : "")
                            + failures.entrySet().stream().map(each -> each.getKey() + ": " + each.getValue())
                                    .collect(Collectors.joining("; ")));
                }
                current = (current + 1) % urls.size();
                if (attempt % urls.size() == 0) {
                    pause(PAUSE);
                }
            }
        }
    }

    private <T> T exchange(Request request, Handler<T> handler) throws IOException {
        try (Response response = exchanges.send(urls.get(current), request)) {
            mayBeReachable = true;
            return handler.handle(response);
        }
    }

    /**
     * Rejects a URL that leads into {@code /kv}, where every path is a key. The URL alone does not show this, because a
     * proxy may serve the API under any path. A node marks every response under {@code /kv}, even without a token.
     */
    private void requireRoot(String url) throws IOException {
        if (URI.create(url).getRawPath().isEmpty() || roots.contains(url)) {
            return;
        }
        try (Response response = exchanges.send(url, new Request("HEAD", "/openapi.json"))) {
            if (String.valueOf(response.header("Content-Security-Policy")).startsWith("sandbox; default-src 'none'")) {
                throw Failure.usage(url + " leads into /kv, but a URL must end before /kv; a prefix is part of KEY");
            }
            if (response.status() < 500 && response.status() != 429) {
                roots.add(url);
            }
        }
    }

    /** Restarts the retry time, because a stream has delivered something new. */
    void progressed() {
        failures.clear();
    }

    private boolean mayRetryAfter(IOException failure) {
        if (failures.isEmpty()) {
            firstFailureNanos = System.nanoTime();
        }
        mayBeReachable |= failure instanceof ConnectException ? retriesRefusals : !(failure instanceof SSLException);
        String reason = describe(failure);
        String previous = failures.put(urls.get(current), reason);
        boolean mayRetry = failures.size() < urls.stream().distinct().count()
                || (mayBeReachable && System.nanoTime() - firstFailureNanos < retryFor.toNanos());
        if (mayRetry && !reason.equals(previous)) {
            terminal.report("Warning: " + urls.get(current) + ": " + reason + "; retrying");
        }
        return mayRetry;
    }

    private static boolean isUnreachable(IOException failure) {
        return failure instanceof ConnectException || failure instanceof HttpConnectTimeoutException;
    }

    private static boolean isNotApplied(IOException failure) {
        return isUnreachable(failure) || failure instanceof SSLHandshakeException
                || (failure instanceof Response.Unavailable unavailable && unavailable.isNotApplied());
    }

    private static String describe(IOException failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        if (root instanceof UnresolvedAddressException) {
            return "unknown host";
        }
        if (failure instanceof SSLException) {
            return Failure.describe(root).contains("plaintext connection")
                    ? "the port does not use TLS, so the URL must begin with http://"
                    : "TLS failed (see --ca-file and --cert-file): " + Failure.describe(root);
        }
        return failure instanceof ConnectException
                ? "cannot connect (is a node running there?)"
                : Failure.describe(failure);
    }

    static void pause(Duration duration) {
        try {
            Thread.sleep(duration);
        } catch (InterruptedException _) {
            throw interrupted();
        }
    }

    static Failure interrupted() {
        Thread.currentThread().interrupt();
        return new Failure("interrupted");
    }
}
