package io.kadmos.access;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.JWTParser;
import com.nimbusds.jwt.SignedJWT;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

import io.kadmos.access.issuer.Issuers;
import io.kadmos.access.issuer.TokenCheck;

/** Verifies JWTs against one version of the tokens file, and remembers the valid ones for a minute. Thread-safe. */
final class SignedTokens {

    static final int MAX_CHARACTERS = 16 << 10;
    private static final Pattern COMPACT_FORM = Pattern.compile("[\\w-]+\\.[\\w-]+\\.[\\w-]*");
    private static final int CACHE_BYTES = 4 << 20;
    private static final int ENTRY_BYTES = 512;

    private final AccessTokens file;
    private final Issuers issuers;
    private final Sessions sessions;
    /** The key is the text, because hashing a long token would cost more than all other checks of a request. */
    private final Cache<String, AccessToken> verified = Caffeine.newBuilder().executor(Runnable::run)
            .expireAfterWrite(Duration.ofMinutes(1)).maximumWeight(CACHE_BYTES)
            .<String, AccessToken>weigher(
                    (text, token) -> ENTRY_BYTES + text.length() + Long.BYTES * token.rules().size())
            .build();

    SignedTokens(AccessTokens file, Issuers issuers, Sessions sessions) {
        this.file = file;
        this.issuers = issuers;
        this.sessions = sessions;
    }

    /** The caller must check the expiry. */
    @Nullable AccessToken cached(String text) {
        return verified.getIfPresent(text);
    }

    /**
     * Verifies all but the expiry; empty if the text does not look like a JWT.
     *
     * @throws Problem if it is invalid
     */
    Optional<AccessToken> verify(String text, Instant now) {
        if (text.length() > MAX_CHARACTERS) {
            throw TokenCheck.SIZE.failed("the token must have at most " + MAX_CHARACTERS + " characters");
        }
        if (!COMPACT_FORM.matcher(text).matches()) {
            return Optional.empty();
        }
        JWT parsed;
        JWTClaimsSet claims;
        try {
            parsed = JWTParser.parse(text);
            claims = parsed.getJWTClaimsSet();
        } catch (ParseException | RuntimeException _) { // the parser throws both for malformed members
            throw TokenCheck.FORMAT.failed("the token is neither a known token nor a well-formed JWT");
        }
        if (!(parsed instanceof SignedJWT signed)) {
            throw TokenCheck.SIGNATURE.failed("the token must have a signature");
        }
        AccessToken token = Sessions.isSession(signed)
                ? sessions.verify(signed, claims, file)
                : match(issuers.verify(signed, claims, now));
        verified.put(text, token);
        return Optional.of(token);
    }

    private AccessToken match(Issuers.Verified token) {
        return AccessToken.of(AccessToken.Type.JWT,
                file.identities().stream().filter(each -> each.matches(token)).toList(), token.issuer(),
                token.subject(), token.expires());
    }
}
