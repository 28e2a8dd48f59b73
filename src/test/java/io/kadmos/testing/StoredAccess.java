package io.kadmos.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

import io.kadmos.http.TokenFile;

/** A stored token, a revoked token of the file and a stored policy, which every recovery procedure must keep. */
public final class StoredAccess {

    /** The fixtures send it with every request to a node that has the {@link #settings}. */
    public static final String ADMIN_TOKEN = "the-token-of-admin";

    private static final String FILE = "stored-access-tokens.yaml";
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private StoredAccess() {}

    /** Writes a tokens file into a directory, and returns the settings that require its tokens. */
    public static String[] settings(Path directory, String... others) {
        TokenFile tokens = new TokenFile(directory.resolve(FILE));
        tokens.write(TokenFile.token("reader", "", "read"));
        return Stream.concat(Stream.of(others),
                Stream.of("--kadmos.http.auth.mode=token", "--kadmos.http.auth.tokens-file=" + tokens.path()))
                .toArray(String[]::new);
    }

    static boolean isIn(List<String> settings) {
        return settings.stream().anyMatch(each -> each.endsWith(FILE));
    }

    /** Makes all changes at once, because each takes three seconds. */
    public static void store(ProcessNode node) {
        String entry = TokenFile.token("stored", "", "read, write, admin").replaceFirst(" *- ", "");
        assertThat(Map
                .of("PUT /cluster/tokens/stored", entry, "DELETE /cluster/tokens/reader", "", "PUT /cluster/policies",
                        "policies: [{prefix: once/, write-once: true}]")
                .entrySet().stream()
                .gather(Gatherers.mapConcurrent(3, each -> awaitStatus(node, "admin", each.getKey(), each.getValue()))))
                .allMatch(status -> status < 300);
    }

    public static void verify(ProcessNode node) {
        assertThat(awaitStatus(node, "reader", "GET /kv/once/a", "")).as("the revoked token").isEqualTo(401);
        assertThat(awaitStatus(node, "stored", "PUT /kv/once/a", "first")).as("the stored token").isLessThan(300);
        assertThat(awaitStatus(node, "stored", "PUT /kv/once/a", "second")).as("the stored policy").isEqualTo(409);
    }

    /** Repeats a request while the cluster is unavailable. */
    public static int awaitStatus(ProcessNode node, String token, String request, String body) {
        return await().atMost(TIMEOUT).until(() -> send(node, token, request, body), status -> status < 500);
    }

    /** Sends a request such as {@code GET /kv/a} with the token of a name. */
    public static int send(ProcessNode node, String token, String request, String body)
            throws IOException, InterruptedException {
        String[] words = request.split(" ", 2);
        return node.send(node.request(words[1]).timeout(TIMEOUT)
                .setHeader("Authorization", "Bearer the-token-of-" + token)
                .method(words[0], BodyPublishers.ofString(body)));
    }
}
