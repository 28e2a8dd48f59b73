package io.kadmos.access;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.MACVerifier;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.crypto.SecretKey;

import io.kadmos.access.issuer.TokenCheck;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;

/**
 * Issues and verifies session tokens: JWTs with an HMAC, which any node of the cluster verifies without storage. A
 * session names its identities, and takes their rules from the current file. Immutable.
 *
 * @param keys the first one signs; empty if the cluster has no secret
 * @param clusterId throws a {@link Problem} while it is unknown
 */
public record Sessions(List<SecretKey> keys, Supplier<String> clusterId) {

    /** The purpose for which the keys are derived from the cluster's secrets. */
    public static final String KEY_LABEL = "kadmos-session-v1";
    private static final String TYPE = "kadmos-session+jwt";
    private static final String IDENTITIES = "identities";

    static boolean isSession(SignedJWT token) {
        return new JOSEObjectType(TYPE).equals(token.getHeader().getType());
    }

    /**
     * Exchanges an issuer's token.
     *
     * @throws Problem if it has no identity with sessions
     */
    String issue(AccessToken token, AccessTokens file, Instant now) {
        if (token.type() != AccessToken.Type.JWT) {
            throw Principal.forbidden("only an issuer's token can be exchanged, not a session or a static token");
        }
        if (keys.isEmpty()) {
            throw new Problem(Kind.FORBIDDEN, "sessions require a cluster secret, but kadmos.peer.insecure is set");
        }
        List<Identity> identities = file.identities().stream()
                .filter(each -> each.session() != null && token.identities().contains(each.name())).toList();
        if (identities.isEmpty()) {
            throw Principal.forbidden("none of the token's identities " + token.identities()
                    + " has \"session\" in the tokens file");
        }
        SignedJWT session = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.HS256).type(new JOSEObjectType(TYPE)).build(),
                new JWTClaimsSet.Builder().audience(clusterId.get()).subject(token.subject()).issueTime(Date.from(now))
                        .expirationTime(Date.from(now.plus(shortest(identities))))
                        .claim(IDENTITIES,
                                identities.stream().collect(Collectors.toMap(Identity::name, Identity::fingerprint)))
                        .build());
        try {
            session.sign(new MACSigner(keys.getFirst()));
        } catch (JOSEException e) {
            throw new IllegalStateException("every Java platform must offer HMAC-SHA256", e);
        }
        return session.serialize();
    }

    /** Verifies all but the expiry, which a shortened duration in the file moves forward. */
    AccessToken verify(SignedJWT token, JWTClaimsSet claims, AccessTokens file) {
        if (keys.stream().noneMatch(key -> isSigned(token, key))) {
            throw TokenCheck.SIGNATURE.failed("the session's signature is not from a current key of this cluster");
        }
        if (!claims.getAudience().contains(clusterId.get())) {
            throw TokenCheck.AUDIENCE.failed("the session's audience is another cluster");
        }
        Map<?, ?> named = (Map<?, ?>) claims.getClaim(IDENTITIES);
        List<Identity> identities = file.identities().stream().filter(each -> each.session() != null
                && named.containsKey(each.name()) && each.fingerprint().equals(named.get(each.name()))).toList();
        if (identities.isEmpty()) {
            throw TokenCheck.SESSION.failed("the session is revoked, because its identities were removed or changed");
        }
        Instant expires = Collections.min(List.of(claims.getExpirationTime().toInstant(),
                claims.getIssueTime().toInstant().plus(shortest(identities))));
        return AccessToken.of(AccessToken.Type.SESSION, identities, identities.getFirst().issuer(), claims.getSubject(),
                expires);
    }

    private static Duration shortest(List<Identity> identities) {
        return Collections.min(identities.stream().map(each -> Objects.requireNonNull(each.session())).toList());
    }

    private static boolean isSigned(SignedJWT token, SecretKey key) {
        try {
            return JWSAlgorithm.HS256.equals(token.getHeader().getAlgorithm()) && token.verify(new MACVerifier(key));
        } catch (JOSEException _) {
            return false;
        }
    }
}
