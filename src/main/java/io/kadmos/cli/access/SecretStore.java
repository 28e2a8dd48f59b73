package io.kadmos.cli.access;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

import io.kadmos.cli.common.ClientOptions;
import io.kadmos.cli.common.Failure;
import io.kadmos.cli.common.Terminal;
import io.kadmos.client.internal.Exchanges;
import io.kadmos.client.internal.Nodes;
import io.kadmos.client.internal.Request;
import io.kadmos.client.internal.Response;
import io.kadmos.client.internal.Tls;
import io.kadmos.format.Json;

/** The Secrets in the namespace of this pod, accessed with the pod's service account. */
public final class SecretStore {

    private static final Duration RETRY_FOR = Duration.ofSeconds(30);
    /** More than etcd stores for one object. */
    private static final int MAX_RESPONSE_BYTES = 2 << 20;

    private final Nodes apiServer;
    private final String collection;

    public SecretStore(Path serviceAccount, Terminal terminal) {
        String host = terminal.variable("KUBERNETES_SERVICE_HOST")
                .orElseThrow(() -> Failure.usage("KUBERNETES_SERVICE_HOST must be set; this command runs in a pod"));
        String url = "https://" + (host.contains(":") ? "[" + host + "]" : host) + ":"
                + terminal.variable("KUBERNETES_SERVICE_PORT").orElse("443");
        Exchanges exchanges = new Exchanges(new Tls(serviceAccount.resolve("ca.crt"), null, null).context(),
                () -> Optional.of(read(serviceAccount.resolve("token"))), ClientOptions.NAMES);
        apiServer = new Nodes(List.of(url), exchanges, RETRY_FOR, terminal::warn).retryingRefusals();
        collection = "/api/v1/namespaces/" + read(serviceAccount.resolve("namespace")) + "/secrets/";
    }

    /** The text of a file, without surrounding white space. */
    static String read(Path file) {
        try {
            return Files.readString(file).strip();
        } catch (IOException e) {
            throw Failure.cannot("read " + file, e);
        }
    }

    public Optional<Json> find(String name) {
        return apiServer.send(new Request("GET", collection + name),
                response -> response.status() == 404 ? Optional.empty() : Optional.of(secret(name, response)));
    }

    /**
     * Creates a Secret and returns it, or returns the Secret that another process has just created. It uses server-side
     * apply, because a Role can limit that to given names, unlike a POST. The field manager is unique, so the request
     * conflicts with existing data instead of replacing it.
     */
    public Json create(String name, Json metadata, Json data) {
        Json secret = new Json().put("apiVersion", "v1").put("kind", "Secret")
                .put("metadata", new Json().putAll(metadata).put("name", name)).put("data", data);
        Request request = patchRequest(name, "application/apply-patch+yaml", secret)
                .parameter("fieldManager", "kadmos-" + UUID.randomUUID());
        Optional<Json> created = apiServer.send(request,
                response -> response.status() == 409 ? Optional.empty() : Optional.of(secret(name, response)));
        return created.or(() -> find(name))
                .orElseThrow(() -> new Failure("the Secret " + name + " was created and deleted by another process"));
    }

    /** Sets the given members of a Secret, and leaves all others unchanged. */
    void merge(String name, Json changes) {
        apiServer.send(patchRequest(name, "application/merge-patch+json", changes).parameter("fieldManager", "kadmos"),
                response -> secret(name, response));
    }

    private Request patchRequest(String name, String type, Json body) {
        return new Request("PATCH", collection + name).header("Content-Type", type)
                .body(Request.Body.of(body.toString().getBytes(StandardCharsets.UTF_8)));
    }

    private static Json secret(String name, Response response) throws IOException {
        Json body = Json.parse(new String(response.body().readNBytes(MAX_RESPONSE_BYTES), StandardCharsets.UTF_8))
                .orElseGet(Json::new);
        if (body.text("kind").equals("Secret")) {
            return body;
        }
        String problem = "the API server returned " + response.status() + " for the Secret " + name + ": "
                + body.text("message");
        // A new RoleBinding takes a moment to reach every API server, so 403 can be temporary.
        if (response.status() == 403 || response.status() == 429 || response.status() >= 500) {
            throw new Response.Unavailable(problem, response.status() < 500);
        }
        throw new Failure(problem);
    }
}
