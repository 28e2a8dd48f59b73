package io.kadmos.access;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Optional;

/**
 * The tokens that are in force, at most {@value #MAX_TOKENS}. Immutable: a reload replaces all of them at once.
 * Callable from any thread.
 */
public final class AccessTokens {

    /** The maximum number of tokens. Comparing a request's token with all of them takes microseconds. */
    static final int MAX_TOKENS = 256;

    private final List<AccessToken> tokens;

    public AccessTokens(List<AccessToken> tokens) {
        this.tokens = List.copyOf(tokens);
    }

    /** Reads the text of a tokens file. @throws IllegalArgumentException with one line that says what is wrong */
    public static AccessTokens parse(String yaml) {
        return TokensFormat.parse(yaml);
    }

    /** The number of tokens. */
    public int count() {
        return tokens.size();
    }

    /** For the log: the number of tokens. */
    @Override
    public String toString() {
        return tokens.size() + (tokens.size() == 1 ? " token" : " tokens");
    }

    /** The token with this text. The time does not depend on whether there is one, nor on which one it is. */
    Optional<AccessToken> find(String text) {
        byte[] hash = sha256(text);
        AccessToken found = null;
        for (AccessToken token : tokens) {
            if (MessageDigest.isEqual(token.sha256().array(), hash)) {
                found = token;
            }
        }
        return Optional.ofNullable(found);
    }

    private static byte[] sha256(String text) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform must offer SHA-256", e);
        }
    }
}
