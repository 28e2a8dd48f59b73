package io.kadmos.access;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import io.kadmos.access.issuer.Issuers;
import io.kadmos.access.issuer.TokenCheck;
import io.kadmos.dht.id.Key;

/** Turns the text of a token into a {@link Principal}. Thread-safe; blocks while it fetches an unknown signing key. */
public final class Authenticator implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Authenticator.class);

    private final Issuers issuers;
    private final InstantSource clock;
    private volatile InForce inForce;

    /** What a reload replaces at once. Without issuers, the JWT libraries are not even loaded. */
    private record InForce(AccessTokens file, StaticTokens statics, Sessions sessions, @Nullable SignedTokens signed) {

        static InForce of(AccessTokens file, StaticTokens statics, Issuers issuers, Sessions sessions) {
            issuers.replace(file.issuers());
            return new InForce(file, statics, sessions,
                    file.issuers().isEmpty() ? null : new SignedTokens(file, issuers, sessions));
        }
    }

    /** Starts to fetch the keys of the file's issuers. */
    public Authenticator(AccessTokens file, Issuers issuers, Sessions sessions, InstantSource clock) {
        this.issuers = issuers;
        this.clock = clock;
        this.inForce = InForce.of(file, new StaticTokens(file.tokens(), List.of(), Set.of()), issuers, sessions);
    }

    /** Puts another file in force, also for existing principals. */
    public synchronized void replace(AccessTokens file) {
        List<TokenEntry> before = fileTokens();
        install(InForce.of(file, inForce.statics.withFile(file.tokens()), issuers, inForce.sessions));
        before.stream().filter(each -> !inForce.statics.knows(each.sha256())).forEach(each -> LOG.info(
                "token {} was removed from this node's file; to revoke it on all nodes, run: kadmos token revoke {}",
                each.name(), each.sha256()));
    }

    /** Puts the cluster's tokens and revoked hashes in force, also for existing principals. */
    public synchronized void replaceStored(List<TokenEntry> stored, Set<String> revoked) {
        install(new InForce(inForce.file, new StaticTokens(fileTokens(), stored, revoked), inForce.sessions,
                inForce.signed));
    }

    private void install(InForce next) {
        List<String> logged = fileWarnings();
        inForce = next;
        fileWarnings().stream().filter(each -> !logged.contains(each))
                .forEach(each -> LOG.warn("kadmos.http.auth.tokens-file: {}", each));
    }

    /** The entries of this node's file, including revoked ones. */
    public List<TokenEntry> fileTokens() {
        return inForce.file.tokens();
    }

    /** The entries of the file that have no effect because of what the cluster stores. */
    public List<String> fileWarnings() {
        return inForce.statics.fileWarnings();
    }

    /** Puts other session keys in force, which ends the sessions of removed keys. */
    public synchronized void replace(Sessions sessions) {
        inForce = InForce.of(inForce.file, inForce.statics, issuers, sessions);
    }

    /**
     * The owner of a token.
     *
     * @throws Problem that names the check which the token fails
     */
    public Principal authenticate(String text) {
        InForce first = inForce;
        AccessToken found = unexpired(find(first, text));
        boolean isStatic = found.type() == AccessToken.Type.STATIC;
        return new Principal(found,
                () -> isStatic && inForce.statics.equals(first.statics) ? found : find(inForce, text),
                this::unexpired);
    }

    public boolean hasAnonymousReads() {
        return !inForce.file.anonymous().rules().isEmpty();
    }

    /** A client without a token, if anyone may read this key. */
    public Optional<Principal> anonymous(Key key) {
        AccessToken token = inForce.file.anonymous();
        return token.allows(Permission.READ, key)
                ? Optional.of(new Principal(token, () -> inForce.file.anonymous(), UnaryOperator.identity()))
                : Optional.empty();
    }

    /**
     * The text of a new session.
     *
     * @throws Problem if the token cannot be exchanged
     */
    public String openSession(String text) {
        InForce now = inForce;
        return now.sessions.issue(unexpired(find(now, text)), now.file, clock.instant());
    }

    /** When the next static token expires. */
    public Optional<Instant> nextExpiry() {
        return inForce.statics.nextExpiry(clock.instant());
    }

    /** The number of issuers whose keys cannot be fetched. */
    public long failingIssuers() {
        return issuers.failing();
    }

    private AccessToken find(InForce among, String text) {
        SignedTokens signed = among.signed;
        return Optional.ofNullable(signed == null ? null : signed.cached(text)).or(() -> among.statics.find(text))
                .or(() -> signed == null ? Optional.empty() : signed.verify(text, clock.instant()))
                .orElseThrow(() -> TokenCheck.UNKNOWN.failed("the token is "
                        + (among.statics.isRevoked(text) ? "revoked" : "unknown")
                        + (signed == null && text.startsWith("eyJ") ? ", and the tokens file has no issuers" : "")));
    }

    private AccessToken unexpired(AccessToken token) {
        Duration skew = token.type() == AccessToken.Type.JWT ? Issuers.SKEW : Duration.ZERO;
        if (token.expires() != null && !clock.instant().minus(skew).isBefore(token.expires())) {
            throw TokenCheck.EXPIRY.failed("the token expired at " + token.expires());
        }
        return token;
    }

    @Override
    public void close() {
        issuers.close();
    }
}
