package io.kadmos.access.issuer;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.DefaultJOSEProcessor;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the tokens of the configured issuers. The unverified {@code iss} only selects one of them: no address or key
 * in a token is ever used. Thread-safe.
 */
public final class Issuers implements AutoCloseable {

    /** How far the clock of an issuer may differ from that of the cluster. */
    public static final Duration SKEW = Duration.ofSeconds(60);

    private final Function<Issuer, KeySource> sources;
    private volatile Map<Issuer, SigningKeys> all = Map.of();

    /** A token with a valid signature and audience, which has not been checked for expiry. */
    public record Verified(Issuer issuer, String subject, Instant expires, Map<String, Object> claims) {}

    public Issuers(Function<Issuer, KeySource> sources) {
        this.sources = sources;
    }

    /** Puts issuers in force without waiting for them. One whose keys come from the same place keeps its keys. */
    public synchronized void replace(List<Issuer> issuers) {
        Map<Issuer, SigningKeys> next = new HashMap<>();
        for (Issuer issuer : issuers) {
            next.put(issuer, all.entrySet().stream().filter(each -> hasSameKeys(each.getKey(), issuer))
                    .map(Map.Entry::getValue).findFirst()
                    .orElseGet(() -> new SigningKeys(issuer.name(), sources.apply(issuer))));
        }
        all.values().stream().filter(keys -> !next.containsValue(keys)).forEach(SigningKeys::close);
        all = next;
    }

    private static boolean hasSameKeys(Issuer one, Issuer other) {
        return one.equals(new Issuer(other.name(), other.url(), one.audience(), other.caFile(), other.jwksFile()));
    }

    /** The number of issuers whose latest fetch failed. */
    public long failing() {
        return all.values().stream().filter(SigningKeys::isFailing).count();
    }

    /**
     * Verifies a token.
     *
     * @throws Problem that names the failed check
     */
    public Verified verify(SignedJWT token, JWTClaimsSet claims, Instant now) {
        Map.Entry<Issuer, SigningKeys> entry = select(claims.getIssuer());
        Issuer issuer = entry.getKey();
        verifySignature(token, issuer, entry.getValue());
        if (!claims.getAudience().contains(issuer.audience())) {
            throw TokenCheck.AUDIENCE.failed("the token's audience must be " + issuer.audience() + ", but is "
                    + claims.getAudience());
        }
        Instant expires = Optional.ofNullable(claims.getExpirationTime()).map(Date::toInstant)
                .orElseThrow(() -> TokenCheck.EXPIRY.failed("the token must have an expiry (exp)"));
        Instant notBefore = Optional.ofNullable(claims.getNotBeforeTime()).map(Date::toInstant).orElse(now);
        if (notBefore.isAfter(now.plus(SKEW))) {
            throw TokenCheck.NOT_BEFORE.failed("the token is not valid before " + notBefore + "; it is " + now);
        }
        if (claims.getSubject() == null || claims.getSubject().isEmpty()) {
            throw TokenCheck.FORMAT.failed("the token must have a subject (sub)");
        }
        return new Verified(issuer, claims.getSubject(), expires, claims.getClaims());
    }

    /** The name of the Kubernetes issuer is unknown until its first fetch, so it is tried last. */
    private Map.Entry<Issuer, SigningKeys> select(@Nullable String iss) {
        Set<Map.Entry<Issuer, SigningKeys>> entries = iss == null ? Set.of() : all.entrySet();
        return entries.stream().filter(each -> Objects.equals(each.getKey().url(), iss)).findFirst()
                .or(() -> entries.stream().filter(each -> each.getKey().url() == null
                        && each.getValue().known().orElseGet(each.getValue()::awaitFresh).issuer().equals(iss))
                        .findFirst())
                .orElseThrow(() -> TokenCheck.ISSUER.failed("the token's issuer (iss) is not in the tokens file"));
    }

    private static void verifySignature(SignedJWT token, Issuer issuer, SigningKeys keys) {
        JWSAlgorithm algorithm = token.getHeader().getAlgorithm();
        if (!JWSAlgorithm.Family.RSA.contains(algorithm) && !JWSAlgorithm.Family.EC.contains(algorithm)) {
            throw TokenCheck.SIGNATURE.failed("the token must have an RSA or ECDSA signature");
        }
        // Unless the token names a known key, the issuer may have rotated its keys.
        if (keys.known().filter(known -> isSigned(token, known.keys())).isEmpty()
                && (hasKeyId(keys, token.getHeader().getKeyID()) || !isSigned(token, keys.awaitFresh().keys()))) {
            throw TokenCheck.SIGNATURE.failed("the token's signature is not from a key of the issuer " + issuer.name());
        }
    }

    private static boolean hasKeyId(SigningKeys keys, @Nullable String id) {
        return id != null && keys.known().map(known -> known.keys().getKeyByKeyId(id)).isPresent();
    }

    private static boolean isSigned(SignedJWT token, JWKSet keys) {
        DefaultJOSEProcessor<SecurityContext> processor = new DefaultJOSEProcessor<>();
        processor.setJWSTypeVerifier((_, _) -> {}); // issuers use several types; the audience sets the purpose
        // The selector would also match the token's certificate thumbprint, which a key set need not have.
        JWSHeader key = new JWSHeader.Builder(token.getHeader().getAlgorithm()).keyID(token.getHeader().getKeyID())
                .build();
        var selector = new JWSVerificationKeySelector<>(key.getAlgorithm(), new ImmutableJWKSet<>(keys));
        processor.setJWSKeySelector((_, context) -> selector.selectJWSKeys(key, context));
        try {
            processor.process(token, null);
            return true;
        } catch (BadJOSEException | JOSEException _) {
            return false;
        }
    }

    @Override
    public void close() {
        replace(List.of());
    }
}
