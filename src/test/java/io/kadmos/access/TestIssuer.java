package io.kadmos.access;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;

/** Signs tokens as the issuer {@code https://ci.test}. */
public final class TestIssuer {

    public static final String URL = "https://ci.test";
    public static final String FILE = """
            issuers:
              - {name: ci, url: "https://ci.test", audience: kadmos, jwks-file: keys.json}
            identities:
              - name: deploy
                issuer: ci
                claims: {sub: "repo:shop:*", repository_id: 4711}
                session: 4h
                rules: [{prefix: tofu/, allow: [read, write, delete]}]
              - name: readers
                issuer: ci
                claims: {groups: staff}
                rules: [{prefix: docs/, allow: [read]}]
            anonymous:
              read: [public/]
            tokens:
              - name: ops # the token is "token"
                sha256: 3c469e9d6c5875d37a43f353d4f88e61fcf812c66eee3457465a40b0da4153e0
                expires: 2100-01-01
                rules: [{prefix: "", allow: [read, write, delete, admin]}]
            """;

    private final ECKey key;

    public TestIssuer(String keyId) {
        try {
            key = new ECKeyGenerator(Curve.P_256).keyID(keyId).generate();
        } catch (JOSEException e) {
            throw new AssertionError(e);
        }
    }

    /** Writes the tokens file and the keys, and returns the setting that names the file. */
    public String writeFiles(Path directory) throws IOException {
        Files.writeString(directory.resolve("keys.json"), keys().toString());
        return "--kadmos.http.auth.tokens-file=" + Files.writeString(directory.resolve("tokens.yaml"), FILE);
    }

    public JWKSet keys() {
        return new JWKSet(key.toPublicJWK());
    }

    /** Claims that match the identity {@code deploy}, and are valid for an hour. */
    public static JWTClaimsSet.Builder claims(Instant now) {
        return new JWTClaimsSet.Builder().issuer(URL).audience("kadmos").subject("repo:shop:main")
                .claim("repository_id", "4711").expirationTime(Date.from(now.plus(Duration.ofHours(1))));
    }

    public String sign(JWTClaimsSet.Builder claims) {
        return sign(new JWSHeader.Builder(JWSAlgorithm.ES256), claims);
    }

    /** Signs with further header members. */
    public String sign(JWSHeader.Builder header, JWTClaimsSet.Builder claims) {
        SignedJWT token = new SignedJWT(header.keyID(key.getKeyID()).build(), claims.build());
        try {
            token.sign(new ECDSASigner(key));
        } catch (JOSEException e) {
            throw new AssertionError(e);
        }
        return token.serialize();
    }
}
