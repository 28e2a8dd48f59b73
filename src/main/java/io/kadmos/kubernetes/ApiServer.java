package io.kadmos.kubernetes;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queries the Kubernetes API server to find out why a pod is terminating, whether it must wait, and in which zone it
 * runs. Every request has a timeout, and a failure is a result, not an exception. Thread-safe; blocks, so it must not
 * run on the event loop.
 */
public final class ApiServer {

    /** A second attempt may reach another API server while one is being replaced. */
    private static final int MIN_ATTEMPTS = 2;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private static final Logger LOG = LoggerFactory.getLogger(ApiServer.class);
    /** More than etcd stores for one object. */
    private static final long MAX_RESPONSE_BYTES = 2 << 20;
    private static final String CORE = "/api/v1";
    private static final String APPS = "/apis/apps/v1";
    private static final String JSON = "application/json";
    /** Keeps the list of the pods of a large cluster below the size limit. */
    private static final String METADATA_ONLY = JSON + ";as=PartialObjectMetadataList;g=meta.k8s.io;v=v1, " + JSON;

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

    /**
     * Determines whether a terminating pod will return. An API server that is overloaded or restarting is asked again
     * for as long as {@code retryFor} allows.
     */
    public PodTerminationKind terminationKindOf(Pod pod, Duration retryFor) {
        long deadline = System.nanoTime() + retryFor.toNanos();
        for (int attempt = 1;; attempt++) {
            PodTerminationKind termination;
            boolean isDenied = false;
            try {
                HttpResponse<String> response = statefulSetOf(pod);
                termination = termination(pod, response);
                isDenied = isDenied(response);
            } catch (UnavailableException e) {
                termination = new PodTerminationKind.Unknown(e.reason);
            }
            boolean isLast = attempt >= MIN_ATTEMPTS && (isDenied || System.nanoTime() - deadline >= 0);
            if (!(termination instanceof PodTerminationKind.Unknown) || isLast || !pause()) {
                return termination;
            }
            LOG.debug("retrying the API server request: {}", termination.reason());
        }
    }

    /** Whether all pods are being removed, so that none will ever take over slots. False if that is unknown. */
    public boolean isTornDown(Pod pod) {
        try {
            HttpResponse<String> response = statefulSetOf(pod);
            if (response.statusCode() != 200) {
                return response.statusCode() == 404 || isDenied(response);
            }
            StatefulSet set = StatefulSet.parse(response.body());
            return set.isBeingDeleted() || set.replicas() == 0 || isNamespaceBeingDeleted();
        } catch (UnavailableException | IllegalArgumentException e) {
            LOG.debug("cannot read the StatefulSet", e);
            return false;
        }
    }

    /** Kubernetes deletes a namespace's pods before its StatefulSets. The permission for this request is optional. */
    private boolean isNamespaceBeingDeleted() throws UnavailableException {
        HttpResponse<String> response = get(CORE, "", JSON);
        return response.statusCode() == 200
                && StatefulSet.tree(response.body()).at("/metadata/deletionTimestamp").isString();
    }

    /** Determines whether a terminating pod that will return must wait for other nodes, and for which. */
    public StopTurn turnOf(Pod pod) {
        try {
            HttpResponse<String> response = statefulSetOf(pod);
            if (response.statusCode() == 404) {
                return new StopTurn.Immediate("the StatefulSet is deleted");
            }
            if (response.statusCode() != 200) {
                return refusal(response, "get permission on the StatefulSet " + pod.statefulSet());
            }
            StatefulSet set = StatefulSet.parse(response.body());
            Optional<String> reason = set.reasonNotToWait(pod);
            if (reason.isPresent()) {
                return new StopTurn.Immediate(reason.get());
            }
            if (isNamespaceBeingDeleted()) {
                return new StopTurn.Immediate("the namespace is being deleted");
            }
            response = get(CORE, "/pods?labelSelector=" + URLEncoder.encode(set.selector(), StandardCharsets.UTF_8),
                    METADATA_ONLY);
            return response.statusCode() == 200
                    ? StopQueue.parse(response.body()).turnOf(pod, set, Instant.now())
                    : refusal(response, "list permission on pods in its namespace");
        } catch (UnavailableException e) {
            return new StopTurn.Unavailable(e.reason);
        } catch (IllegalArgumentException e) {
            return new StopTurn.Unavailable("the API server sent an invalid response: " + e.getMessage());
        }
    }

    private static StopTurn refusal(HttpResponse<String> response, String permission) {
        String returned = "the API server returned " + response.statusCode();
        return isDenied(response)
                ? new StopTurn.Denied(returned + ": the service account was deleted, or needs the " + permission)
                : new StopTurn.Unavailable(returned);
    }

    /**
     * Finds the zone of a Kubernetes node in the EndpointSlices of a Service that selects a pod on that node. A new pod
     * is listed only after a moment, so this polls for as long as {@code retryFor} allows.
     */
    public ZoneLookup zoneOf(String node, String service, Duration retryFor) {
        long deadline = System.nanoTime() + retryFor.toNanos();
        while (true) {
            String problem;
            try {
                HttpResponse<String> response = get("/apis/discovery.k8s.io/v1",
                        "/endpointslices?labelSelector=kubernetes.io%2Fservice-name%3D" + service, JSON);
                Optional<ZoneLookup> result = zone(node, response);
                if (result.isPresent()) {
                    return result.get();
                }
                problem = response.statusCode() == 200
                        ? "the Service " + service + " has no endpoint on the Kubernetes node " + node
                        : "the API server returned " + response.statusCode();
            } catch (UnavailableException e) {
                problem = e.reason;
            }
            if (System.nanoTime() - deadline >= 0 || !pause()) {
                return new ZoneLookup.Failed(problem);
            }
        }
    }

    /** Empty if a later request may succeed. */
    private static Optional<ZoneLookup> zone(String node, HttpResponse<String> response) {
        return switch (response.statusCode()) {
            case 200 -> EndpointSlices.zoneOf(node, response.body());
            case 403 -> Optional.of(new ZoneLookup.Failed("the API server returned 403: the service account needs the"
                    + " list permission on endpointslices in its namespace"));
            default -> Optional.empty();
        };
    }

    /**
     * Reads a document about the issuer of service account tokens.
     *
     * @throws IOException with the cause
     */
    public String issuerDocument(String path) throws IOException {
        try {
            HttpResponse<String> response = get(path, "*/*");
            if (response.statusCode() != 200) {
                throw new IOException("the API server returned " + response.statusCode() + " for " + path
                        + (isDenied(response) ? "; it needs the role system:service-account-issuer-discovery" : ""));
            }
            return response.body();
        } catch (UnavailableException e) {
            throw new IOException(e.reason, e);
        }
    }

    private static boolean pause() {
        try {
            Thread.sleep(POLL_INTERVAL);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private HttpResponse<String> statefulSetOf(Pod pod) throws UnavailableException {
        return get(APPS, "/statefulsets/" + pod.statefulSet(), JSON);
    }

    private static boolean isDenied(HttpResponse<String> response) {
        return response.statusCode() == 401 || response.statusCode() == 403;
    }

    /**
     * Reads the pod's namespace or a resource in it. The HTTP client's own timeout covers only the response headers;
     * this timeout covers the body too.
     */
    private HttpResponse<String> get(String api, String resource, String accept) throws UnavailableException {
        try {
            return get(api + "/namespaces/" + account.namespace() + resource, accept);
        } catch (IOException e) {
            throw unavailable(e);
        }
    }

    private HttpResponse<String> get(String path, String accept) throws UnavailableException {
        HttpClient client = null;
        try {
            client = HttpClient.newBuilder().sslContext(account.trust()).build();
            HttpRequest request = HttpRequest.newBuilder(address.resolve(path))
                    .header("Authorization", "Bearer " + account.token()).header("Accept", accept).build();
            return client.sendAsync(request, BodyHandlers.limiting(BodyHandlers.ofString(), MAX_RESPONSE_BYTES))
                    .get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (IOException e) {
            throw unavailable(e);
        } catch (ExecutionException e) {
            throw unavailable(e.getCause() == null ? e : e.getCause());
        } catch (TimeoutException e) {
            throw new UnavailableException("the API server at " + address + " did not respond", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UnavailableException("the API server request was interrupted", e);
        } finally {
            if (client != null) {
                client.shutdownNow();
            }
        }
    }

    private UnavailableException unavailable(Throwable failure) {
        return new UnavailableException("the API server at " + address + " cannot be queried: " + failure, failure);
    }

    /** A request got no response. */
    private static final class UnavailableException extends Exception {

        private final String reason;

        private UnavailableException(String reason, Throwable cause) {
            super(reason, cause);
            this.reason = reason;
        }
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
