package io.kadmos.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import io.kadmos.access.TestIssuer;
import io.kadmos.http.RunningGateway;
import io.kadmos.http.TokenFile;

/** Revokes access with the steps in docs/security.md, and reads what {@code kadmos status} says about the files. */
@Tag("long")
final class FileProblemsIT {

    private static final Duration RELOAD = Duration.ofSeconds(60);
    private static final String ISSUER = "  - {name: %s, url: '%s', audience: kadmos, jwks-file: keys.json}\n";
    private static final String IDENTITY = "  - {name: %s, issuer: %<s, claims: {sub: 'repo:*'}, session: 1h,"
            + " rules: [{prefix: '', allow: [read]}]}\n";
    private static final String LEAKED = TokenFile.token("leaked", "", "read");
    private static final String FILE = "tokens:\n" + TokenFile.token("admin", "", "admin") + LEAKED
            + TokenFile.token("user", "users/${sub}/", "read")
            + "issuers:\n" + ISSUER.formatted("ci", TestIssuer.URL) + ISSUER.formatted("lost", "https://lost.test")
            + "identities:\n" + IDENTITY.formatted("ci") + IDENTITY.formatted("lost");

    private static final TestIssuer SIGNER = new TestIssuer("one");
    @TempDir
    private static Path directory;
    @AutoClose
    private static RunningGateway node;

    private static Path policies;

    @BeforeAll
    static void start() throws IOException {
        String tokens = SIGNER.writeFiles(directory);
        write(FILE);
        policies = Files.writeString(directory.resolve("policies.yaml"),
                "policies: [{prefix: 'http://me:secret@kv.example/kv/bazel/', cache-size: 1GB}]");
        node = RunningGateway.start("--kadmos.http.auth.mode=token", tokens, "--kadmos.policies.file=" + policies);
    }

    @Test
    void reportsAnIncompleteRevocationUntilTheManualsStepsAreFollowed() throws IOException {
        String job = SIGNER.sign(TestIssuer.claims(Instant.now()));
        String ofLost = SIGNER.sign(TestIssuer.claims(Instant.now()).issuer("https://lost.test"));
        String session = Invocation.of(Map.of("KADMOS_URL", url(), "KADMOS_TOKEN", job), "login").succeeded().strip();
        String[] tokens = {"the-token-of-leaked", job, session, ofLost};

        write(FILE.replace(LEAKED, LEAKED.replaceFirst("sha256: \"\\w+\", ", "")));
        await().atMost(RELOAD).until(() -> status(url()).exitCode() == 1);
        assertThat(status(url()).out()).contains("Problem: the tokens file of " + url() + " is not in force",
                "entries that were only removed from it still work",
                "line 3, token leaked: sha256 is missing; to revoke a token, remove its whole entry");
        assertThat(tokens).extracting(FileProblemsIT::read).containsOnly(404);

        write(FILE.replace(LEAKED, "").replace(IDENTITY.formatted("ci"), "")
                .replace(ISSUER.formatted("lost", "https://lost.test"), "").replace(IDENTITY.formatted("lost"), ""));
        await().atMost(RELOAD).until(() -> status(url()).exitCode() == 0);
        assertThat(tokens).extracting(FileProblemsIT::read).containsExactly(401, 403, 401, 401);
    }

    @Test
    void namesTheUrlOfANodeWhosePoliciesFileIsInvalid() throws IOException {
        String valid = Files.readString(policies);
        Files.writeString(policies, "policies: [{prefix: a/, qouta: 1GB}]");
        await().atMost(RELOAD).until(() -> status(url()).out().contains("is not in force on " + url() + ": line 1"));
        Files.writeString(policies, valid);
        await().atMost(RELOAD).until(() -> !status(url()).out().contains("qouta"));
    }

    @Test
    void warnsAboutPrefixesThatMatchNothingThatWasMeant() {
        assertThat(status(url() + "," + url() + "/").succeeded())
                .containsOnlyOnce("token user: a variable such as ${sub} is not substituted")
                .containsOnlyOnce("\"http://...@kv.example/kv/bazel/\": prefix looks like a URL")
                .doesNotContain("me:secret");
    }

    @Test
    void toleratesAProxyWithoutTheRouteAndNamesOneThatIsDown() throws IOException {
        HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        proxy.start(); // responds to everything with 404
        String address = "http://127.0.0.1:" + proxy.getAddress().getPort();
        try {
            assertThat(status(url() + "," + address).succeeded()).doesNotContain(address);
        } finally {
            proxy.stop(0);
        }
        assertThat(status(url() + "," + address).succeeded()).contains("Warning: cannot check the files of " + address);
    }

    private static void write(String tokens) throws IOException {
        Files.writeString(directory.resolve("tokens.yaml"), tokens);
    }

    private static int read(String token) {
        return node.get("/kv/absent", "Authorization: Bearer " + token).statusCode();
    }

    private static Invocation status(String urls) {
        return Invocation.of(Map.of("KADMOS_URL", urls, "KADMOS_TOKEN", "the-token-of-admin"), "status");
    }

    private static String url() {
        return "http://127.0.0.1:" + node.port("local.server.port");
    }
}
