package io.kadmos.kubernetes;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queries the Kubernetes API server to find out why a pod is terminating. Makes at most {@value #ATTEMPTS} attempts,
 * each with a timeout; any failure yields {@link PodTerminationKind.Unknown}. Thread-safe; blocks, so it must not run
 * on the event loop.
 */
public final class ApiServer {

    /** A second attempt may reach another API server while one is being replaced. */
    private static final int ATTEMPTS = 2;

    private static final Logger LOG = LoggerFactory.getLogger(ApiServer.class);
    /** More than etcd stores for one object. */
    private static final long MAX_RESPONSE_BYTES = 2 << 20;

    private final URI address;
    private final ServiceAccount account;
    private final Duration timeout;

    /**
     * Creates a client that authenticates with a service account.
     *
     * @param timeout the timeout of one attempt
     */
    public ApiServer(URI address, ServiceAccount account, Duration timeout) {
        this.address = address;
        this.account = account;
        this.timeout = timeout;
    }

    /** Determines whether a terminating pod will return. */
    public PodTerminationKind terminationKindOf(Pod pod) {
        PodTerminationKind termination = attempt(pod);
        for (int i = 1; i < ATTEMPTS && termination instanceof PodTerminationKind.Unknown; i++) {
            LOG.debug("retrying the API server request: {}", termination.reason());
            termination = attempt(pod);
        }
        return termination;
    }

    /** The HTTP client's own timeout covers only the response headers; this timeout covers the body too. */
    private PodTerminationKind attempt(Pod pod) {
        HttpClient client = null;
        try {
            client = HttpClient.newBuilder().sslContext(account.trust()).build();
            return termination(pod, client.sendAsync(request(pod), BodyHandlers.limiting(BodyHandlers.ofString(),
                    MAX_RESPONSE_BYTES)).get(timeout.toMillis(), TimeUnit.MILLISECONDS));
        } catch (IOException | GeneralSecurityException e) {
            return unknown(e);
        } catch (ExecutionException e) {
            return unknown(e.getCause() == null ? e : e.getCause());
        } catch (TimeoutException e) {
            return new PodTerminationKind.Unknown("the API server at " + address + " did not respond");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new PodTerminationKind.Unknown("the API server request was interrupted");
        } finally {
            if (client != null) {
                client.shutdownNow();
            }
        }
    }

    private PodTerminationKind unknown(Throwable failure) {
        return new PodTerminationKind.Unknown("the API server at " + address + " cannot be queried: " + failure);
    }

    private HttpRequest request(Pod pod) throws IOException {
        URI set = address.resolve("/apis/apps/v1/namespaces/" + account.namespace() + "/statefulsets/"
                + pod.statefulSet());
        return HttpRequest.newBuilder(set).header("Authorization", "Bearer " + account.token())
                .header("Accept", "application/json").build();
    }

    private static PodTerminationKind termination(Pod pod, HttpResponse<String> response) {
        return switch (response.statusCode()) {
            case 200 -> parsed(pod, response.body());
            case 404 -> new PodTerminationKind.Kept("the StatefulSet is deleted");
            case 401 ->
                new PodTerminationKind.Unknown(
                        "the API server returned 401: it rejected the service account token,"
                                + " because the account was deleted (e.g. by helm uninstall) or the token has expired");
            case 403 -> new PodTerminationKind.Unknown(
                    "the API server returned 403: the service account needs the get permission on the"
                            + " StatefulSet " + pod.statefulSet());
            default -> new PodTerminationKind.Unknown("the API server returned " + response.statusCode());
        };
    }

    private static PodTerminationKind parsed(Pod pod, String body) {
        try {
            return StatefulSet.parse(body).terminationKindOf(pod);
        } catch (IllegalArgumentException e) {
            return new PodTerminationKind.Unknown("the API server sent an invalid response: " + e.getMessage());
        }
    }
}
