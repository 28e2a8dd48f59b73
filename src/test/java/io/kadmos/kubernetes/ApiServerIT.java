package io.kadmos.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.http.TestAuthority;
import io.kadmos.http.TestAuthority.Signed;

@Tag("long")
final class ApiServerIT {

    private static final Pod POD = new Pod("kadmos", 3);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration LONG = Duration.ofMinutes(2);
    private static final Duration BOUND = TIMEOUT.multipliedBy(2).plusSeconds(5);

    @TempDir
    private static Path certificates;
    private static TestAuthority authority;
    private static Signed certificate;

    @TempDir
    private Path directory;
    private ApiServerDouble server;

    @BeforeAll
    static void sign() throws Exception {
        authority = TestAuthority.create(certificates);
        certificate = authority.sign("server");
    }

    @BeforeEach
    void start() throws Exception {
        server = ApiServerDouble.start(directory, authority, certificate);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void asksForItsOwnStatefulSetAndNothingElse() {
        server.replicas(3);
        assertThat(fate()).isEqualTo(new PodTerminationKind.Gone("the StatefulSet specifies ordinals 0 to 2"));
        assertThat(server.requests())
                .containsExactly("GET /apis/apps/v1/namespaces/stores/statefulsets/kadmos Bearer first-token");
        server.replicas(4);
        assertThat(fate()).isEqualTo(new PodTerminationKind.Kept("the StatefulSet specifies ordinals 0 to 3"));
    }

    @Test
    void showsTheTokenThatIsInForceNow() throws Exception {
        server.replicas(3);
        fate();
        Files.writeString(server.account().resolve("token"), "second-token");
        fate();
        assertThat(server.requests()).last().asString().endsWith("Bearer second-token");
    }

    @Test
    void keepsWhatTheDeletedSetLeaves() {
        server.reply(404, "{\"kind\": \"Status\", \"code\": 404}");
        assertThat(fate()).isInstanceOf(PodTerminationKind.Kept.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"401 | {} | rejected the service account token",
            "403 | {} | needs the get permission",
            "500 | {} | returned 500", "200 | {} | invalid response: not a StatefulSet",
            "200 | <html> | invalid response: not JSON", "302 | {} | returned 302"})
    void anUnusableResponseGivesAnUnknownResult(int status, String body, String reason) {
        server.reply(status, body);
        assertThat(fate()).isInstanceOf(PodTerminationKind.Unknown.class);
        assertThat(fate().reason()).contains(reason);
    }

    @Test
    void retriesAFailedRequest() {
        server.reply(exchange -> {
            server.replicas(3);
            exchange.close();
        });
        assertThat(fate()).isInstanceOf(PodTerminationKind.Gone.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {429, 503})
    void outlastsAnOverloadedServer(int status) {
        server.reply(exchange -> {
            if (server.requests().size() == 3) {
                server.replicas(3);
            }
            ApiServerDouble.send(exchange, status, "");
        });
        assertThat(client(LONG).terminationKindOf(POD, LONG)).isInstanceOf(PodTerminationKind.Gone.class);
    }

    @Test
    void doesNotOutwaitARejection() {
        server.reply(401, "");
        assertThat(client(LONG).terminationKindOf(POD, LONG)).isInstanceOf(PodTerminationKind.Unknown.class);
        assertThat(server.requests()).hasSize(2);
    }

    /** Kubernetes deletes the pods of a namespace first, and creates no new ones. */
    @Test
    void noPodWaitsInANamespaceThatIsBeingDeleted() {
        Pod pod = new Pod("kadmos", 1);
        server.serve(new PodList().deleted(pod.toString(), Instant.now()));
        assertThat(client(LONG).turnOf(pod)).as("without the permission").isInstanceOf(StopTurn.Queued.class);
        server.deleteNamespace();
        assertThat(client(LONG).turnOf(pod)).isEqualTo(new StopTurn.Immediate("the namespace is being deleted"));
    }

    @Test
    void timesOutOnASilentServer() throws Exception {
        server.reply(exchange -> {
            exchange.sendResponseHeaders(200, 1_000);
            exchange.getResponseBody().write('{');
            exchange.getResponseBody().flush();
        });
        assertUnknownSoon("did not respond");
    }

    @Test
    void limitsTheResponseSize() throws Exception {
        server.reply(exchange -> {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(new byte[4 << 20]);
            exchange.close();
        });
        assertUnknownSoon("cannot be queried");
    }

    @Test
    void doesNotKnowWithoutAServer() throws Exception {
        server.close();
        assertUnknownSoon("cannot be queried");
    }

    @Test
    void asksNoServerThatItDoesNotTrust() throws Exception {
        server.replicas(3);
        Files.writeString(server.account().resolve("ca.crt"),
                TestAuthority.create(directory.resolve("others")).pem());
        assertUnknownSoon("cannot be queried");
        assertThat(server.requests()).isEmpty();
    }

    @Test
    void doesNotKnowWithoutAServiceAccount() throws Exception {
        Files.delete(server.account().resolve("token"));
        assertUnknownSoon("NoSuchFile");
        Files.writeString(server.account().resolve("token"), "\n");
        assertUnknownSoon("is empty");
        Files.writeString(server.account().resolve("ca.crt"), "nonsense");
        assertUnknownSoon("cannot be queried");
    }

    @Test
    void waitsForASlowResponseIfThereIsTime() {
        server.reply(exchange -> {
            new CompletableFuture<Boolean>().completeOnTimeout(true, 6, TimeUnit.SECONDS).join();
            exchange.sendResponseHeaders(404, -1);
            exchange.close();
        });
        assertThat(fate()).isInstanceOf(PodTerminationKind.Kept.class);
    }

    private void assertUnknownSoon(String reason) {
        long startNanos = System.nanoTime();
        PodTerminationKind fate = fateWithin(TIMEOUT);
        assertThat(fate).isInstanceOf(PodTerminationKind.Unknown.class);
        assertThat(fate.reason()).contains(reason).doesNotContain("first-token");
        assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isLessThan(BOUND);
    }

    private PodTerminationKind fate() {
        return fateWithin(LONG);
    }

    private PodTerminationKind fateWithin(Duration timeout) {
        return client(timeout).terminationKindOf(POD, Duration.ZERO);
    }

    private ApiServer client(Duration timeout) {
        return new ApiServer(server.address(), new ServiceAccount(server.account()), timeout);
    }
}
