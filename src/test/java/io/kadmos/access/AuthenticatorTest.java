package io.kadmos.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.access.issuer.Issuers;
import io.kadmos.access.issuer.KeySource;
import io.kadmos.dht.channel.Keyring;
import io.kadmos.problem.Problem;

final class AuthenticatorTest {

    private static final String OLD_SECRET = "the first secret of the cluster";
    private static final String NEW_SECRET = "the second secret of the cluster";
    private static final String FILE = TestIssuer.FILE.replace("identities:",
            "  - {name: other, url: 'https://other.test', audience: kadmos}\nidentities:");

    private final TestIssuer issuer = new TestIssuer("one");
    private final TestIssuer other = new TestIssuer("one");
    private volatile Optional<JWKSet> published = Optional.of(issuer.keys());
    private Instant now = Instant.parse("2030-01-01T00:00:00Z");
    private final Authenticator node = start();

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void addsUpTheRulesOfTheIdentitiesWhoseClaimsAllMatch() {
        assertThat(readable(claims().claim("groups", List.of("guests", "staff")))).containsExactly("tofu/", "docs/");
        assertThat(readable(claims().claim("repository_id", 4711))).containsExactly("tofu/");
        assertThat(readable(claims().claim("repository_id", "47110"))).isEmpty();
        assertThat(readable(claims().claim("repository_id", null))).isEmpty();
        assertThat(readable(claims().subject("repo:shopping:main"))).isEmpty();
        assertThat(node.authenticate(other.sign(claims().issuer("https://other.test"))).readable()).isEmpty();
    }

    @Test
    void namesTheCheckThatATokenFails() throws JOSEException {
        assertThat(check(issuer.sign(claims().expirationTime(in(-59)).notBeforeTime(in(59))))).isEqualTo("valid");
        assertThat(check(issuer.sign(claims().expirationTime(in(-61))))).isEqualTo("expiry");
        assertThat(check(issuer.sign(claims().expirationTime(null)))).isEqualTo("expiry");
        assertThat(check(issuer.sign(claims().notBeforeTime(in(61))))).isEqualTo("not-before");
        assertThat(check(issuer.sign(claims().audience("another")))).isEqualTo("audience");
        assertThat(check(issuer.sign(claims().audience(List.of())))).isEqualTo("audience");
        assertThat(check(issuer.sign(claims().issuer("https://ci.test/")))).isEqualTo("issuer");
        assertThat(check(issuer.sign(claims().issuer(null)))).isEqualTo("issuer");
        assertThat(check(issuer.sign(claims().subject(null)))).isEqualTo("format");
        assertThat(check(issuer.sign(claims().claim("pad", "x".repeat(13_000))))).isEqualTo("size");
        assertThat(check(other.sign(claims()))).as("another issuer's key").isEqualTo("signature");
        assertThat(check(new PlainJWT(claims().build()).serialize())).isEqualTo("signature");
        assertThat(check(issuer.sign(claims()).replaceAll("[^.]+$", "A".repeat(86)))).isEqualTo("signature");
        SignedJWT withPublicKey = new SignedJWT(new JWSHeader(JWSAlgorithm.HS256), claims().build());
        withPublicKey.sign(new MACSigner(issuer.keys().toString()));
        assertThat(check(withPublicKey.serialize())).isEqualTo("signature");
        assertThat(List.of("a.b.c", "bnVsbA.e30.", "e30.e30.e30")).map(this::check).containsOnly("format");
        assertThat(check("another token")).isEqualTo("unknown");
    }

    @Test
    @Tag("long")
    void usesNoAddressAndNoKeyFromAToken() throws IOException {
        try (ServerSocketChannel server = ServerSocketChannel.open()) {
            server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)).configureBlocking(false);
            URI address = URI.create("https://127.0.0.1:" + server.socket().getLocalPort());
            TestIssuer forger = new TestIssuer(address.toString());
            JWSHeader.Builder header = new JWSHeader.Builder(JWSAlgorithm.ES256).jwkURL(address).x509CertURL(address)
                    .jwk(forger.keys().getKeys().getFirst());
            assertThat(check(forger.sign(header, claims()))).isEqualTo("signature");
            assertThat(check(forger.sign(header, claims().issuer(address.toString())))).isEqualTo("issuer");
            assertThat(server.accept()).isNull();
        }
    }

    @Test
    @Tag("long")
    void keepsKnownKeysThroughAnOutageAndAReloadAndThenFollowsARotation() {
        TestIssuer rotated = new TestIssuer("two");
        assertThat(check(issuer.sign(claims()))).isEqualTo("valid");
        published = Optional.empty();
        assertThat(check(rotated.sign(claims()))).isEqualTo(503);
        assertThat(node.failingIssuers()).isOne();
        node.replace(AccessTokens.parse(FILE));
        assertThat(check(issuer.sign(claims()))).isEqualTo("valid");
        published = Optional.of(rotated.keys());
        assertThat(check(rotated.sign(claims()))).isEqualTo("valid");
        assertThat(check(issuer.sign(claims()))).isEqualTo("signature");
        assertThat(node.failingIssuers()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"keys\":[]}", "{\"keys\":[{\"kty\":\"OKP\",\"crv\":\"Ed25519\",\"x\":\"AQAB\"}]}"})
    @Tag("long")
    void anIssuerCanWithdrawItsLastUsableKey(String keys) throws ParseException {
        assertThat(check(issuer.sign(claims()))).isEqualTo("valid");
        published = Optional.of(JWKSet.parse(keys));
        Object ofUnknownKey = check(new TestIssuer("two").sign(claims())); // causes a fetch
        assertThat(check(issuer.sign(claims().subject("repo:shop:new")))).isEqualTo("signature");
        assertThat(ofUnknownKey).isEqualTo("signature");
        assertThat(node.failingIssuers()).isOne();
    }

    @Test
    void acceptsAThumbprintThatTheKeySetDoesNotHave() {
        var header = new JWSHeader.Builder(JWSAlgorithm.ES256).x509CertSHA256Thumbprint(Base64URL.encode(new byte[32]));
        assertThat(check(issuer.sign(header, claims()))).isEqualTo("valid");
        assertThat(check(other.sign(header, claims()))).isEqualTo("signature");
    }

    @Test
    void theManualsGitHubIdentityAdmitsAPushButNoPullRequest() throws IOException {
        String page = Files.readString(Path.of("docs/identities.md"));
        int start = page.indexOf("issuers:\n");
        node.replace(AccessTokens.parse(page.substring(start, page.indexOf("```", start))));
        JWTClaimsSet.Builder job = claims().issuer("https://token.actions.githubusercontent.com")
                .audience("kadmos-prod").claim("ref", "refs/heads/main");
        assertThat(readable(job.claim("event_name", "push"))).containsExactly("tofu/prod/");
        assertThat(readable(job.claim("event_name", "pull_request_target"))).isEmpty();
        assertThat(readable(job.claim("event_name", "workflow_run"))).isEmpty();
    }

    @Test
    void aPrincipalLosesItsPermissionsWhenItsCachedTokenExpires() {
        Principal job = node.authenticate(issuer.sign(claims()));
        Principal operator = node.authenticate("token");
        now = now.plus(Duration.ofMinutes(61));
        assertThatThrownBy(job::readable).hasMessage("the token expired at 2030-01-01T01:00:00Z");
        assertThat(operator.has(Permission.ADMIN)).isTrue();
        now = node.nextExpiry().orElseThrow();
        assertThatThrownBy(operator::readable).hasMessage("the token expired at 2100-01-01T00:00:00Z");
        assertThat(node.nextExpiry()).isEmpty();
    }

    @Test
    void aSessionOutlastsItsTokenOnAnotherNodeWithOnlyTheIdentitiesThatHaveSessions() {
        String session = node.openSession(issuer.sign(claims().claim("groups", "staff")));
        published = Optional.empty();
        now = now.plus(Duration.ofHours(3));
        try (Authenticator another = start()) {
            assertThat(another.authenticate(session).readable()).containsExactly("tofu/");
        }
        assertThatThrownBy(() -> node.openSession(session)).hasMessageStartingWith("only an issuer's token");
        assertThatThrownBy(() -> node.openSession("token")).hasMessageStartingWith("only an issuer's token");
        now = now.plus(Duration.ofHours(1));
        assertThat(check(session)).isEqualTo("expiry");
    }

    @ParameterizedTest
    @CsvSource({"4711, 4712, session", "name: deploy, name: renamed, session", "session: 4h, '', session",
            "ci.test, ci2.test, session", "4h, 1m, expiry", "tofu/, state/, valid"})
    void aSessionFollowsTheFile(String part, String replacement, String expected) {
        String session = node.openSession(issuer.sign(claims()));
        now = now.plus(Duration.ofMinutes(2));
        assertThat(check(session)).isEqualTo("valid");
        node.replace(AccessTokens.parse(FILE.replace(part, replacement)));
        assertThat(check(session)).isEqualTo(expected);
    }

    @Test
    void aSessionNeedsItsClusterAndItsKey() {
        String session = node.openSession(issuer.sign(claims()));
        node.replace(sessions(Keyring.of(NEW_SECRET, List.of(OLD_SECRET)), "cluster"));
        assertThat(check(session)).isEqualTo("valid");
        node.replace(sessions(Keyring.of(NEW_SECRET), "cluster"));
        assertThat(check(session)).isEqualTo("signature");
        node.replace(sessions(Keyring.of(OLD_SECRET), "another cluster"));
        assertThat(check(session)).isEqualTo("audience");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"audience: kadmos, | '' | line 2, issuer ci: audience is missing",
            "groups: staff | aud: kadmos | line 11, identity readers: claims must have one besides iss and aud",
            "staff         | \"*\"       | line 11, identity readers: a claim may have * only at its end",
            "staff         | [a, b]      | line 11, identity readers: a claim must have one value",
            "4h            | 13h         | line 7, identity deploy: session must be a duration between 1s and 12h",
            "issuer: ci    | issuer: cj  | line 5, identity deploy: issuer must be one of the names",
            "read: [       | write: [    | line 14: anonymous has an unknown member",
            "2100-01-01    | tomorrow    | line 18, token ops: expires must be a date",
            "'s://ci.test\", audience: kadmos, jwks' | '://a\", audience: a, ca' | line 2, issuer ci: url must have",
            "'    session' | ~~~~session | line 7, column 1: replace the no-break space (U+00A0)",
            "session: 4h   | session:~4h | line 7, column 13: replace the no-break space (U+00A0)",
            "read, write   | read,~write | line 8, column 42: replace the no-break space (U+00A0)"})
    void namesTheLineAndCauseOfAMistake(String part, String replacement, String message) {
        assertThatThrownBy(() -> AccessTokens.parse(TestIssuer.FILE.replace(part, replacement.replace('~', '\u00a0'))))
                .hasMessageStartingWith(message);
    }

    private Authenticator start() {
        Issuers issuers = new Issuers(entry -> () -> new KeySource.Published(String.valueOf(entry.url()),
                (entry.name().equals("other")
                        ? other.keys()
                        : published.orElseThrow(() -> new IOException("it is down"))).toString()));
        return new Authenticator(AccessTokens.parse(FILE), issuers, sessions(Keyring.of(OLD_SECRET), "cluster"),
                () -> now);
    }

    private static Sessions sessions(Keyring keyring, String cluster) {
        return new Sessions(keyring.derive(Sessions.KEY_LABEL), () -> cluster);
    }

    private JWTClaimsSet.Builder claims() {
        return TestIssuer.claims(now);
    }

    private Date in(int seconds) {
        return Date.from(now.plusSeconds(seconds));
    }

    private List<String> readable(JWTClaimsSet.Builder claims) {
        return node.authenticate(issuer.sign(claims)).readable();
    }

    private Object check(String token) {
        try {
            node.authenticate(token);
            return "valid";
        } catch (Problem problem) {
            return problem.members("").getOrDefault("check", problem.status());
        }
    }
}
